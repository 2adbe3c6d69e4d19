import { Pairwise } from "../pairs/pairwise.ts";
import { STARTS } from "./starts.ts";

/** A row has one value of each column. Where a value is a list, it has the job's options. */
export const COLUMNS = {
  start: STARTS,
  nodes: { one: [], two: ["--set=nodeCount=2"] },
  storage: {
    copy: ["--upload"],
    "shared folder": ["--upload", "--shared"],
    "shared storage": ["--no-upload"],
  },
  marks: {
    none: [],
    named: ["--checkpoint-mark=optimizer.pt"],
    file: [],
    // Only the verdict on the stop can declare the last save.
    "file at periodic saves": [],
  },
  /** What the program does when it is stopped. With `onPreempt` it saves on request, and dies of SIGTERM. */
  onStop: {
    dies: [],
    saves: [],
    "saves as promised": ["--saves-on-notice"],
    onPreempt: ["--saves-on-notice"],
  },
  moment: {
    "between saves": [],
    "inside a save": [],
    "first save after a restart": [],
    "just after a save": [],
    // The program has written answers beside its last save.
    "later phase": [],
  },
  cause: {
    priority: [],
    drain: [],
    requeue: [],
    "time limit": ["--set=time=1h", "--on-time-limit=requeue"],
    crash: ["--set=maxRetries=2"],
    "cancel and resume": [],
  },
  daemons: { run: [], restart: [] },
  /** How the save during the stop ends. For a crash, how the program ends. */
  ending: { "no save": [], well: [], error: [], killed: [] },
} as const;

export type Row = { readonly [Column in keyof typeof COLUMNS]: keyof (typeof COLUMNS)[Column] };

export const IMPOSSIBLE: readonly Partial<Row>[] = [
  { nodes: "one", storage: "shared folder" },
  ...(["well", "error", "killed"] as const).map((ending) => ({ onStop: "dies" as const, ending })),
  ...(["saves", "saves as promised", "onPreempt"] as const).map((onStop) => ({
    onStop,
    ending: "no save" as const,
  })),
  ...(["requeue", "time limit", "crash", "cancel and resume"] as const).map((cause) => ({
    onStop: "onPreempt" as const,
    cause,
  })),
  { cause: "crash", ending: "well" },
  // A pipeline hides a failure from its own shell, which goes on before any stop has begun.
  { start: "tee", cause: "crash" },
  { start: "tee", onStop: "onPreempt", ending: "error" },
];

export const ROWS = new Pairwise<Row>(COLUMNS, IMPOSSIBLE);
