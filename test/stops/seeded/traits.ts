import { Random } from "../../sim/random.ts";

/** The kinds of work between saves. script.ts has the operations. */
export const WORK = [
  "answers",
  "queue",
  "history",
  "log",
  "rows",
  "open metrics",
  "database",
  "best",
  "samples",
  "beside",
] as const;

export type Work = (typeof WORK)[number];

/** How one run of the program ends. */
export interface Interruption {
  /** `restart` kills the daemons and starts them again shortly before the moment. A stop or a crash follows. */
  readonly event: "none" | "restart" | "lost node";
  /** It has no meaning with a lost node, unless the job was not on that node. */
  readonly cause: "stop" | "error" | "SIGKILL";
  readonly moment: "preparation" | "inside a save" | "just after a save" | "between saves" | "later phase";
  /** The saves that the run completes before. */
  readonly saves: number;
  /** For so long the program writes only logs before it is interrupted. Null if it goes on with its work. */
  readonly idleMs: number | null;
  /** The outcome of the save that runs or begins when the program catches SIGTERM. */
  readonly lastSave: "completes" | "fails" | "hangs";
}

/** A program, its job, and what happens to them. */
export interface Traits {
  readonly seed: number;
  readonly nodes: "one" | "two with a shared folder" | "two with separate folders";
  readonly layout: "in place" | "numbered files" | "numbered folders";
  readonly renames: "nothing" | "each file" | "the folder";
  readonly lastFile: "optimizer" | "state";
  readonly weightBytes: number;
  /** Between the model and the optimizer. */
  readonly pauseInSaveMs: number;
  /** Between the last work and a save. */
  readonly pauseBeforeSaveMs: number;
  /** Each save is followed by a second at once, as when an epoch ends just after a periodic save. */
  readonly savesTwice: boolean;
  readonly keeps: number;
  readonly deletes: "never" | "before the mark" | "after the mark";
  readonly marks: "never" | "file" | "file on each node" | "named";
  /** `promised` is a job with `savesOnNotice`. Only with `marked` does the program touch its mark file after that save. */
  readonly onSigterm: "dies" | "marked" | "promised" | "unmarked";
  readonly server: "none" | "sibling" | "child" | "child with a handler";
  /** Before all else, the program unpacks `data` beside its checkpoint directory, unless that folder exists. */
  readonly prepares: boolean;
  readonly work: readonly Work[];
  readonly interruptions: readonly Interruption[];
}

export function chooseTraits(seed: number): Traits {
  const program = chooseProgram(seed);
  const random = new Random(`stops/${seed}/preparation`);
  const prepares = random.chance(0.4);
  const isCut = prepares && random.chance(0.5);
  const interruptions = program.interruptions.map((one, run) =>
    isCut && run === 0 ? ({ ...one, moment: "preparation", saves: 0 } as const) : one,
  );
  return { ...program, prepares, interruptions };
}

function chooseProgram(seed: number): Omit<Traits, "prepares"> {
  const random = new Random(`stops/${seed}`);
  const nodes = random.chance(0.7)
    ? "one"
    : random.pick(["two with a shared folder", "two with separate folders"] as const);
  const layout = random.pick(["in place", "numbered files", "numbered folders"] as const);
  // The manual asks for a shared folder if a save's folder is renamed.
  const mayRenameFolder = layout === "numbered folders" && nodes !== "two with separate folders";
  const marks = random.pick(["never", "file", "file", "file on each node", "named", "named"] as const);
  const onSigterm = random.pick([
    "dies",
    "dies",
    "dies",
    "marked",
    "promised",
    "promised",
    "unmarked",
  ] as const);
  // A sibling with a handler gets SIGTERM together with any other saver, under each scheduler.
  const servers = [
    "child",
    "child with a handler",
    ...(onSigterm === "dies" ? (["sibling"] as const) : []),
  ] as const;
  const count = random.chance(0.3) ? 2 : 1;
  const event = random.pick(["none", "none", "none", "restart", "lost node", "lost node"] as const);
  const eventRun = random.below(count);
  return {
    seed,
    nodes,
    layout,
    renames: random.pick([
      "nothing",
      "nothing",
      mayRenameFolder ? "the folder" : "each file",
      "each file",
    ] as const),
    lastFile: random.pick(["optimizer", "state"] as const),
    weightBytes: random.pick([65_536, 1_114_112]),
    pauseInSaveMs: random.pick([0, 0, 300, 1_500, 4_500]),
    pauseBeforeSaveMs: random.pick([0, 4_000]),
    savesTwice: random.chance(0.15),
    keeps: random.pick([1, 2]),
    deletes: random.pick(["never", "before the mark", "after the mark"] as const),
    marks,
    onSigterm,
    server: random.chance(0.25) ? random.pick(servers) : "none",
    work: WORK.filter(() => random.chance(0.27)),
    interruptions: Array.from({ length: count }, (_, run) =>
      chooseInterruption(random, run, run === eventRun ? event : "none"),
    ),
  };
}

function chooseInterruption(random: Random, run: number, event: Interruption["event"]): Interruption {
  const moment = random.pick([
    "inside a save",
    "inside a save",
    "just after a save",
    "between saves",
    "between saves",
    "later phase",
  ] as const);
  const mayBeFirst = moment !== "just after a save" && (run > 0 || random.chance(0.15));
  return {
    event,
    cause:
      event === "lost node" ? "stop" : random.pick(["stop", "stop", "stop", "error", "SIGKILL"] as const),
    moment,
    saves: random.pick(mayBeFirst ? [0, 0, 1] : [1, 1, 2, 3]),
    idleMs: random.pick([null, 0, 5_000]),
    lastSave: random.pick(["completes", "completes", "completes", "fails", "hangs"] as const),
  };
}
