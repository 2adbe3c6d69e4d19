import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cgroupMembers } from "../../daemon/executor/processes/cgroup.ts";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { hasErrorCode } from "../../runtime/errors.ts";
import { MovedClock } from "../clocks/clock.ts";
import { commandOf } from "../harness/test-daemon.ts";
import type { CleanMachine } from "../install/clean-machines.ts";

export const DATA_DISK = "/var/lib/gpumesh";
export const SCRATCH_DISK = "/scratch";
/** More than the reserve, which the daemon may write while the disk fills. */
const FILLER_BYTES = 40 << 20;

/** A machine of the run, with the means to break it from outside. */
export class Host {
  readonly number: number;
  readonly name: string;
  readonly machine: CleanMachine;
  readonly clock: MovedClock;
  readonly #slowFile: string;

  constructor(number: number, machine: CleanMachine, common: string) {
    this.number = number;
    this.name = `host-${number}`;
    this.machine = machine;
    this.clock = new MovedClock(join(common, "clocks"), this.name);
    this.#slowFile = join(common, "slow", this.name);
  }

  /** Only while the machine is on. */
  get data(): DataFolder {
    return new DataFolder(this.machine.path(DATA_DISK));
  }

  /** The folder that has `jobs`. */
  get scratch(): string {
    return this.machine.path(this.data.readScratch()?.path ?? DATA_DISK);
  }

  /** The pid that the daemon has on the test's machine. */
  findDaemon(): number | undefined {
    const daemons = cgroupMembers(join(this.machine.cgroup, "system.slice/gpumesh.service")).filter((pid) =>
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

  delaySyncs(ms: number): void {
    writeFileSync(this.#slowFile, Buffer.alloc(ms));
  }

  /** Most of the space is only allocated, which takes no memory. */
  fillDisk(disk: string): void {
    const folder = this.machine.path(disk);
    const { bavail, bsize } = statfsSync(folder);
    const filler = join(folder, "filler");
    execFileSync("fallocate", ["--length", String(bavail * bsize - FILLER_BYTES), filler]);
    try {
      for (;;) appendFileSync(filler, Buffer.alloc(FILLER_BYTES));
    } catch (error) {
      if (!hasErrorCode(error, "ENOSPC")) throw error;
    }
  }

  freeDisk(disk: string): void {
    const folder = this.machine.path(disk);
    rmSync(join(folder, "filler"));
    // Or a power cut could bring the filler back.
    execFileSync("sync", [folder]);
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
