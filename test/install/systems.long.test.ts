// Needs: root, network namespaces, loop devices, debootstrap
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { OS_RELEASES } from "../../runtime/os-release.fixture.ts";
import { makeArchive } from "./archive.ts";
import { debianWith } from "./clean-debian.ts";
import { CleanMachines, type CleanMachine } from "./clean-machines.ts";

const INSTALL = "sudo sh /srv/gpumesh/install.sh";
const DEBIAN_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** saz/puppet-sudo#298 quotes it from CentOS 9. */
const RHEL_PATH = "/sbin:/bin:/usr/sbin:/usr/bin";
const BOTH = ["sshfs", "rclone"];

interface Image {
  readonly name: keyof typeof OS_RELEASES;
  readonly sudoPath: string;
  /** The arguments of make-repositories.sh. */
  readonly packages: string;
}

interface Row extends Image {
  /** The programs that a plain installation gets, and those with --add-repositories. */
  readonly gets: readonly [plain: readonly string[], added: readonly string[]];
  readonly says: RegExp;
}

const UBUNTU: Image = { name: "Ubuntu 24.04", sudoPath: DEBIAN_PATH, packages: "apt/sshfs apt/rclone" };
const ROWS: readonly Row[] = [
  { ...UBUNTU, gets: [BOTH, BOTH], says: /apt-get install docker\.io/ },
  {
    ...UBUNTU,
    name: "Debian 12",
    packages: "",
    gets: [[], []],
    says: /update: E: Failed to fetch .*: apt-get install rclone$/m,
  },
  {
    name: "Rocky 9",
    sudoPath: RHEL_PATH,
    packages: "base/epel-release epel/fuse-sshfs epel/rclone",
    gets: [[], BOTH],
    says: /Unable to find a match: fuse-sshfs\): dnf install epel-release && dnf install fuse-sshfs/,
  },
  {
    name: "Rocky 8",
    sudoPath: RHEL_PATH,
    packages: "base/epel-release powertools/fuse-sshfs epel/rclone",
    gets: [[], BOTH],
    says: /: dnf install --enablerepo=powertools fuse-sshfs/,
  },
  {
    name: "Amazon Linux 2023",
    sudoPath: RHEL_PATH,
    packages: "base/spal-release spal/fuse-sshfs",
    gets: [[], ["sshfs"]],
    says: /dnf install spal-release .* rclone\.org/s,
  },
  {
    name: "RHEL 9",
    sudoPath: RHEL_PATH,
    packages: "",
    gets: [[], []],
    says: /add EPEL \S+, then dnf install rclone/,
  },
  // Its operator has added the repositories.
  {
    name: "RHEL 8",
    sudoPath: RHEL_PATH,
    packages: "base/fuse-sshfs base/rclone",
    gets: [BOTH, BOTH],
    says: /docs\.docker\.com/,
  },
];

let archive = "";
let layer = "";
beforeAll(async () => {
  archive = makeArchive();
  layer = await debianWith(["dnf", "rpm", "createrepo-c"]);
});
afterAll(() => rmSync(archive, { recursive: true }));

/** A Debian with the real apt and dnf, that calls itself another system. */
async function boot(
  { name, sudoPath, packages }: Image,
  init: "shell" | "systemd" = "shell",
): Promise<CleanMachine> {
  const all = await CleanMachines.boot(1, init, [], { layers: [layer] });
  onTestFinished(() => all.remove());
  const machine = all.machines[0]!;
  machine.copyIn(archive, "/srv/gpumesh");
  machine.copyIn(join(import.meta.dirname, "make-repositories.sh"), "/srv/make-repositories.sh");
  writeFileSync(machine.path("/usr/lib/os-release"), OS_RELEASES[name]);
  writeFileSync(machine.path("/etc/sudoers.d/path"), `Defaults secure_path="${sudoPath}"\n`);
  await machine.does("test -e /dev/fuse || sudo mknod /dev/fuse c 10 229");
  await machine.does(`sudo sh /srv/make-repositories.sh ${packages}`);
  return machine;
}

const listPrograms = (machine: CleanMachine) =>
  BOTH.filter((name) => existsSync(machine.path(`/usr/bin/${name}`)));

it.each(ROWS)("on $name, an installation is complete or says how to complete it", async (row) => {
  const [plain, added] = row.gets;
  const machine = await boot(row);
  const output = await machine.does(`${INSTALL} init`);
  expect(output).toMatch(row.says);
  expect(listPrograms(machine)).toEqual(plain);
  expect(readdirSync(machine.path("/etc/yum.repos.d"))).toEqual(["base.repo"]);
  const findings = await machine.does("sudo gpumeshd doctor");
  expect(output + findings).not.toContain(row.sudoPath === RHEL_PATH ? "apt-get" : "dnf ");
  await machine.does("sudo gpumesh --version");

  await machine.does(`${INSTALL} init --add-repositories`);
  expect(listPrograms(machine)).toEqual(added);
  await machine.does(`${INSTALL} uninstall --purge`);
  expect(machine.changes().filter((path) => path.startsWith("usr/bin/gpumesh"))).toEqual([]);
});

it.each(["apt/lists/lock", "dpkg/lock-frontend"])(
  "the installer waits while another apt holds %s",
  async (lock) => {
    const machine = await boot(UBUNTU);
    const hold = `import fcntl, os, time
held = open("/var/lib/${lock}", "w")
fcntl.lockf(held, fcntl.LOCK_EX)
os.mkdir("/run/held")
while os.path.exists("/run/held"): time.sleep(0.1)`;
    void machine.type(`sudo python3 -c '${hold}'`);
    const mark = machine.path("/run/held");
    await expect.poll(() => existsSync(mark)).toBe(true);
    await machine.does(`${INSTALL} init`, (piece) => {
      if (piece.includes("Waiting")) rmSync(mark, { recursive: true, force: true });
    });
    expect(listPrograms(machine)).toEqual(BOTH);
  },
);

it("the first installation names the firewall, and lets AppArmor allow mounts on the scratch disk", async () => {
  const machine = await boot(UBUNTU, "systemd");
  await machine.does("sudo mkdir -p /etc/apparmor.d /etc/ufw");
  writeFileSync(machine.path("/etc/apparmor.d/fusermount3"), "");
  writeFileSync(machine.path("/etc/ufw/ufw.conf"), "ENABLED=yes\n");
  expect(await machine.does(`${INSTALL} init --no-packages --scratch /opt/nvme`)).toContain("ufw allow");
  const [scratch] = readdirSync(machine.path("/opt/nvme"));
  const rules = readFileSync(machine.path("/etc/apparmor.d/local/fusermount3"), "utf8");
  expect(rules).toContain(`"/opt/nvme/${scratch}/volumes/**"`);
});
