import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cgroupMembers, removeCgroup } from "../../daemon/executor/processes/cgroup.ts";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { hasErrorCode } from "../../runtime/errors.ts";
import { MovedClock } from "../clocks/clock.ts";
import { commandOf } from "../harness/test-daemon.ts";
import type { CleanMachine } from "../install/clean-machines.ts";

export const DISK_SIZE = "4g";
/** More than the reserve, which the daemon may write while the disk shrinks. */
const FILLER_BYTES = 40 << 20;

/** A machine of the run, with the means to break it from outside. */
export class Host {
  readonly number: number;
  readonly name: string;
  readonly machine: CleanMachine;
  readonly cgroup: string;
  /** A file system of its own. */
  readonly data: DataFolder;
  readonly clock: MovedClock;
  readonly #slowFile: string;

  constructor(
    number: number,
    machine: CleanMachine,
    paths: Readonly<Record<"cgroup" | "disk" | "common", string>>,
  ) {
    this.number = number;
    this.name = `host-${number}`;
    this.machine = machine;
    this.cgroup = paths.cgroup;
    this.data = new DataFolder(paths.disk);
    this.clock = new MovedClock(join(paths.common, "clocks"), this.name);
    this.#slowFile = join(paths.common, "slow", this.name);
  }

  /** The pid that the daemon has on the test's machine. */
  findDaemon(): number | undefined {
    const daemons = cgroupMembers(join(this.cgroup, "system.slice/gpumesh.service")).filter((pid) =>
      commandOf(pid).includes("/main.js\0run\0"),
    );
    // A child has its parent's command line until it calls exec.
    return daemons.find(
      (pid) => !daemons.includes(Number(/^PPid:\s+(\d+)/m.exec(readProc(pid, "status"))?.[1])),
    );
  }

  /** False if no daemon runs. */
  signalDaemon(signal: NodeJS.Signals): boolean {
    const pid = this.findDaemon();
    try {
      return pid !== undefined && process.kill(pid, signal);
    } catch (error) {
      if (hasErrorCode(error, "ESRCH")) return false;
      throw error;
    }
  }

  /** Boots the machine that is off. No control group survives a real power cut either. */
  async powerOn(): Promise<void> {
    await removeCgroup(this.cgroup);
    await this.machine.reboot();
  }

  /** Stops or continues all processes of the machine, as a live migration does. */
  setFrozen(isFrozen: boolean): void {
    writeFileSync(join(this.cgroup, "cgroup.freeze"), isFrozen ? "1" : "0");
  }

  delaySyncs(ms: number): void {
    writeFileSync(this.#slowFile, Buffer.alloc(ms));
  }

  /** Shrinks the disk first, so that filling it takes little memory. */
  fillDisk(): void {
    const { blocks, bfree, bsize } = statfsSync(this.data.path);
    this.#resizeDisk(String((blocks - bfree) * bsize + FILLER_BYTES));
    try {
      writeFileSync(join(this.data.path, "filler"), Buffer.alloc(2 * FILLER_BYTES));
    } catch (error) {
      if (!hasErrorCode(error, "ENOSPC")) throw error;
    }
  }

  freeDisk(): void {
    this.#resizeDisk(DISK_SIZE);
    rmSync(join(this.data.path, "filler"));
  }

  #resizeDisk(size: string): void {
    execFileSync("mount", ["-o", `remount,size=${size}`, this.data.path]);
  }
}

/** Empty once the process has ended. */
export function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
