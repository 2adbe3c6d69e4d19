import { spawn, type ChildProcess } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { findCgroup2, removeCgroup } from "../../daemon/executor/processes/cgroup.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { Hosts } from "../hosts/hosts.ts";
import { cleanDebian, USER_NAME } from "./clean-debian.ts";

const bootScript = join(import.meta.dirname, "boot-machine.sh");
const BOOT_MS_MAX = 120_000;

export interface Ended {
  readonly code: number | null;
  /** What it printed on both streams. */
  readonly output: string;
}

/** A new Debian system with its own network, files and processes. */
export class CleanMachine {
  readonly address: string;
  readonly #folder: string;
  readonly #boot: () => ChildProcess;
  #first: ChildProcess;

  readonly #system: string;

  constructor(address: string, system: string, folder: string, boot: () => ChildProcess) {
    this.address = address;
    this.#system = system;
    this.#folder = folder;
    this.#boot = boot;
    this.#first = boot();
  }

  /** Runs a command line of bash as the user of the machine, who may use sudo. `onOutput` gets its output as it comes. */
  async type(line: string, onOutput?: (piece: string) => void): Promise<Ended> {
    if (this.#pid() === null) return { code: null, output: `the machine ${this.address} is off\n` };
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
    cpSync(path, join(`/proc/${this.#pid()}/root`, to), { recursive: true });
  }

  /** All files that were made, changed or removed since the machine was new. */
  changes(): readonly string[] {
    const changes = join(this.#folder, "changes");
    return readdirSync(changes, { recursive: true, encoding: "utf8", withFileTypes: true })
      .map((entry) => ({ entry, path: relative(changes, join(entry.parentPath, entry.name)) }))
      .filter(({ entry, path }) => !entry.isDirectory() || !existsSync(join(this.#system, path)))
      .map(({ path }) => path)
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

  async whenBooted(): Promise<void> {
    // systemd makes the second file when users may log in.
    const isThere = (name: string): boolean => existsSync(`/proc/${this.#pid()}/root/run/${name}`);
    await untilOrThrow(
      () => this.#pid() !== null && (isThere("booted") || (isThere("systemd/system") && !isThere("nologin"))),
      BOOT_MS_MAX,
      () => `the machine ${this.address} boots`,
    );
  }

  /** Ends all processes at once, as a power cut does, and starts the machine again. */
  async reboot(): Promise<void> {
    await this.off();
    this.#first = this.#boot();
    await this.whenBooted();
  }

  /** Switches the machine off, and discards all changes to its files. */
  async wipe(): Promise<void> {
    await this.off();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Ends all its processes. */
  async off(): Promise<void> {
    const pid = this.#pid();
    // The first process of the machine ends with its parent, and the kernel then ends all others there.
    this.#first.kill("SIGKILL");
    await untilOrThrow(
      () => pid === null || !existsSync(`/proc/${pid}`),
      BOOT_MS_MAX,
      () => `the machine ${this.address} is off`,
    );
  }

  #entry(): readonly string[] {
    return ["--target", String(this.#pid()), "--mount", "--uts", "--net", "--pid", "--root", "--wd", "--"];
  }

  /** The first process in the machine's own namespaces: the child of `unshare`. */
  #pid(): number | null {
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
  /** Folders of the test's machine to which the machine of this number can write, each as SOURCE:TARGET. */
  readonly mounts?: (number: number) => readonly string[];
}

/** Several clean machines in one network. */
export class CleanMachines {
  readonly machines: readonly CleanMachine[];
  readonly hosts: Hosts;
  readonly #folder: string;
  readonly #groups: string[] = [];
  #areRemoved = false;

  /**
   * @param init what the machines run first: systemd, or a shell that only waits
   * @param lent folders of the test's machine that all machines can read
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
      await Promise.all(all.machines.map((machine) => machine.whenBooted()));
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
    { parent = "/var/tmp", mounts = () => [] }: Disks,
  ) {
    this.#folder = mkdtempSync(join(parent, "gm-machines-"));
    this.hosts = Hosts.make(count);
    this.machines = Array.from({ length: count }, (_, index) => {
      const folder = join(this.#folder, String(index + 1));
      const [program, ...words] = [
        ...(init === "systemd" ? this.#inOwnGroup(index + 1) : []),
        ...this.hosts.wrap(index + 1),
        "unshare",
        ...(init === "systemd" ? ["--cgroup", "--ipc"] : []),
        "--mount",
        "--pid",
        "--fork",
        "--kill-child",
        "sh",
        bootScript,
        system,
        folder,
        init,
        ...lent,
        ...mounts(index + 1),
      ];
      const boot = (): ChildProcess => {
        if (this.#areRemoved) throw new Error("a machine cannot boot after its removal");
        return spawn(program, words, { stdio: ["ignore", "inherit", "inherit"] });
      };
      return new CleanMachine(this.hosts.address(index + 1), system, folder, boot);
    });
  }

  /** The control group with all processes of a machine that runs systemd. */
  cgroup(number: number): string {
    const root = findCgroup2(readFileSync("/proc/mounts", "utf8")) ?? "";
    return join(root, `${basename(this.#folder)}-${number}`);
  }

  /** systemd needs a tree of control groups for itself. */
  #inOwnGroup(number: number): readonly [string, ...string[]] {
    const group = this.cgroup(number);
    this.#groups.push(group);
    return ["sh", "-c", 'mkdir -p "$0" && echo $$ >"$0/cgroup.procs" && exec "$@"', group];
  }

  async remove(): Promise<void> {
    this.#areRemoved = true;
    await Promise.all(this.machines.map((machine) => machine.off()));
    this.hosts.remove();
    for (const group of this.#groups) await removeCgroup(group);
    rmSync(this.#folder, { recursive: true });
  }
}

/** A line that gives a machine with systemd the FUSE device of a VM, also after a reboot. */
export const MAKE_FUSE =
  "echo 'c /dev/fuse 0666 - - - 10:229' | sudo tee /etc/tmpfiles.d/fuse.conf && sudo systemd-tmpfiles --create fuse.conf";
