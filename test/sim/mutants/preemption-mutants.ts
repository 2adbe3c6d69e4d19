import type { Mutant } from "./mutant.ts";

const PROTECTION = "state/protection.ts";
const RESERVATIONS = "scheduler/preempt/job-reservations.ts";
const ENDLESS_JOBS = "scheduler/preempt/endless-jobs.test.ts";

/** Bugs of pools with `preemption: fair`. */
export const PREEMPTION_MUTANTS: readonly Mutant[] = [
  {
    bug: "preempted-in-turn",
    what: "shares are compared as they are before the preemption, and a victim forgets who has preempted it",
    edits: [
      {
        file: "scheduler/preempt/victim-rules.ts",
        find: "wholeHoldingOf(search.plan.view, one.job, job.spec.pool), -1)",
        put: "holdingOf(one.job, []))",
      },
      { file: PROTECTION, find: "listPreemptors(job).includes(victim.id)", put: "false" },
    ],
    unitTests: "scheduler/preempt/victim-rules.test.ts",
  },
  {
    bug: "victim-returns",
    what: "the GPUs that a victim frees are not held, so it takes them back",
    edits: [
      {
        file: RESERVATIONS,
        find: "  #holdAll(): void {",
        put: "  #holdAll(): void {\n    return;",
      },
    ],
  },
  {
    bug: "forgotten-lender",
    what: "a job that preempts on a reservation keeps those GPUs",
    edits: [
      {
        file: "scheduler/preempt/backfill.ts",
        find: "return [...backfills, ...others];",
        put: "return backfills;",
      },
    ],
    unitTests: ENDLESS_JOBS,
  },
  {
    bug: "short-cache-key",
    what: "jobs share their preemption candidates, whichever programs they need",
    edits: [
      {
        file: "scheduler/preempt/victim-search.ts",
        find: "{ ...job.spec, nodeCount: 1 }",
        put: "{ ...job.spec, nodeCount: 1, container: undefined }",
      },
    ],
    unitTests: ENDLESS_JOBS,
  },
  {
    bug: "outdated-candidates",
    what: "a job reuses the preemption candidates of another, although a gang is leaving since",
    edits: [
      {
        file: "scheduler/preempt/candidates.ts",
        find: "...this.#pendingReleases.changed.slice(this.#seen.releases),",
        put: "",
      },
    ],
    unitTests: ENDLESS_JOBS,
  },
  {
    bug: "idle-pool",
    what: "any job may leave any number of GPUs idle",
    edits: [
      {
        file: "scheduler/preempt/idle-gpus.ts",
        find: "Math.max(Math.ceil(usedGpus), fewGpus)",
        put: "Infinity",
      },
    ],
    unitTests: ENDLESS_JOBS,
  },
  {
    bug: "endless-restarts",
    what: "the minimum run time does not grow with a job's preemptions",
    edits: [{ file: PROTECTION, find: "const GROWTH_MS = ", put: "const GROWTH_MS = 0 * " }],
  },
  {
    bug: "believed-guess",
    what: "any quiet write in a checkpoint directory counts as a declared save",
    edits: [
      {
        file: "model/job/declared-saves.ts",
        find: '(snapshot?.kind === "marked" ? at : undefined)',
        put: "at",
      },
    ],
  },
];
