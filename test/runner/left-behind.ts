import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { hasErrorCode } from "../../runtime/errors.ts";

/** A process that still ran after the suite that started it had ended. */
export type LeftBehind = { readonly pid: number; readonly command: string };

/** The variable by which the runner finds the processes of a unit. */
export const MARK_NAME = "GPUMESH_TEST_SUITE";

const GRACE_MS = 3_000;
const POLL_MS = 100;

/**
 * Gives processes with `variable` in their environment some time to end by themselves. Then kills the others and
 * returns them. Children inherit the environment, so this also finds daemons that have left their session and process
 * group.
 */
export async function endLeftBehind(variable: string): Promise<readonly LeftBehind[]> {
  for (let waitedMs = 0; waitedMs < GRACE_MS; waitedMs += POLL_MS) {
    if (processesWith(variable).length === 0) return [];
    await delay(POLL_MS);
  }
  const left = processesWith(variable);
  for (const { pid } of left) {
    try {
      process.kill(pid, "SIGKILL");
    } catch (error) {
      if (!isGone(error)) throw error;
    }
  }
  return left;
}

/** The running processes with `variable` in their environment, given as NAME=value. */
export function processesWith(variable: string): readonly LeftBehind[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => readProc(pid, "environ").split("\0").includes(variable))
    .map((pid) => ({ pid: Number(pid), command: readProc(pid, "cmdline").replaceAll("\0", " ").trim() }));
}

/** Empty for a process that has ended, or that belongs to another user. */
function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

function isGone(error: unknown): boolean {
  return hasErrorCode(error, "ESRCH");
}
