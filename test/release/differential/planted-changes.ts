import type { Edit } from "../../sim/mutants/mutant.ts";

/** A change of what an existing command does. It may look harmless, but voters of two releases would disagree. */
interface PlantedChange {
  readonly what: string;
  readonly edit: Edit;
  /** The histories that must find it. */
  readonly foundIn: "recorded" | "random";
  /** The keys of the records in which it shows. */
  readonly key: RegExp;
}

export const PLANTED_CHANGES: readonly PlantedChange[] = [
  {
    what: "a drain loses its scope",
    edit: { file: "state/apply/drain.ts", find: ", ...(scope && { scope }) }", put: " }" },
    foundIn: "random",
    key: /^node\//,
  },
  {
    what: "the switch from the frozen state machine requeues the attempts of its last format",
    edit: { file: "migration/migrate.ts", find: "CONTINUED_FORMAT = 9", put: "CONTINUED_FORMAT = 10" },
    foundIn: "random",
    key: /^job\//,
  },
  {
    what: "setPool drops the pool's rules",
    edit: { file: "state/apply/pool.ts", find: "...(rules && { rules }),", put: "" },
    foundIn: "recorded",
    key: /^mesh$/,
  },
  {
    what: "reportPart ignores that a part has saved",
    edit: {
      file: "state/apply/reports.ts",
      find: "return takeSaved(context, report);",
      put: "return APPLIED;",
    },
    foundIn: "recorded",
    key: /^job\//,
  },
];

export const REWORDED_REASON: Edit = {
  file: "state/apply/nodes.ts",
  find: '"the machine was rebooted"',
  put: '"the node has booted again"',
};
