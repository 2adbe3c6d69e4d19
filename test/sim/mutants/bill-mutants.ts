import type { Mutant } from "./mutant.ts";

const BUGS: readonly (readonly [bug: string, what: string, file: string, find: string, put: string])[] = [
  [
    "held-gang-keeps-machines",
    "the checkpoint of a held gang stays on its rented machines",
    "state/artifacts/plan.ts",
    "activeAttempt(job) !== null",
    "!isTerminal(job.state)",
  ],
  [
    "bad-choice-stops-pool",
    "failed machines count against all choices",
    "state/cloud/probation.ts",
    "const { name, pool, choice, probation, askedAt = at } = machine;",
    "const choice = undefined, { name, pool, probation, askedAt = at } = machine;",
  ],
  [
    "one-list-stops-all",
    "a place that cannot be listed stops the deletions in all others",
    "daemon/leader/machine-places.ts",
    "asked.length === 1",
    "true",
  ],
  [
    "unlisted-is-gone",
    "machines are forgotten because their place cannot be listed",
    "daemon/leader/machine-steps.ts",
    "whyUnlisted?.(machine)",
    "undefined",
  ],
  [
    "failed-delete-unseen",
    "a refused deletion is only logged",
    "daemon/leader/machines.ts",
    "machine.deleteRefusal === undefined",
    "false",
  ],
  [
    "half-gang-stays",
    "half a gang stays through repeated passing failures",
    "scheduler/autoscale/shortage.ts",
    "trouble.times > 1",
    "false",
  ],
  [
    "first-choice-passed-over",
    "a choice that was full once comes last for an hour",
    "scheduler/autoscale/demand.ts",
    "failedAt < since",
    "false",
  ],
  [
    "reservation-passed-over",
    "a reservation has no precedence over earlier choices",
    "scheduler/autoscale/demand.ts",
    "isReserved(chosen) && isOpen(chosen, false, now)",
    "false",
  ],
  [
    "stay-unexplained",
    "only a refused deletion is explained",
    "scheduler/autoscale/stays.ts",
    "now - unusedSince >",
    "0 >",
  ],
];

/** The faults that cost money. */
export const BILL_MUTANTS: readonly Mutant[] = BUGS.map(([bug, what, file, find, put]) => ({
  bug,
  what,
  edits: [{ file, find, put }],
}));
