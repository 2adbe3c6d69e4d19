/** The name of the job's `onPreempt` command in each part. The executor never starts one name twice. */
export const ON_PREEMPT = "on-preempt";

export const AFTER_SIGTERM_MS = 5_000;

/** The end of the grace period that is kept for SIGTERM, however long the command takes. */
export function reservedForSigtermMs(graceMs: number): number {
  return Math.min(AFTER_SIGTERM_MS, graceMs / 2);
}

/** Sends the command's output to the job's log folder. With `command`, the shell survives a failed redirection. */
export function withPreemptLog(commandLine: string): string {
  return `command exec >>"$GPUMESH_STDOUTERR_DIR/${ON_PREEMPT}-$GPUMESH_NODE.txt" 2>&1\n${commandLine}`;
}
