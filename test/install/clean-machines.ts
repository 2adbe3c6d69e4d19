import { spawn, type ChildProcess } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { uptime } from "node:os";
import { basename, join, relative } from "node:path";
import { findCgroup2, removeCgroup } from "../../daemon/executor/processes/cgroup.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { Disk, type FileSystem } from "../hosts/disk.ts";
import { Hosts } from "../hosts/hosts.ts";
import { cleanDebian, USER_NAME } from "./clean-debian.ts";

const bootScript = join(import.meta.dirname, "boot-machine.sh");
const BOOT_MS_MAX = 120_000;
/** Where boot-machine.sh mounts the disk that has a machine's changes. */
const ROOT_DISK = "/.disk";
/** apt leaves these when the installer asks it for packages. */
const APT_RECORDS = /^var\/(?:cache\/apt\/|lib\/apt\/lists\/|lib\/dpkg\/lock)/;
/** Takes FOLDER CGROUP_PREFIX NAMESPACE..., and removes them when its input ends, because the test's process is gone. */
const SWEEP = `read -r _
  folder=$1 groups=$2
  shift 2
  for name; do ip netns delete "$name"; done
  while grep -qs 'populated 1' "$groups"-*/cgroup.events; do sleep 0.1; done
  find "$groups"-* -type d -delete
  rm -rf "$folder"`;

export interface Ended {
  readonly code: number | null;
  /** What it printed on both streams. */
  readonly output: string;
}

interface Plan {
  readonly address: string;
  readonly system: string;
  readonly folder: string;
  readonly init: "shell" | "systemd";
  readonly cgroup: string;
  /** The command line that runs another in the machine's network. */
  readonly onHost: readonly string[];
  readonly lent: readonly string[];
  readonly fileSystem: FileSystem;
  readonly extraDisks: readonly string[];
}

/** A new Debian system with its own network, files and processes. With systemd, it also has its own disks and uptime. */
export class CleanMachine {
  readonly address: string;
  /** With systemd, the control group of all its services. */
  readonly cgroup: string;
  readonly #plan: Plan;
  /** By mount point. */
  readonly #disks = new Map<string, Disk>();
  #first: ChildProcess | undefined;
  #isOn = false;
  #isRemoved = false;

  constructor(plan: Plan) {
    this.address = plan.address;
    this.cgroup = plan.cgroup;
    this.#plan = plan;
  }

  /** From the end of its boot until it loses power. */
  get isOn(): boolean {
    return this.#isOn;
  }

  /** The path at which the test finds a file of this machine, until the machine is off. */
  path(inside: string): string {
    return join(`/proc/${this.#pid()}/root`, inside);
  }

  /** Runs a command line of bash as the user of the machine, who may use sudo. `onOutput` gets its output as it comes. */
  async type(line: string, onOutput?: (piece: string) => void): Promise<Ended> {
    if (!this.#isOn) return { code: null, output: `the machine ${this.address} is off\n` };
    const login = ["runuser", "--login", USER_NAME, "--command", line];
    const child = spawn("nsenter", [...this.#entry(), ...login], { stdio: ["ignore", "pipe", "pipe"] });
    const ended = new Promise<number | null>((done) => child.once("close", done));
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (piece: string) => {
        output += piece;
        onOutput?.(piece);
      });
    return { code: await ended, output };
  }

  /** Like `type`, for a command that has to succeed. Resolves to its output. */
  async does(line: string, onOutput?: (piece: string) => void): Promise<string> {
    const { code, output } = await this.type(line, onOutput);
    if (code !== 0) throw new Error(`${line}\nexited with ${code}: ${output}`);
    return output;
  }

  /** Copies a file or folder of the test's machine to this one. */
  copyIn(path: string, to: string): void {
    cpSync(path, this.path(to), { recursive: true });
  }

  /** All files that were made, changed or removed since a machine without systemd was new, but apt's caches and locks. */
  changes(): readonly string[] {
    const changes = join(this.#plan.folder, "changes");
    return readdirSync(changes, { recursive: true, encoding: "utf8", withFileTypes: true })
      .map((entry) => ({ entry, path: relative(changes, join(entry.parentPath, entry.name)) }))
      .filter(({ entry, path }) => !entry.isDirectory() || !existsSync(join(this.#plan.system, path)))
      .map(({ path }) => path)
      .filter((path) => !APT_RECORDS.test(path))
      .toSorted();
  }

  /** What is in the folders for temporary files, and the control groups of daemons. */
  async traces(): Promise<readonly string[]> {
    // mount(8) makes /run/mount for itself.
    const found = await this.does("find /run /dev/shm /tmp /var/tmp -mindepth 1 ! -path /run/mount | sort");
    return found.split("\n");
  }

  /** The command lines of all processes but the first one, which sleeps. */
  async processes(): Promise<readonly string[]> {
    const list = await this.does("for each in /proc/[0-9]*/cmdline; do tr '\\0' ' ' <$each; echo; done");
    return list
      .split("\n")
      .filter((line) => line !== "" && !/^(\/bin\/sh -c touch|sleep|runuser|-bash|tr) /.test(line));
  }

  /** Writes its disks out, so that a power cut spares what the test has set up. */
  async sync(): Promise<void> {
    await this.does(`sudo sync --file-system ${[...this.#disks.keys()].join(" ")}`);
  }

  /** Boots the machine that is off. */
  async on(): Promise<void> {
    if (this.#isRemoved) throw new Error("a machine cannot boot after its removal");
    if (!existsSync(this.#plan.folder)) this.#makeDisks();
    this.#first = spawn("setpriv", ["--pdeathsig", "KILL", "--", ...this.#bootCommand()], {
      stdio: ["ignore", "inherit", "inherit"],
      env: { ...process.env, DISK_OPTIONS: this.#disks.get(ROOT_DISK)?.mountOptions },
    });
    const isThere = (name: string): boolean => existsSync(this.path(`/run/${name}`));
    // systemd removes the last file when users may log in.
    await untilOrThrow(
      () => isThere("booted") || (isThere("boot-id") && isThere("systemd/system") && !isThere("nologin")),
      BOOT_MS_MAX,
      () => `the machine ${this.address} boots`,
    );
    this.#isOn = true;
  }

  /**
   * Cuts the power: its disks lose all that was not synced. It stands still before this call returns its promise, so
   * `Promise.all` cuts several machines at once.
   */
  async off(): Promise<void> {
    if (this.#plan.init !== "systemd") throw new Error("only a machine with systemd can lose power");
    if (!this.#isOn) return;
    this.#isOn = false;
    this.setFrozen(true);
    for (const [folder, disk] of this.#disks) await disk.shutDown(this.path(folder));
    await this.#kill();
    for (const disk of this.#disks.values()) await disk.expectLoss();
  }

  /** Cuts the power if it is on, and boots. */
  async reboot(): Promise<void> {
    await this.off();
    await this.on();
  }

  /** Stops or continues systemd and all that it has started, as a live migration does. */
  setFrozen(isFrozen: boolean): void {
    writeFileSync(join(this.cgroup, "cgroup.freeze"), isFrozen ? "1" : "0");
  }

  /** Kills all its processes, and discards all changes to its files. */
  async wipe(): Promise<void> {
    await this.#kill();
    this.#disks.clear();
    rmSync(this.#plan.folder, { recursive: true, force: true });
  }

  async remove(): Promise<void> {
    this.#isRemoved = true;
    await this.wipe();
  }

  async #kill(): Promise<void> {
    const pid = this.#pid();
    this.#isOn = false;
    // The first process of the machine ends with its parent, and the kernel then ends all others there.
    this.#first?.kill("SIGKILL");
    await untilOrThrow(
      () => pid === null || !existsSync(`/proc/${pid}`),
      BOOT_MS_MAX,
      () => `the machine ${this.address} is off`,
    );
    for (const disk of this.#disks.values()) await disk.whenReleased();
    if (this.#plan.init === "systemd") await removeCgroup(this.cgroup);
  }

  #makeDisks(): void {
    const { folder, init, fileSystem, extraDisks } = this.#plan;
    mkdirSync(folder);
    if (init === "systemd") this.#disks.set(ROOT_DISK, new Disk(join(folder, "root.img"), fileSystem));
    for (const [index, target] of extraDisks.entries())
      this.#disks.set(target, new Disk(join(folder, `${index}.img`), fileSystem));
  }

  #bootCommand(): readonly string[] {
    const { system, folder, init, onHost, lent, extraDisks } = this.#plan;
    const images = extraDisks.map((target) => `${this.#disks.get(target)?.image}:${target}`);
    const unshare = [...onHost, "unshare", "--mount", "--pid", "--fork", "--kill-child"];
    const script = ["sh", bootScript, system, folder, init, ...lent, ...images];
    if (init === "shell") return [...unshare, ...script];
    // systemd needs a tree of control groups for itself.
    const inGroup = ["sh", "-c", 'mkdir -p "$0" && echo $$ >"$0/cgroup.procs" && exec "$@"', this.cgroup];
    const newUptime = ["--time", `--boottime=-${Math.floor(uptime())}`];
    return [...inGroup, ...unshare, "--cgroup", "--ipc", ...newUptime, ...script];
  }

  #entry(): readonly string[] {
    const time = this.#plan.init === "systemd" ? ["--time"] : [];
    return [
      "--target",
      String(this.#pid()),
      "--mount",
      "--uts",
      "--net",
      "--pid",
      ...time,
      "--root",
      "--wd",
      "--",
    ];
  }

  /** The first process in the machine's own namespaces: the child of `unshare`. */
  #pid(): number | null {
    if (this.#first === undefined) return null;
    const { pid, exitCode, signalCode } = this.#first;
    if (pid === undefined || exitCode !== null || signalCode !== null) return null;
    const [child = ""] = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ");
    return child === "" ? null : Number(child);
  }
}

interface Disks {
  /** The layers of the root file system, the top one first. Default: `cleanDebian` alone. */
  readonly layers?: readonly string[];
  /** The folder that takes the machines' changes. */
  readonly parent?: string;
  /** That of all disks. Default: ext4. */
  readonly fileSystem?: FileSystem;
  /** The folders at which each machine has a further disk. */
  readonly extraDisks?: readonly string[];
}

/** Several clean machines in one network. */
export class CleanMachines {
  readonly machines: readonly CleanMachine[];
  readonly hosts: Hosts;
  readonly #folder: string;
  readonly #sweeper: ChildProcess;

  /**
   * @param init what the machines run first: systemd, or a shell that only waits
   * @param lent folders of the test's machine that all machines can read; they can write to one given as SOURCE:TARGET
   */
  static async boot(
    count: number,
    init: "shell" | "systemd" = "shell",
    lent: readonly string[] = [],
    disks: Disks = {},
  ): Promise<CleanMachines> {
    const system = disks.layers?.join(":") ?? (await cleanDebian());
    const all = new CleanMachines(count, system, init, lent, disks);
    try {
      await Promise.all(all.machines.map((machine) => machine.on()));
      return all;
    } catch (error) {
      await all.remove();
      throw error;
    }
  }

  private constructor(
    count: number,
    system: string,
    init: "shell" | "systemd",
    lent: readonly string[],
    { parent = "/var/tmp", fileSystem = "ext4", extraDisks = [] }: Disks,
  ) {
    this.#folder = mkdtempSync(join(parent, "gm-machines-"));
    this.hosts = Hosts.make(count);
    const groups = join(findCgroup2(readFileSync("/proc/mounts", "utf8")) ?? "", basename(this.#folder));
    this.#sweeper = spawn("sh", ["-c", SWEEP, "sh", this.#folder, groups, ...this.hosts.namespaces], {
      stdio: ["pipe", "ignore", "ignore"],
      detached: true,
    });
    const common = { system, init, lent, fileSystem, extraDisks };
    this.machines = Array.from({ length: count }, (_, index) => {
      const number = index + 1;
      return new CleanMachine({
        ...common,
        address: this.hosts.address(number),
        folder: join(this.#folder, String(number)),
        cgroup: `${groups}-${number}`,
        onHost: this.hosts.wrap(number),
      });
    });
  }

  async remove(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.remove()));
    this.hosts.remove();
    rmSync(this.#folder, { recursive: true });
    this.#sweeper.kill();
  }
}

/** A line that gives a machine with systemd the FUSE device of a VM, also after a reboot. */
export const MAKE_FUSE =
  "echo 'c /dev/fuse 0666 - - - 10:229' | sudo tee /etc/tmpfiles.d/fuse.conf && sudo systemd-tmpfiles --create fuse.conf && sync /etc/tmpfiles.d/fuse.conf";
