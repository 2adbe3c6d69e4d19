import type { Row } from "./columns.ts";

/**
 * The rows in which gpumesh cannot keep all its promises. The oracle excuses nothing else.
 * A save is cut if the program has written its first half, and not its second.
 */
export const LIMITS = {
  /** Nothing tells half a save from a whole one. The user is told that the checkpoint is a guess. */
  loadsUndeclaredCutSave: ({ marks }) => marks === "none",

  /** There is no snapshot to go back to. If the job marks its saves, the user is told which files are newer. */
  loadsCutSaveInPlace: ({ storage }) => storage === "shared storage",

  /** A suspended parent does not read the pipe, so a save that prints much is killed. The user is told the loss. */
  blocksSave: ({ start, onStop }) => start === "driver that reads" && onStop !== "onPreempt",

  /** An unmarked save is a guess, although it was promised. If the job resumes from its mark, the user is told. */
  hidesExitCode: ({ start, nodes }) =>
    start.startsWith("trap") ||
    start === "above its engine" ||
    start === "ray task" ||
    (start.startsWith("torchrun") && nodes === "two"),

  /** The script has asked for that, or the save outlasts the half of the grace period for which an unknown engine waits. */
  runsNextCommand: ({ start, ending }) =>
    start === "trap that returns" || (start === "above its engine" && ending === "killed"),
} satisfies Record<string, (row: Row) => boolean>;
