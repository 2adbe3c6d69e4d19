import type { Mutant } from "./mutant.ts";

/** Bugs of jobs with components, for the simulator of waiting. */
export const COMPONENT_MUTANTS: readonly Mutant[] = [
  {
    bug: "partial-preemption",
    what: "victims are stopped for the first components, though a later one gets no nodes",
    edits: [
      {
        file: "scheduler/preempt/reservation-ledger.ts",
        find: "chosen.length === components.length ? chosen : null",
        put: "chosen.length > 0 ? chosen : null",
      },
    ],
  },
  {
    bug: "quota-per-component",
    what: "a quota counts the largest component, and not their sum",
    edits: [
      {
        file: "model/queueing/quota.ts",
        find: "(sums.get(quota) ?? 0) + gpus * thousandthsEach(job.spec.shape)",
        put: "Math.max(sums.get(quota) ?? 0, gpus * thousandthsEach(job.spec.shape))",
      },
    ],
  },
  {
    bug: "starved-components",
    what: "a job with components never gets a reservation for later",
    edits: [
      {
        file: "scheduler/preempt/free-times.ts",
        find: "return this.#findEarliestTogether(job);",
        put: "return null;",
      },
    ],
  },
  {
    bug: "trainer-before-servers",
    what: "the other components start as soon as the servers have, ready or not",
    edits: [{ file: "state/components.ts", find: " || !begun.every(isReady)", put: "" }],
  },
  {
    bug: "awaited-server",
    what: "the job's success waits for its servers to exit",
    edits: [{ file: "state/apply/reports.ts", find: "    spec.ready !== undefined ||\n", put: "" }],
  },
];
