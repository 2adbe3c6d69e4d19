import { uptime } from "node:os";
import { setTimeout } from "node:timers/promises";

/** Longer than the mesh's longest back-off, 5 minutes. Only something that hangs takes this long. */
export const RECOVERY_SECONDS_MAX = 360;

/** For an operator's task, which goes from host to host and waits for the faults on each. */
export const TASK_SECONDS_MAX = 1_500;

/** Seconds of the boot clock, as the ranks note it. */
export function now(): number {
  return uptime();
}

/** Ends early if the signal is aborted. */
export async function sleep(seconds: number, signal?: AbortSignal): Promise<void> {
  await setTimeout(seconds * 1_000, null, signal && { signal }).catch(() => null);
}

/** Looks each second, and says whether the condition came true in time. */
export async function eventually(
  holds: () => boolean | Promise<boolean>,
  seconds = RECOVERY_SECONDS_MAX,
): Promise<boolean> {
  for (const deadline = now() + seconds; !(await holds()); await sleep(1)) if (now() > deadline) return false;
  return true;
}

export async function waitFor(
  what: string,
  holds: () => boolean | Promise<boolean>,
  seconds = RECOVERY_SECONDS_MAX,
): Promise<void> {
  if (!(await eventually(holds, seconds))) throw new Error(`not within ${seconds} s: ${what}`);
}

/** Prints a line with the time of the daemons' logs and that of the journal. */
export function say(text: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)} ${now().toFixed(0)}  ${text}`);
}
