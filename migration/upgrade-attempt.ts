import type { Attempt } from "../model/job/job.ts";

/** An attempt that any release stored, as today's code reads it. Returns the same object if nothing differs. */
export function upgradeAttempt(attempt: Attempt): Attempt {
  return attempt;
}
