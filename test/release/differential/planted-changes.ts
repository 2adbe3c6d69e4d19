import type { Edit } from "../../sim/mutants/mutant.ts";

/** A change of what an existing command does. It may look harmless, but voters of two releases would disagree. */
interface PlantedChange {
  readonly what: string;
  readonly edit: Edit;
  /** The keys of the records in which it shows. */
  readonly key: RegExp;
}

export const PLANTED_CHANGES: readonly PlantedChange[] = [
  {
    what: "startGang no longer forgets a job's refusals",
    edit: { file: "state/apply/start-gang.ts", find: "    refusals: 0,\n", put: "" },
    key: /^job\//,
  },
  {
    what: "drainNodes replaces an earlier drain",
    edit: {
      file: "state/apply/drain.ts",
      find: "drainOf(node.drain, command)",
      put: "drainOf(null, command)",
    },
    key: /^node\//,
  },
  {
    what: "registerNode takes a reboot for a pause",
    edit: {
      file: "state/apply/nodes.ts",
      find: "if (isSameBoot) resumeParts(",
      put: "if (true) resumeParts(",
    },
    key: /^job\//,
  },
  {
    what: "the switch from the frozen state machine requeues the attempts of its last format",
    edit: { file: "migration/migrate.ts", find: "CONTINUED_FORMAT = 9", put: "CONTINUED_FORMAT = 10" },
    key: /^job\//,
  },
];

export const REWORDED_REASON: Edit = {
  file: "state/apply/nodes.ts",
  find: '"the machine was rebooted"',
  put: '"the node has booted again"',
};
