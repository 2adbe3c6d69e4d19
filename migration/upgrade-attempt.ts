import type { Attempt } from "../model/job/job.ts";

/** Each fact holds for the attempts that were placed before this format. */
const FACTS = [
  ["hasLiteralVolumes", 6],
  ["omitsTmpAndShared", 8],
  ["startsInAttemptFolder", 9],
  ["cannotContinue", 9],
] as const satisfies readonly (readonly [keyof Attempt, number])[];

/** An attempt that any release stored, as today's code reads it. Returns the same object if nothing differs. */
export function upgradeAttempt(attempt: Attempt): Attempt {
  // Formats 1 and 2 wrote none.
  const { format = 0 } = attempt;
  const missing = FACTS.filter(([fact, before]) => format < before && attempt[fact] === undefined);
  if (missing.length === 0) return attempt;
  return { ...attempt, ...Object.fromEntries(missing.map(([fact]) => [fact, true])) };
}
