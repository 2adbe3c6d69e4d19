import type { JobSpec } from "../../../model/job/job.ts";
import { SBATCH_SIGNAL_START } from "../../../model/job/saves-on-notice.ts";

/** Programs that lose work, or give a wrong result, if a guess stops them. */
export const RISKY_KINDS = [
  "appends to its output",
  "saves in two files",
  "overwrites a shared model",
  "never loads",
  "writes a status file",
] as const;

/** One that `discards` reads its checkpoint and still begins anew, which no node can see. */
export const PROGRAM_KINDS = ["resumes", "discards", ...RISKY_KINDS] as const;

export interface Program {
  readonly kind: (typeof PROGRAM_KINDS)[number];
  /** `savesOnNotice` is a wrong promise if the job's ranks do not handle SIGTERM. */
  readonly declares: "nothing" | "marks" | "savesOnNotice";
}

/** The true content of a checkpoint directory. */
export interface Files {
  /** The work that a program can skip with them. */
  readonly workMs: number;
  /** The attempt that has left them in a state from which a restart gives a wrong result. */
  readonly spoiledBy?: number;
}

/** On a simulated disk, because agents create it. */
const SHARED_MODEL = "/simulated/n1/shared/model";

export const STEP_MS = 500;
const SAVE_EVERY_MS = 2_000;
/** For a program that writes a status file in between. */
const RARE_SAVE_EVERY_MS = 6_000;

export function saveEveryMs({ kind }: Program): number {
  return kind === "writes a status file" ? RARE_SAVE_EVERY_MS : SAVE_EVERY_MS;
}

/** The program's write after this much work, a multiple of `STEP_MS`. */
export function writeAt(program: Program, workMs: number): "save" | "fragment" | "status" | null {
  const { kind } = program;
  if (kind === "appends to its output") return "fragment";
  if (workMs % saveEveryMs(program) === 0) return "save";
  if (workMs % SAVE_EVERY_MS !== SAVE_EVERY_MS / 2) return null;
  if (kind === "saves in two files" || kind === "overwrites a shared model") return "fragment";
  return kind === "writes a status file" ? "status" : null;
}

/** Whether the next attempt finds the files as the last one left them, and not a snapshot. */
export function writesInPlace({ kind }: Program): boolean {
  return kind === "appends to its output" || kind === "overwrites a shared model";
}

/** The job file's part. The program that appends is a script with `sbatch --signal`. */
export function specFor(program: Program): Partial<JobSpec> {
  if (program.kind === "appends to its output")
    return { savesOnNotice: true, onPreempt: `${SBATCH_SIGNAL_START}USR1` };
  const path = writesInPlace(program) ? SHARED_MODEL : "out";
  return {
    checkpoint: { path, savedBy: "firstNode", automatic: true },
    ...(program.declares === "savesOnNotice" && { savesOnNotice: true }),
  };
}
