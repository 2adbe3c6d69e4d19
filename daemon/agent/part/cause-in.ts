import { isClosingLine, readFailedStep } from "../../../runtime/failure-reason.ts";

/**
 * The last line of a Python traceback, which PyTorch begins with the rank, or what C++ prints for an uncaught
 * exception.
 */
const EXCEPTION =
  /^(?:\[rank\d+\]: ?)?(?:what\(\): |(?:[A-Za-z_]\w*\.)*[A-Z]\w*(?:Error|Exception|Exit|Interrupt)(?:: |$))/;
const RANK_PREFIX = /^\[rank\d+\]: ?/;
/** PyTorch's words around the kind of an NCCL error: the path of its own source, a hint, and NCCL's version. */
const NCCL_ERROR = /NCCL error(?: in: \S+,|:) ([\w ]*\w).*/;
/** What launchers raise after one of their processes has failed. That process has said more before. */
const CONSEQUENCE = /ChildFailedError|CalledProcessError/;
/** How gloo, NCCL, Horovod and Python say that another rank is gone. */
const LOST_PEER =
  /connection (?:closed|reset) by (?:remote )?peer|broken pipe|remote process exited|Horovod has been shut down/i;
/** Open MPI's last message about a job, or about a rank that has called `MPI_Abort`: the rank and its code. */
const FIRST_RANK = [/(?:Process name: \[\[\d+,\d+\],|MPI_ABORT was invoked on rank )(\d+)/, /code:?\s+(\d+)/];
/** torchrun's last message about the rank that failed first. A code below 0 is the number of a signal. */
const FIRST_OF_TORCHRUN = [/Root Cause/, /\srank\s+: (\d+)/, /\sexitcode\s+: (-?\d+)/];
/** How Python says that a script does not exist, and how scripts say that their arguments are wrong. */
const USAGE_ERROR = /can't open file .*: \[Errno|^[\w.-]+: error: \S/;

/** Open MPI's message about a job that it cannot start, between two lines of dashes. */
const OPEN_MPI = /^-{74}\n+(\S[^]*?)\n-{74}$/gm;

/** Open MPI prints this for every job with a failed rank. It says neither which rank failed nor why. */
const NO_CAUSE = /^-{74}\n(?:Primary job|An internal error)[^]*?\n-{74}$/gm;

const OWN_WARNING = /^gpumesh: warning: .*/gm;

/** Why a command has failed, in one line, by its standard error and the signal; null if they do not say. */
export function causeIn(text: string, signal: NodeJS.Signals | null = null): string | null {
  const stderr = text.replaceAll(NO_CAUSE, "").replaceAll(OWN_WARNING, "");
  const lines = stderr.split(/\r?\n|\r/).map((line) => line.trim());
  const exceptions = lines.flatMap((line, index) =>
    EXCEPTION.test(line) && !CONSEQUENCE.test(line) ? withNcclReason(lines.slice(index, index + 4)) : [],
  );
  const first = matchInOrder(stderr, FIRST_RANK);
  // A rank that has lost another one may exit before it. So the rank that exited first is not always to blame.
  const rank = first === null || exceptions.some(saysPeerIsLost) ? "" : `rank ${first[0]}: `;
  const exception = exceptions.findLast((line) => !saysPeerIsLost(line)) ?? exceptions.at(-1);
  if (exception !== undefined) return rank + exception;
  const usageError = lines.find((line) => USAGE_ERROR.test(line));
  if (first !== null)
    return usageError === undefined ? `rank ${first[0]} exited with code ${first[1]}` : rank + usageError;
  const [failed, code = ""] = matchInOrder(stderr, FIRST_OF_TORCHRUN) ?? [];
  if (failed !== undefined) {
    const end = code.startsWith("-") ? `was ended by signal ${code.slice(1)}` : `exited with code ${code}`;
    return usageError ?? `rank ${failed} ${end}`;
  }
  const paragraphs = [...stderr.matchAll(OPEN_MPI)]
    .at(-1)?.[1]
    ?.trimEnd()
    .split(/\n\s*\n/);
  if (paragraphs !== undefined) {
    const rshError = lines.find((line) => line.startsWith("gpumesh-rsh: "));
    const [message = "", next = ""] = paragraphs;
    const [detail = ""] = next.trim().split("\n");
    return rshError ?? (message.endsWith(":") ? `${message} ${detail}` : message).replaceAll(/\s+/g, " ");
  }
  // pip, git and apt end with hints.
  const lastLine =
    lines.findLast((line) => line.startsWith("ERROR: ")) ??
    lines.findLast((line) => /\p{Letter}/u.test(line) && !isClosingLine(line)) ??
    lines.findLast((line) => isClosingLine(line) && readFailedStep(line) === undefined);
  const ended = signal === null ? undefined : `ended by ${signal}`;
  const cause = [ended, lastLine].filter((part) => part !== undefined).join(": ");
  // The last line may be that of an earlier step.
  const step = lines.map(readFailedStep).findLast(Boolean);
  return [cause, step].filter(Boolean).join("; ") || null;
}

/** The exception that a text ends with, if any. */
export function exceptionAtEnd(text: string): string | null {
  const last = text.trimEnd().split("\n").at(-1)?.trim() ?? "";
  return EXCEPTION.test(last) ? last : null;
}

/** Whether a rank has failed only because another one was gone. Then the other one is to blame. */
export function saysPeerIsLost(cause: string): boolean {
  return LOST_PEER.test(cause);
}

/**
 * The exception in the first line, with NCCL's own reason if that follows. PyTorch puts it in the fourth line, which may
 * be empty (`getNcclErrorDetailStr` in torch/csrc/distributed/c10d/NCCLUtils.cpp).
 */
function withNcclReason([exception = "", ...below]: readonly string[]): string {
  const [, heading, reason] = below.map((line) => line.replace(RANK_PREFIX, ""));
  if (heading !== "Last error:" || !reason) return exception;
  return `${exception.replace(NCCL_ERROR, "NCCL error: $1")}: ${reason}`;
}

/**
 * Returns the captures of the patterns, each searched after the previous match; null if one is missing. One combined
 * expression would try all combinations, which takes hours for some texts.
 */
function matchInOrder(text: string, patterns: readonly RegExp[]): readonly string[] | null {
  const captured: string[] = [];
  let rest = text;
  for (const pattern of patterns) {
    const match = pattern.exec(rest);
    if (match === null) return null;
    captured.push(...match.slice(1));
    rest = rest.slice(match.index + match[0].length);
  }
  return captured;
}
