import { ROWS, type Row } from "./columns.ts";
import { STARTS, type Start } from "./starts.ts";

const SEED = 1;

/** The rows of the long stage, which have each pair of values. */
export function makeTable(group?: Start["group"]): readonly Row[] {
  return ROWS.makeTable(SEED).filter(({ start }) => group === undefined || STARTS[start].group === group);
}

export const USUAL: Row = {
  start: "plain",
  nodes: "one",
  storage: "copy",
  marks: "named",
  onStop: "saves as promised",
  moment: "between saves",
  cause: "priority",
  daemons: "run",
  ending: "well",
};
const DIES = { onStop: "dies", ending: "no save" } as const;
const UNMARKED = { marks: "file at periodic saves" } as const;
const RESTARTS = { cause: "drain", daemons: "restart" } as const;

const SAMPLED: readonly Partial<Row>[] = [
  { start: "tee", ending: "killed" },
  { start: "long script name", marks: "none" },
  { ...DIES, moment: "first save after a restart" },
  { start: "script", moment: "inside a save" },
  { start: "driver", ...UNMARKED, ending: "error" },
  { start: "trap that exits", ...UNMARKED, ending: "error" },
  { start: "trap that exits", ...UNMARKED },
  { ...DIES, marks: "file", moment: "later phase" },
  { start: "timeout", ...DIES, marks: "none", moment: "inside a save" },
  { start: "source", ...DIES, storage: "shared storage", moment: "inside a save" },
  { start: "mpi with long script name", nodes: "two", ...UNMARKED },
  { start: "above its engine" },
  { start: "background", onStop: "onPreempt", ...UNMARKED },

  { ...DIES, moment: "just after a save", cause: "crash" },
  { start: "srun", nodes: "two", storage: "shared folder", ...UNMARKED, cause: "requeue" },
  { start: "sbatch", marks: "file", cause: "time limit", ending: "error" },
  { start: "script", ...UNMARKED, onStop: "saves", cause: "cancel and resume" },
  { start: "beside its server", ...DIES, cause: "requeue" },
  { start: "pixi", ...UNMARKED, cause: "requeue" },
  { start: "trap that returns", marks: "file", cause: "requeue" },

  { start: "script", ...UNMARKED, ...RESTARTS },
  { start: "mpi", marks: "file", ...RESTARTS, ending: "error" },
  { start: "tee", nodes: "two", storage: "shared storage", ...RESTARTS },
];

/** The rows of CI. Most of them have failed in a release. */
export const SAMPLE: readonly Row[] = SAMPLED.map((changes) => ({ ...USUAL, ...changes }));
