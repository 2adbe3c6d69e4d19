// Needs: root, mpi, compatibility, storage servers
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { COMPATIBILITY_PREFIXES, repositoryRoot } from "../machine.ts";
import { recordRow } from "./table.ts";

/** Daemons look for these tools in the system's folders, so the newest versions are mounted there. */
const NEWEST = `mount -t tmpfs tmpfs /mnt && ln -s ${COMPATIBILITY_PREFIXES.get("utilities")}/bin/* /mnt &&
  mount -t overlay overlay -o lowerdir=/mnt:/usr/bin /usr/bin`;
const VOLUMES = ["daemon/volumes/volumes.volumes.test.ts", "volumes on S3, Azure Blob and SMB"] as const;
const COMMANDS = [
  "tunnel-service.ci.test.ts remote-shell/shell.ci.test.ts storage/checkpoints.test.ts",
  "`job exec`, MPI's remote shell, checkpoints",
] as const;

it.each([
  ["rclone", NEWEST, "rclone version", ...VOLUMES],
  ["rclone (Debian)", ":", "rclone version", ...VOLUMES],
  ["coreutils", NEWEST, "dd --version", ...COMMANDS],
  ["coreutils (Debian)", ":", "dd --version", ...COMMANDS],
  [
    "sshfs (Debian)",
    ":",
    "dpkg-query -W sshfs",
    "node-folders.volumes.long.test.ts -t 'all nodes'",
    "shared folders; conda-forge has no newer version",
  ],
  ["MPICH (Debian)", ":", "mpichversion", "test/hosts/mpi.test.ts -t MPICH", "a C program on separate hosts"],
])("%s", async (name, mount, version, tests, ran) => {
  const script = `${mount} && ${version} && NO_COLOR=1 node_modules/.bin/vitest run ${tests}`;
  const { stdout } = await promisify(execFile)("unshare", ["--mount", "sh", "-c", script], {
    cwd: repositoryRoot,
  });
  expect(stdout).toMatch(/Tests +\d+ passed/);
  await recordRow(name, stdout, ran);
});
