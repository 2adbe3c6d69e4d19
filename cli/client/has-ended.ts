const TERMINAL_STATES: ReadonlySet<string> = new Set(["succeeded", "failed", "cancelled"]);

/** True for a job that can never run again. */
export function hasEnded(job: { readonly state: string }): boolean {
  return TERMINAL_STATES.has(job.state);
}
