/** A saver is a process that catches SIGTERM when its job is stopped. This is the one place that classifies their exit codes. */

/**
 * How the savers of a command, node or gang have ended, from the best to the worst.
 *
 * - `none`: no process caught SIGTERM
 * - `exited`: each has exited with 0
 * - `unknown`: a code could not be read
 * - `terminated`: one has given 143, which is no failure after a mark
 * - `failed`: one has given another code
 * - `killed`: one has got SIGKILL
 */
export const SAVERS_ENDS = ["none", "exited", "unknown", "terminated", "failed", "killed"] as const;
export type SaversEnd = (typeof SAVERS_ENDS)[number];

/** What a shim has seen of one saver: its exit code as a shell gives it, or why there is none. */
export type SaverExit = number | "unknown" | "killed";

export const SIGKILL_EXIT_CODE = 137;
export const SIGTERM_EXIT_CODE = 143;

interface Exit {
  readonly code: number;
  readonly endedBy: string;
  /** Absent if it got no SIGTERM. */
  readonly savers?: readonly SaverExit[];
}

/** A command that has ended by itself counts as its own saver. The code of a stopped one may be that of any shell or launcher. */
export function classifySavers(commands: readonly Exit[]): SaversEnd {
  const listExits = ({ code, endedBy, savers }: Exit): readonly SaverExit[] => {
    if (endedBy === "itself") return [code];
    if (endedBy !== "stopped") return ["killed"];
    return savers ?? [code === SIGKILL_EXIT_CODE ? "killed" : "unknown"];
  };
  return findWorstEnd(commands.flatMap(listExits).map(classifyExit));
}

export function findWorstEnd(ends: readonly SaversEnd[]): SaversEnd {
  return SAVERS_ENDS.findLast((end) => ends.includes(end)) ?? "none";
}

/** Whether the savers have ended by themselves, and no code speaks against their save. */
export function mayHaveSaved(end: SaversEnd): boolean {
  return end === "exited" || end === "unknown" || end === "terminated";
}

function classifyExit(exit: SaverExit): SaversEnd {
  if (typeof exit === "string") return exit;
  if (exit === 0) return "exited";
  return exit === SIGKILL_EXIT_CODE ? "killed" : exit === SIGTERM_EXIT_CODE ? "terminated" : "failed";
}
