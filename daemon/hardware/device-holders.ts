import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";

/** A process that has device files of GPUs open. Monitors such as DCGM do, so this proves no use. */
export interface DeviceHolder {
  readonly pid: number;
  /** The N of each open `/dev/nvidiaN`. */
  readonly minorNumbers: readonly number[];
}

/**
 * So many processes are examined in one turn of the event loop. With a hundred open files each, that takes about a
 * millisecond.
 */
const PROCESSES_AT_ONCE_MAX = 5;

/**
 * Finds the holders among all processes whose open files this user may see. Every computation needs
 * `/dev/nvidia-uvm`, so if that file exists, only processes that have it open too are returned.
 *
 * @param prefix the start of the paths of the device files
 */
export async function deviceHolders(prefix = "/dev/nvidia"): Promise<readonly DeviceHolder[]> {
  const needsMemory = existsSync(`${prefix}-uvm`);
  const holders: DeviceHolder[] = [];
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  for (const [at, pid] of pids.entries()) {
    if (at % PROCESSES_AT_ONCE_MAX === 0) await turn();
    const names = new Set(openFiles(pid).map((path) => nameAfter(prefix, path)));
    const minorNumbers = [...names].filter((name) => /^\d+$/.test(name)).map(Number);
    if (minorNumbers.length > 0 && (!needsMemory || names.has("-uvm"))) holders.push({ pid, minorNumbers });
  }
  return holders;
}

/** The part of the path after the prefix. In a container the path may have something else before the prefix. */
function nameAfter(prefix: string, path: string): string {
  const at = path.lastIndexOf(prefix);
  return at < 0 ? "" : path.slice(at + prefix.length);
}

/** The files that the process has open. Empty if it has ended, or if this user may not see them. */
function openFiles(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).map((number) => {
      try {
        return readlinkSync(`${folder}/${number}`);
      } catch {
        return "";
      }
    });
  } catch {
    return [];
  }
}
