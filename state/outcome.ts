import type { NodeId } from "../model/ids.ts";
import type {
  Attempt,
  ReportedExit,
  ExitCodeRule,
  JobRecord,
  Outcome,
  Part,
  PastAttempt,
} from "../model/job/job.ts";
import { OVERDUE_EXIT_CODE } from "../model/job/time-limits.ts";
import { INFRASTRUCTURE_EXIT_CODE, interrupted } from "./interruption.ts";
import { isPassedOver } from "../model/job/declared-saves.ts";
import { isDroppedAtRestart } from "../model/job/resumption.ts";
import { findNewerWeights, hasAdvanced, isProgress } from "./checkpoints.ts";
import { inComponent } from "../model/job/components.ts";

/** After this many refused preparations in a row the job fails, because no node seems able to prepare it. */
export const REFUSALS_MAX = 3;

/** After this many launches in a row that fail before any rank starts, the last one counts as the job's own failure. */
export const LAUNCHES_MAX = 3;

/** A job is not requeued for ever: it fails at this many time limits in a row after which it has nothing new to resume from. */
export const STALLS_MAX = 5;

/** Whether the commands of a part succeeded. If not, `outcome` says what follows the attempt. */
export type Verdict = { readonly kind: "good" } | { readonly kind: "bad"; readonly outcome: Outcome };

/**
 * Classifies commands that ended without an order of the leader. The job's own failure comes first, because a rank that
 * fails often ends other ranks too. The job is never charged for an end from outside.
 */
export function classifyExits(
  job: JobRecord,
  at: number,
  node: NodeId,
  exits: readonly ReportedExit[],
): Verdict {
  const failure = ownFailure(job, node, exits);
  if (failure !== null) return { kind: "bad", outcome: failure };
  const cut = exits.find((exit) => exit.endedBy !== "itself");
  if (cut === undefined) return { kind: "good" };
  return { kind: "bad", outcome: interrupted(job, at, endedFromOutside(node, cut)) };
}

/** What follows the attempt if one of its commands failed by itself; null if none did. */
export function ownFailure(
  job: JobRecord,
  node: NodeId,
  exits: readonly ReportedExit[],
): Extract<Outcome, { readonly reason: string }> | null {
  const failed = exits.find((exit) => exit.endedBy === "itself" && exit.code !== 0);
  if (failed === undefined) return null;
  const detail = failed.reason === null ? "" : `: ${failed.reason}`;
  const reason = inComponent(
    job,
    `${failed.command} on node ${node} exited with code ${failed.code}${detail}`,
  );
  return afterFailure(job, node, failed.code, reason);
}

/** The outcome of an attempt that has failed by itself, on this node. */
export function afterFailure(
  job: JobRecord,
  node: NodeId,
  exitCode: number,
  reason: string,
): Extract<Outcome, { readonly reason: string }> {
  if (job.failures >= job.spec.maxRetries) return { kind: "fail", exitCode, reason };
  return isTriedAgain(job.spec.retryOn, exitCode)
    ? { kind: "retry", cause: { kind: "failure" }, reason, node }
    : { kind: "fail", exitCode, reason: `${reason}; the job is not tried again after this code` };
}

function isTriedAgain(rule: ExitCodeRule, code: number): boolean {
  switch (rule.kind) {
    case "any":
      return true;
    case "only":
      return rule.codes.includes(code);
    case "except":
      return !rule.codes.includes(code);
  }
}

/** The part whose own failure led to this outcome; undefined if the outcome has another cause. */
export function partToBlame(job: JobRecord, { parts }: Attempt, outcome: Outcome): Part | undefined {
  return parts.find(({ node, progress }) => {
    const failure = "exits" in progress ? ownFailure(job, node, progress.exits) : null;
    return failure !== null && "reason" in outcome && failure.reason === outcome.reason;
  });
}

/** As `partToBlame`, in any component of the job. A fault of a node may excuse that part's failure. */
export function findCulprit(job: JobRecord, attempt: Attempt, outcome: Outcome): Part | undefined {
  const { culprit } = attempt;
  const isOfOther = "reason" in outcome && culprit?.reason === outcome.reason;
  return isOfOther ? culprit.part : partToBlame(job, attempt, outcome);
}

/**
 * Excuses the failure of one part if a command of another part was fenced or lost its shim. Ranks crash when a peer is
 * killed, and their report often arrives first.
 */
export function unlessPeerKilled(job: JobRecord, at: number, attempt: Attempt, outcome: Outcome): Outcome {
  const blamed = findCulprit(job, attempt, outcome);
  if (blamed === undefined) return outcome;
  for (const { node, progress } of attempt.parts) {
    if (node === blamed.node || !("exits" in progress)) continue;
    const killed = progress.exits.find(({ endedBy }) => endedBy === "deadline" || endedBy === "shim-lost");
    if (killed !== undefined) return interrupted(job, at, endedFromOutside(node, killed));
  }
  return outcome;
}

/**
 * What follows an attempt if mpirun failed before any rank started, once all of the attempt is gone. The job's
 * program has not failed then, and no work is lost. So the attempt is repeated, as after a refused preparation. If
 * that does not help, the job itself fails.
 *
 * Null if it was not mpirun that failed.
 */
export function vainLaunch(job: JobRecord, at: number, attempt: Attempt, outcome: Outcome): Outcome | null {
  if (partToBlame(job, attempt, outcome) === undefined || !("reason" in outcome)) return null;
  const isLast = job.history.slice(1 - LAUNCHES_MAX).filter(wasVain).length === LAUNCHES_MAX - 1;
  const next = isLast ? outcome : interrupted(job, at, `no rank had begun when ${outcome.reason}`);
  if (next.kind !== "retry") return next;
  const { node: _, ...blameless } = next;
  const node = nodeOfFailedAgent(attempt);
  return node === null ? blameless : { ...blameless, node };
}

function wasVain({ launchFailed }: PastAttempt): boolean {
  return launchFailed === true;
}

/**
 * The node where an agent of mpirun failed, if that happened on one node only. All processes outside the head are
 * such agents.
 *
 * mpirun ends with the exit code of the agent that failed. If mpirun died itself, it has another code, and its agents
 * fail because they have lost it.
 */
function nodeOfFailedAgent({ parts: [head, ...others] }: Attempt): NodeId | null {
  const [end] = failuresOn(head);
  const failed = others.filter((part) =>
    failuresOn(part).some(({ code }) => end === undefined || code === end.code),
  );
  return failed.length === 1 ? (failed[0]?.node ?? null) : null;
}

function failuresOn(part: Part | undefined): readonly ReportedExit[] {
  const exits = part !== undefined && "exits" in part.progress ? part.progress.exits : [];
  return exits.filter(({ code, endedBy }) => code !== 0 && endedBy !== "stopped");
}

/**
 * What follows an attempt that reaches its time limit, asks to be requeued, and leaves nothing new to resume from; null for any other.
 * One that has written nothing would repeat itself for ever. Of any other, only a guess says so: that its files are logs, or half a save.
 */
export function stalledAtTimeLimit(
  job: JobRecord,
  { number, from }: Attempt,
  outcome: Outcome,
): Outcome | null {
  if (!isAtTimeLimit(outcome) || hasAdvanced(job)) return null;
  const { steps = [], history } = job;
  const own = steps.filter(({ attempt }) => attempt === number);
  const kept = own.findLast((step) => !isPassedOver(step));
  const isDropped = kept !== undefined && isDroppedAtRestart(kept);
  // Appended results look like a log.
  if (!isDropped && (kept?.resultBytes ?? 0) > (from?.resultBytes ?? 0)) return null;
  const savedIn = steps.findLast(isProgress)?.attempt ?? 0;
  const causes = history.flatMap((past) =>
    past.number > savedIn && isAtTimeLimit(past.outcome) ? past.outcome.cause : [],
  );
  const stalls = causes.length - causes.findLastIndex((cause) => !("isStalled" in cause));
  const isUnmarked = findNewerWeights(steps)?.attempt === number;
  const cure = isDropped
    ? `it has written no file in ${job.spec.checkpoint?.path}, so each attempt begins on a fresh copy. Raise the limit or, if the program continues from its other files, use --checkpoint .`
    : (job.checkpointProblem ??
      (isUnmarked ? "mark its last save, or raise the limit" : "save more often, or raise the limit"));
  const fact = `${outcome.reason} with no new checkpoint`;
  if (own.length > 0 && stalls < STALLS_MAX)
    return {
      ...outcome,
      cause: { kind: "timeLimit", isStalled: true },
      reason: `${fact}; the job fails if that happens ${STALLS_MAX} times in a row: ${cure}`,
    };
  const reason = `${fact}${stalls > 1 ? ` ${stalls} times in a row` : ""}, so the job is not requeued: ${cure}`;
  return { kind: "fail", exitCode: OVERDUE_EXIT_CODE, reason };
}

function isAtTimeLimit(outcome: Outcome): outcome is Extract<Outcome, { readonly kind: "retry" }> {
  return outcome.kind === "retry" && outcome.cause.kind === "timeLimit";
}

/** What follows the attempt if a node could not prepare its part. */
export function refusedPreparation(
  job: JobRecord,
  at: number,
  node: NodeId,
  reason: string,
  isFinal = false,
): Outcome {
  const text = `${node}: ${reason}`;
  if (isFinal || job.refusals + 1 >= REFUSALS_MAX)
    return { kind: "fail", exitCode: INFRASTRUCTURE_EXIT_CODE, reason: text };
  const outcome = interrupted(job, at, text);
  return outcome.kind === "retry" ? { ...outcome, node } : outcome;
}

function endedFromOutside(node: NodeId, exit: ReportedExit): string {
  const subject = `${exit.command} on node ${node}`;
  const detail = exit.reason === null ? "" : `: ${exit.reason}`;
  switch (exit.endedBy) {
    case "deadline":
      return `${subject} was ended because its node's lease ran out${detail}`;
    case "shim-lost":
      return `${subject} was ended by the loss of its shim${detail}`;
    case "stopped":
    case "itself":
      return `${subject} was stopped though nobody had ordered it${detail}`;
  }
}
