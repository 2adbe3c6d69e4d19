import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { makeArchive } from "../install/archive.ts";
import { debianWith } from "../install/clean-debian.ts";
import { repositoryRoot } from "../machine.ts";
import { plant, type Mutant } from "../sim/mutants/mutant.ts";

export const HOST_PACKAGES = ["busybox-static", "docker.io", "openmpi-bin", "python3", "rclone", "sshfs"];
export const DOCKER_HOSTS = ["host-3", "host-5"];
/** The version of the archive in /srv/next, to which the mesh is upgraded. */
export const NEXT_VERSION = "99.0.0";

const ONLY_DOCKER_HOSTS = `[Unit]\n${DOCKER_HOSTS.map((name) => `ConditionHost=|${name}\n`).join("")}StartLimitIntervalSec=0\n`;
export const FILES = {
  "etc/systemd/system/gpumesh.service.d/chaos.conf": `[Service]
Environment="LD_PRELOAD=/chaos/clocks/%H.so /srv/slow-disk.so" WALL_CLOCK_OFFSET=/chaos/clocks/%H SLOW_DISK=/chaos/slow/%H
StandardOutput=append:/chaos/logs/%H.log
ExecStopPost=/bin/sh -c 'echo "%H $$EXIT_CODE $$EXIT_STATUS" >>/chaos/logs/exits'
`,
  "etc/systemd/system/docker.service.d/chaos.conf": ONLY_DOCKER_HOSTS,
  "etc/systemd/system/docker.socket.d/chaos.conf": ONLY_DOCKER_HOSTS,
  "etc/systemd/system/containerd.service.d/chaos.conf": ONLY_DOCKER_HOSTS,
  // Docker's default driver does not work on an overlay.
  "etc/docker/daemon.json": JSON.stringify({
    "storage-driver": "vfs",
    bridge: "none",
    iptables: false,
    "ip-forward": false,
  }),
  "etc/containerd/config.toml": 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n',
  // A login then starts no systemd for its user.
  "etc/pam.d/runuser-l": "auth include runuser\nsession include runuser\n",
  "etc/tmpfiles.d/fuse.conf": "c /dev/fuse 0666 - - - 10:229\n",
};
const UNUSED_UNITS = [
  "ssh.service",
  "systemd-logind.service",
  "getty.target",
  "timers.target",
  "e2scrub_reap.service",
  "ldconfig.service",
];

export function baseImage(): Promise<string> {
  return debianWith(HOST_PACKAGES);
}

/** Makes a layer that has these files, by path, and spares the hosts the services that no test needs. */
export function writeSystemLayer(work: string, files: Readonly<Record<string, string>>): string {
  const layer = join(work, "layer");
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(layer, path)), { recursive: true });
    writeFileSync(join(layer, path), text);
  }
  const units = join(layer, "etc/systemd/system");
  mkdirSync(units, { recursive: true });
  for (const unit of UNUSED_UNITS) symlinkSync("/dev/null", join(units, unit));
  return layer;
}

/** Makes the files that all hosts have on top of `baseImage`, and returns their folder. The archive is in /srv/gpumesh. */
export function writeLayer(work: string, bug: Mutant | undefined): string {
  const layer = writeSystemLayer(work, FILES);

  const [srv, archive, next] = [join(layer, "srv"), join(layer, "srv/gpumesh"), join(layer, "srv/next")];
  mkdirSync(srv);
  execFileSync("gcc", [
    "-shared",
    "-fPIC",
    "-o",
    join(srv, "slow-disk.so"),
    join(import.meta.dirname, "slow-disk.c"),
  ]);
  renameSync(makeArchive(bug === undefined ? repositoryRoot : copyWithBug(work, bug), work), archive);
  chmodSync(archive, 0o755);

  cpSync(archive, next, { recursive: true });
  writeFileSync(join(next, "build"), `${NEXT_VERSION} next\n`);
  const manifest = join(next, "lib/package.json");
  writeFileSync(
    manifest,
    JSON.stringify({ ...JSON.parse(readFileSync(manifest, "utf8")), version: NEXT_VERSION }),
  );

  // The installer fetches no version that is there already. So the hosts share its pages, and unpack nothing.
  mkdirSync(join(layer, "opt/gpumesh"), { recursive: true });
  for (const folder of [archive, next]) {
    const version = readFileSync(join(folder, "build"), "utf8").trim().replace(" ", "-");
    execFileSync("cp", ["-al", folder, join(layer, "opt/gpumesh", version)]);
  }
  return layer;
}

function copyWithBug(work: string, { edits }: Mutant): string {
  const copy = join(work, "checkout");
  for (const name of readdirSync(repositoryRoot))
    if (!/^(\..*|node_modules|dist|test)$/.test(name))
      cpSync(join(repositoryRoot, name), join(copy, name), { recursive: true });
  symlinkSync(join(repositoryRoot, "node_modules"), join(copy, "node_modules"));
  plant(copy, edits);
  return copy;
}
