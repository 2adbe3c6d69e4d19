import { idleTimesOf } from "../model/job/idle-times.ts";
import {
  concludePreemption,
  destinationOf,
  findReturn,
  hasSavedOnNotice,
  withdrawUnprovenSave,
  withLoss,
} from "./last-preemption.ts";
import { defined } from "../model/defined.ts";
import { secondsOf } from "../model/queueing/account.ts";
import { choiceOf, specBy } from "../model/job/alternatives.ts";
import type { Used } from "../model/job/day-sums.ts";
import type {
  Attempt,
  JobRecord,
  JobState,
  Outcome,
  Part,
  PartProgress,
  PastAttempt,
  ReservedPart,
} from "../model/job/job.ts";
import { beginIdleTime } from "./cloud/idle-cost.ts";
import { charge, spentInAttempt } from "./fair-share.ts";
import { formatOf } from "./format.ts";
import { withTableWarning } from "./job-warnings.ts";
import { goodputUntil } from "./goodput.ts";
import { endOfBackoff, outageOf } from "./interruption.ts";
import { partToBlame, stalledAtTimeLimit, vainLaunch } from "./outcome.ts";
import { afterRefusedDirectory, isProgress } from "./checkpoints.ts";
import { afterFailedResume, concludeChoice } from "./resume-choice.ts";
import { isPassedOver } from "../model/job/declared-saves.ts";
import type { State } from "./state.ts";
import { learnFrom, noteFailure } from "./nodes/suspicion.ts";
import { moveJob } from "./transition.ts";
import { passProbation } from "./cloud/probation.ts";
import { noteResultsAtRisk } from "./files/results.ts";
import { tallyItems } from "./item-tally.ts";
import { isInLastAttempt } from "../model/job/no-requeue.ts";
import { withoutRetry } from "./last-attempt.ts";
import { reviewAbsences } from "./pause.ts";
import { isResumeTest } from "../model/job/preemption.ts";
import { withStopEvidence } from "./resume-test.ts";
import { warnOfDroppedSave } from "./last-save.ts";
import { countPreemption } from "./preemption-sums.ts";
import { chargeVainPreemption, hasFailedToStart } from "./vain-preemptions.ts";
import { stopTogether, type EndingJob } from "./stop-together.ts";

/** A job keeps the details of at most this many past attempts. */
export const HISTORY_LENGTH_MAX = 20;

/** A job whose attempt holds resources. */
export type ActiveState = Extract<JobState, { readonly attempt: Attempt }>;

/** The attempt with the part of the same node replaced. */
export function withPart(attempt: Attempt, part: Part): Attempt {
  return { ...attempt, parts: attempt.parts.map((other) => (other.node === part.node ? part : other)) };
}

/** The attempt with the progress of one part replaced. */
export function withProgress(attempt: Attempt, part: Part, progress: PartProgress): Attempt {
  const { waitMs: _, ...unpaused } = { ...part, progress };
  return withPart(attempt, isGone(unpaused) ? unpaused : { ...part, progress });
}

/** The same state with a newer version of its attempt. */
export function withAttempt<S extends ActiveState>(state: S, attempt: Attempt): S {
  return { ...state, attempt };
}

/** The attempt has to end. Once all of it is proven gone, the job continues as `outcome` says. */
export function terminating(state: ActiveState, attempt: Attempt, outcome: Outcome): ActiveState {
  return { kind: "terminating", attempt, startedAt: startOf(state), outcome };
}

/**
 * Writes the job's new state. If every part of a terminating attempt has stopped or is lost, the attempt ends here.
 * Only then are its resources free, because until then each of its nodes may still run one of its processes. In a job with
 * components, that holds for the parts of all of them.
 */
export function settle(state: State, job: JobRecord, changed: ActiveState, at: number): void {
  const next = reviewAbsences(state, job, changed, at);
  if (next.kind !== "terminating") return moveJob(state, { ...job, state: next });
  const [main, ...sidecars] = stopTogether(state, { ...job, state: next }, at);
  if (![main, ...sidecars].every(({ state: { attempt } }) => attempt.parts.every(isGone))) return;
  const ending = decideEnd(main, at);
  // The main component comes last, because other jobs follow its end.
  for (const sidecar of sidecars)
    conclude(state, sidecar, { ...decideEnd(sidecar, at), outcome: ending.outcome }, at);
  conclude(state, main, ending, at);
}

/** Decides what follows an attempt of which nothing is left. */
function decideEnd(job: EndingJob, at: number) {
  const { state: next } = job;
  const stopped = withStopEvidence(concludePreemption(withdrawUnprovenSave(job)), at);
  const ended = concludeChoice(stopped, next.attempt, next.outcome);
  const noRankBegan = next.attempt.parts.every(({ progress }) => "noRankBegan" in progress);
  const afterLaunch = noRankBegan ? vainLaunch(job, at, next.attempt, next.outcome) : null;
  const failed = afterLaunch === null ? partToBlame(job, next.attempt, next.outcome) : undefined;
  const ranMs = at - (next.startedAt ?? at);
  const last = isInLastAttempt(ended) ? withoutRetry(next.outcome, failed) : null;
  const fallback = failed && !last ? afterFailedResume(job, next.attempt, ranMs, next.outcome) : null;
  const refusal = failed && !last ? afterRefusedDirectory(job, next.attempt, ranMs, next.outcome) : null;
  const outcome =
    afterLaunch ??
    last ??
    refusal ??
    fallback?.outcome ??
    stalledAtTimeLimit(job, next.attempt, next.outcome) ??
    withLoss(ended, next.outcome);
  const explained = withTableWarning(job, next.attempt.number, outcome);
  return { ended, noRankBegan, afterLaunch, failed, fallback, refusal, outcome: explained };
}

/** Frees the attempt's resources, and adds it to the job's history. */
function conclude(state: State, job: EndingJob, ending: ReturnType<typeof decideEnd>, at: number): void {
  const { ended, noRankBegan, afterLaunch, failed, fallback, refusal, outcome } = ending;
  const { state: next } = job;
  const nodes = next.attempt.parts.map((part) => part.node);
  charge(state, job, at);
  if (outcome.kind === "succeed") learnFrom(state, job, nodes, at);
  if (failed && outcome.kind === "fail") noteFailure(state, failed.node, job.id);
  const { from } = next.attempt;
  const past: PastAttempt = {
    number: next.attempt.number,
    placedAt: next.attempt.placedAt,
    startedAt: next.startedAt,
    endedAt: at,
    format: formatOf(state),
    nodes,
    ...choiceOf(job.spec),
    ...(next.attempt.survey === undefined ? {} : { survey: next.attempt.survey }),
    ...(from === undefined ? {} : { resumedFromAt: from.at }),
    ...(noRankBegan ? { noRankBegan } : {}),
    ...(afterLaunch === null ? {} : { launchFailed: true }),
    ...(refusal && { refusedDirectory: true }),
    ...describeFiles(ended, next.attempt),
    ...idleTimesOf(next.attempt, next.startedAt, at),
    outcome,
  };
  noteResultsAtRisk(state, job, past, next.attempt);
  const items = tallyItems(state, job, next.attempt, past);
  if (past.startedAt !== null && outcome.kind !== "retry")
    for (const node of nodes) passProbation(state, node);
  const used = usedAfter(job, past, fallback !== null);
  const spent = spentBy(job, used, outcome, hasSavedOnNotice(ended));
  const goodput = goodputUntil(state, ended, at, unsavedFrom(ended, past, spent));
  const back = findReturn(ended);
  const destination = outcome.kind === "retry" ? (back?.parts ?? destinationOf(ended)) : undefined;
  const { hasPreempted, ...concluded } = warnOfDroppedSave(ended);
  moveJob(state, {
    ...concluded,
    ...tally(job, outcome),
    ...countPreemption(ended, at),
    ...items,
    ...(fallback && { steps: fallback.steps }),
    ...spent,
    used: { ...used, ...goodput },
    spec: outcome.kind === "retry" && destination === undefined ? specBy(job.spec) : job.spec,
    state: afterwards(outcome, at, destination, back?.freeAt),
    ...withPastAttempt(job, past),
  });
  if (hasPreempted && hasFailedToStart(next.attempt, past))
    chargeVainPreemption(state, job, {
      placedAt: past.placedAt,
      at,
      isOfSpace: outageOf(past)?.isOfSpace === true,
    });
  beginIdleTime(state, nodes, at);
}

function describeFiles(
  { steps }: JobRecord,
  { number, parts }: Attempt,
): Pick<PastAttempt, "onlyLogs" | "generation"> {
  return defined({
    onlyLogs: parts.every(({ progress }) => "noResults" in progress) || undefined,
    generation: steps?.findLast((step) => step.attempt === number && !isPassedOver(step))?.snapshot
      ?.generation,
  });
}

function withPastAttempt(job: JobRecord, past: PastAttempt): Pick<JobRecord, "history" | "older"> {
  const history = remembered([...job.history, past]);
  const dropped = job.history.filter((one) => one.startedAt !== null && !history.includes(one));
  if (dropped.length === 0) return { history };
  return { history, older: [...(job.older ?? []), ...dropped.map(withoutReason)] };
}

function withoutReason(attempt: PastAttempt): PastAttempt {
  const { survey: _, idle: _idle, outcome, ...past } = attempt;
  return { ...past, outcome: "reason" in outcome ? { ...outcome, reason: "" } : outcome };
}

/** From when on (Unix ms) the next attempt repeats the work of this one. */
function unsavedFrom(
  job: JobRecord,
  { number, endedAt, outcome }: PastAttempt,
  { lostRunMs = 0 }: Partial<JobRecord>,
): number {
  if (outcome.kind !== "retry") return Infinity;
  if (job.spec.checkpoint === undefined) return endedAt - Math.max(0, lostRunMs - (job.lostRunMs ?? 0));
  return job.steps?.findLast((step) => step.attempt === number && isProgress(step))?.at ?? 0;
}

/** What all attempts have used, and how much of it was for nothing. */
function spentBy(
  { savedRunMs = 0, lostRunMs = 0 }: JobRecord,
  used: Used,
  outcome: Outcome,
  hasSavedAll: boolean,
): Partial<JobRecord> {
  if (outcome.kind !== "retry") return { used };
  const { kind } = outcome.cause;
  const ranMs = used.runSeconds * 1_000;
  const allSavedMs = Math.max(savedRunMs, ranMs - lostRunMs);
  // The lost time measures evictions, and a job's own time limit is none.
  if (kind === "timeLimit") return { used, savedRunMs: allSavedMs };
  if (kind === "requeue" || isResumeTest(outcome)) return { used };
  // A job that saves its work on notice loses nothing when it is told to leave its nodes.
  return hasSavedAll && (kind === "move" || kind === "preemption")
    ? { used, savedRunMs: allSavedMs, savingAttempts: used.evictions }
    : { used, lostRunMs: Math.max(lostRunMs, ranMs - savedRunMs) };
}

/** @param hasCrashed the attempt failed, and is repeated only because its checkpoint may be the cause */
function usedAfter(job: JobRecord, { startedAt, endedAt, outcome }: PastAttempt, hasCrashed: boolean): Used {
  const { runSeconds = 0, gpuSeconds = 0, slotSeconds = 0, evictions = 0 } = job.used ?? {};
  const spent = spentInAttempt(job, endedAt);
  const isEvicted =
    !hasCrashed &&
    !isResumeTest(outcome) &&
    outcome.kind === "retry" &&
    startedAt !== null &&
    !["failure", "timeLimit", "hang", "requeue"].includes(outcome.cause.kind);
  return {
    runSeconds: runSeconds + secondsOf(Math.max(0, endedAt - (startedAt ?? endedAt))),
    gpuSeconds: gpuSeconds + spent.gpuSeconds,
    slotSeconds: slotSeconds + spent.slotSeconds,
    evictions: evictions + (isEvicted ? 1 : 0),
  };
}

/** A job may have many attempts that met an outage. They must not displace the attempts that have run. */
function remembered(history: readonly PastAttempt[]): readonly PastAttempt[] {
  const outages = history.filter((past) => outageOf(past) !== null);
  const dropped = outages.slice(0, -OUTAGES_REMEMBERED_MAX);
  return history.filter((past) => !dropped.includes(past)).slice(-HISTORY_LENGTH_MAX);
}

const OUTAGES_REMEMBERED_MAX = 5;

/** True once it is proven that nothing of the part runs any more. */
export function isGone(part: Part): boolean {
  return part.progress.kind === "stopped" || part.progress.kind === "lost";
}

/** True once ranks of the attempt may have run. */
export function hasStarted(state: ActiveState): boolean {
  return startOf(state) !== null;
}

/**
 * What the end of an attempt adds to the job's counters. A failure of the job itself shows that its nodes can run it.
 */
function tally(job: JobRecord, outcome: Outcome): Partial<JobRecord> {
  if (outcome.kind !== "retry" || isResumeTest(outcome)) return {};
  switch (outcome.cause.kind) {
    case "failure":
      return { failures: job.failures + 1, interruptions: 0 };
    case "interruption":
      return { interruptions: outcome.cause.inARow };
    case "timeLimit":
    case "hang":
      return { interruptions: 0 };
    case "move":
    case "requeue":
    case "outage":
      return {};
    case "preemption":
      return { preemptions: job.preemptions + 1 };
  }
}

function startOf(state: ActiveState): number | null {
  return state.kind === "starting" ? null : state.startedAt;
}

function afterwards(
  outcome: Outcome,
  at: number,
  destination?: readonly ReservedPart[],
  freeAt?: number,
): JobState {
  switch (outcome.kind) {
    case "succeed":
      return { kind: "succeeded", endedAt: at };
    case "fail":
      return {
        kind: "failed",
        endedAt: at,
        exitCode: outcome.exitCode,
        reason: outcome.reason,
        ...(outcome.blame && { blame: outcome.blame }),
      };
    case "cancel":
      return { kind: "cancelled", endedAt: at, reason: outcome.reason };
    case "retry":
      return {
        kind: "queued",
        since: at,
        notBefore: endOfBackoff(outcome.cause, at),
        because: outcome.reason,
        ...(destination && { room: destination }),
        ...(freeAt !== undefined && { roomFreeAt: freeAt }),
      };
  }
}
