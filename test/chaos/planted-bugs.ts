import type { Mutant } from "../sim/mutants/mutant.ts";
import type { Rule } from "./checker.ts";

export interface PlantedBug extends Mutant {
  /** The rule of the checker that must catch it. */
  readonly rule: Rule;
}

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    bug: "late-shim",
    what: "a shim freezes its rank ten minutes after the deadline",
    rule: "attempts",
    edits: [
      {
        file: "daemon/executor/shim/shim.sh",
        find: "*) deadline=$read_value ;;",
        put: "*) deadline=$((read_value + 60000)) ;;",
      },
    ],
  },
  {
    bug: "blamed-job",
    what: "a job fails when it loses a node",
    rule: "outcomes",
    edits: [
      {
        file: "state/interruption.ts",
        find: 'attempt.onNodeLost === "fail"',
        put: 'attempt.onNodeLost !== "wait"',
      },
    ],
  },
];
