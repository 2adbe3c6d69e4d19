import type { Mutant } from "./mutant.ts";

const BUGS: readonly (readonly [bug: string, what: string, file: string, find: string, put: string])[] = [
  [
    "lost-lease-deletes",
    "a lost lease lets the pool delete a machine with the only copy of results",
    "state/artifacts/gate.ts",
    "if (copies === 0) return false;",
    'if (copies < (keeps === "all" ? 1 : 2)) return false;',
  ],
  [
    "spot-counts-as-permanent",
    "a model's copy on another spot node counts as safe",
    "state/artifacts/placement.ts",
    " && view.nodes.get(name)?.facts?.spot !== true",
    "",
  ],
  [
    "checkpoint-expires",
    "an evicted job's last checkpoint expires after a week",
    "state/artifacts/retention.ts",
    "? Infinity : until",
    "? until + 1 : until",
  ],
  [
    "checkpoint-never-expires",
    "a checkpoint stays although it is among safe results",
    "state/artifacts/retention.ts",
    "if (isCheckpointInResults(view, job)) return until;",
    "",
  ],
  [
    "holders-of-one-owner",
    "a node deletes its copy of equal contents unless the first owner names it",
    "state/artifacts/gate.ts",
    "holdersOf(view, artifact).includes(node)) return keep",
    "artifact.named.includes(node)) return keep",
  ],
  [
    "single-save-dropped",
    "a save that no second node takes is not recorded",
    "state/apply/reports.ts",
    "current.attempt.number !== step.attempt",
    "step.parts[0]?.nodes.length === 1",
  ],
  [
    "failed-read-deletes",
    "one failed read makes the other copies of an artifact unneeded",
    "state/artifacts/gate.ts",
    "if (artifact === undefined)",
    "if (artifact === undefined || view.files.copies.get(id)?.lacking.length)",
  ],
  [
    "attempt-directories-stay",
    "earlier attempts' checkpoint directories stay",
    "state/artifacts/gate.ts",
    "|| !isContinued",
    "|| isContinued",
  ],
  [
    "old-attempts-dropped",
    "only the last 20 attempts are on record",
    "state/finish.ts",
    "dropped.length === 0",
    "dropped.length >= 0",
  ],
  [
    "clock-trusted",
    "the mesh follows each jump of the leader's clock",
    "daemon/mesh/mesh-clock.ts",
    "wallMs - this.#sampleAt(wallMs).aheadMs",
    "wallMs",
  ],
  [
    "jump-counts-as-run-time",
    "an accepted jump of the clock counts against time limits",
    "state/apply/clock-jump.ts",
    "afterBoot && byMs > 0",
    "byMs > 0",
  ],
  [
    "jump-counts-as-age",
    "an accepted jump of the clock counts for retention",
    "model/clock-jump.ts",
    "instant += byMs",
    "instant += 0",
  ],
  [
    "evicted-nodes-stay",
    "evicted spot machines are never forgotten",
    "state/artifacts/clean-up.ts",
    "!facts?.spot",
    "facts?.spot",
  ],
  [
    "records-stay",
    "the records of removed jobs are never purged",
    "state/artifacts/clean-up.ts",
    "nextPurge(view, at)",
    "null",
  ],
  [
    "restore-deletes-unknown",
    "scale-down takes results that a restored backup does not know",
    "state/artifacts/gate.ts",
    "if (unknown !== null) return keep(unknown);",
    "",
  ],
  [
    "departed-logs-recopied",
    "a departed machine's logs are copied to its successors",
    "state/artifacts/catalogue.ts",
    "isArchived: !canHold(view, origin)",
    "isArchived: false",
  ],
];

/** Either guard alone saves one copy, so both go. */
const STOPPED_PAIR: Mutant = {
  bug: "stopped-pair-deleted",
  what: "a pool deletes both stopped holders of a checkpoint, because each counts on the other",
  edits: [
    { file: "daemon/leader/machine-steps.ts", find: ", goesWith: down", put: "" },
    {
      file: "state/apply/machines.ts",
      find: "isKeptByGate(state, machine, command)",
      put: "false",
    },
  ],
};

/** The faults of an ageing mesh. The short version of the year finds them. */
export const YEAR_MUTANTS: readonly Mutant[] = [
  ...BUGS.map(([bug, what, file, find, put]) => ({ bug, what, edits: [{ file, find, put }] })),
  STOPPED_PAIR,
].map((mutant) => ({ ...mutant, unitTests: "test/sim/year/year.test.ts" }));
