import { errorMessage, hasErrorCode } from "../../../runtime/errors.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import { IO_ERROR_EXIT_CODE } from "../../../model/job/part-report.ts";
import { OutageError } from "../../executor/containers/outage.ts";
import { ExecutorError, type CommandExit } from "../../executor/executor.ts";
import { Mask } from "../../../runtime/mask.ts";
import { causeIn } from "./cause-in.ts";
import type { PartSecrets } from "./part-secrets.ts";
import { openOutput, type CommandLog } from "../../artifacts/logs/output-file.ts";

/** The code with which `docker run` says that it could not start a command. */
const EXIT_NOT_STARTED = 125;

const TAIL_BYTES_MAX = 16_384;
const REASON_LENGTH_MAX = 300;
export type Stderr = Pick<CommandLog, "stderrPath" | "owner">;

/** How shells, and programs that run others, say that a program cannot run. */
const COMPLAINT = /not found|no such file|can't cd|permission denied|cannot execute|exec format/i;

/**
 * The exit as it is reported. Code 126 or 127 says that a program could not run, but not which one or why. So the
 * reason quotes what standard error says about it. For a task that failed it gives the cause. Other commands have
 * callers, which have read their standard error.
 */
export async function reportedExit(
  command: string,
  exit: CommandExit,
  log: Stderr,
  isTask: boolean,
  secrets: Pick<PartSecrets, "awaitMask">,
): Promise<ReportedExit> {
  const { code, endedBy } = exit;
  const couldNotRun = code === 126 || code === 127;
  if (exit.reason !== null || endedBy !== "itself" || code === 0 || !(isTask || couldNotRun))
    return { command, code, endedBy, reason: exit.reason };
  const mask = await secrets.awaitMask();
  const tail = mask === null ? "" : await readTail(log, mask).catch(() => "");
  const cause = couldNotRun ? complaintIn(tail) : causeIn(tail, exit.signal);
  return { command, code, endedBy, reason: cause?.slice(0, REASON_LENGTH_MAX) ?? null };
}

/** The exit of a task whose start has thrown. A fault of the node counts as a lost shim, so the job is requeued. */
export function notStarted(command: string, error: unknown): ReportedExit {
  const cause = error instanceof ExecutorError ? error.code : null;
  const isNodesFault =
    error instanceof OutageError || cause === "shim-failed" || hasErrorCode(error, "ENOSPC");
  const endedBy = cause === "no-deadline-ahead" ? "deadline" : isNodesFault ? "shim-lost" : "itself";
  return { command, code: EXIT_NOT_STARTED, endedBy, reason: errorMessage(error) };
}

/** Makes the job fail, because what it has written is not where it belongs. */
export function notSaved(reason: string): ReportedExit {
  return {
    command: "saving",
    code: IO_ERROR_EXIT_CODE,
    endedBy: "itself",
    reason: reason.slice(0, REASON_LENGTH_MAX),
  };
}

function complaintIn(text: string): string | null {
  return (
    text
      .split("\n")
      .findLast((line) => COMPLAINT.test(line))
      ?.trim() ?? null
  );
}

/** The end of what a command has written to standard error. */
export async function readTail({ stderrPath, owner }: Stderr, mask = new Mask([])): Promise<string> {
  const file = await openOutput(stderrPath, owner);
  if (file === null) return "";
  try {
    const { size } = await file.facts();
    const bytes = TAIL_BYTES_MAX + mask.reachBytes;
    return mask
      .ending(await file.read(Math.max(0, size - bytes), bytes))
      .subarray(-TAIL_BYTES_MAX)
      .toString("utf8");
  } finally {
    await file.close();
  }
}
