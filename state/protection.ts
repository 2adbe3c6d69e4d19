import {
  AT_MARK_MS,
  UNSAVED_DURING_WAIT_MS_MAX,
  UNSAVED_MS_MAX,
  dropsSaves,
  lastDeclaredAt,
  saysItResumes,
  stopsOnlyAtMark,
} from "../model/job/declared-saves.ts";
import { needsServer } from "../model/job/server.ts";
import { activeAttempt, priorityPoints, type JobRecord, type JobSpec } from "../model/job/job.ts";
import { SHORT_MS_MAX } from "../model/job/short-job.ts";
import { isDetachedShell, listPreemptors, type PreemptionRule } from "../model/job/preemption.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import { stopGraceMs } from "../model/job/time-limits.ts";
import { memoize } from "../model/memoize.ts";
import { fairPreemptionOf } from "../model/pool/pool-rules.ts";
import { gpusNeeded, ownerOf } from "../model/queueing/need.ts";
import { describeProblem } from "./checkpoint-warnings.ts";
import { stopCostMs, isPreemptibleBy, ranUntil } from "./preemption.ts";
import { letsSmallerGo } from "./queue-order.ts";
import type { StateView } from "./state-view.ts";
import { isSidecar, mainId, asInPool, listPools } from "../model/job/components.ts";

/** Why a job may not be preempted. */
export interface Protection {
  /** Follows the job's name in a sentence, such as "has a deadline". */
  readonly why: string;
  /** Set if the protection ends by itself: at that time (Unix ms), or with the job's next save. */
  readonly until?: number | "save";
}

/** A job that is cancelled at once, or soon fits anyway, preempts none of its equals. */
export const WAIT_MS = 60_000;
/** An attempt runs at least this many times as long as its stop and its next start take. */
export const RUN_PER_STOP = 10;
/** So a stream of short jobs takes at most a quarter of a job's time. */
export const RUN_PER_ABSENCE = 3;
/** A longer absence had other causes than the short job. */
const ABSENCE_MS_MAX = 2 * SHORT_MS_MAX;
/** The minimum run time grows by this much, doubled after every `PREEMPTIONS_PER_DOUBLING`. */
export const GROWTH_MS = 60_000;
export const PREEMPTIONS_PER_DOUBLING = 3;
/** A program may need this long until it handles SIGTERM. */
const STARTUP_MS_MAX = 300_000;
export const UNSAVED_IN_A_ROW_MAX = 3;

type View = Pick<StateView, "mesh">;

/**
 * Why the rule does not let `job` preempt `victim` at `now` (Unix ms); null if it does. The scheduler and `job why` ask here.
 * A protection that ends by itself is named only if there is no other.
 */
export function whyProtected(
  view: View,
  victim: JobRecord,
  job: JobRecord,
  rule: PreemptionRule,
  now: number,
): Protection | null {
  const protection = whyPreemptionRefused(view, victim, job, rule, now);
  const isForGood = protection !== null && protection.until === undefined;
  const why = isForGood || rule === "priority" || rule === "backfill" ? null : whySavesDropped(victim);
  return why === null ? protection : { why };
}

/** The part of `whyProtected` that `apply` checks. It is the same in every release. */
export function whyPreemptionRefused(
  view: View,
  victim: JobRecord,
  job: JobRecord,
  rule: PreemptionRule,
  now: number,
): Protection | null {
  if (needsServer(job, victim.id)) return { why: "is its server" };
  if (isSidecar(victim)) return { why: "is preempted only with its whole job" };
  if (rule === "priority") return isPreemptibleBy(victim, job) ? null : { why: "is as urgent" };
  if (rule === "backfill") return backfillsFor(victim, job) ? null : { why: "is not on its reservation" };
  if ((victim.spec.sidecars ?? job.spec.sidecars) === undefined)
    return whyNotForEqual(view, victim, job, rule, now);
  const whys = listPools(victim.spec)
    .filter((pool) => listPools(job.spec).includes(pool))
    .map((pool) => whyNotForEqual(view, asInPool(victim, pool), asInPool(job, pool), rule, now));
  return whys.includes(null) ? null : (whys[0] ?? { why: "is in another pool" });
}

/** By the rules of one pool. */
function whyNotForEqual(
  view: View,
  victim: JobRecord,
  job: JobRecord,
  rule: PreemptionRule,
  now: number,
): Protection | null {
  const never = whyAlwaysRefused(victim, now);
  if (never !== null) return { why: never };
  if (rule === "longJob" && (ownerOf(victim) !== ownerOf(job) || !letsSmallerGo(view, victim)))
    return { why: "does not go behind it" };
  const why = whyNotFor(victim, job, rule);
  return why === null ? whyNotYet(view, victim, now, job.queuedFrom) : { why };
}

/** The part of `whyProtected` that holds for each fair rule but backfill, whichever job waits. */
export function whyProtectedFromAll(view: View, victim: JobRecord, now: number): Protection | null {
  const why = whyNeverPreempted(victim, now);
  return why === null ? whyNotYet(view, victim, now, -Infinity) : { why };
}

/** From when (Unix ms) the queued job may preempt its equals, other than backfill. */
export function preemptsFrom({ queuedFrom }: JobRecord): number {
  return queuedFrom + WAIT_MS;
}

/** Whether the job runs on GPUs that were reserved for the waiting one, and is preempted when that one can start. */
export function backfillsFor(job: JobRecord, waiting: JobRecord): boolean {
  const hosts = activeAttempt(job)?.backfills ?? [];
  return hosts.some((host) => host.job === mainId(waiting) && host.attempt === waiting.attempts);
}

/**
 * Whether the queued job may start on GPUs that are reserved until `freeAt` (Unix ms). Once there, nothing protects
 * it from the job that has the reservation.
 */
export function mayBackfill(view: View, job: JobRecord, now: number, freeAt = Infinity): boolean {
  return !dropsSaves(job) && isBackfillAccepted(view, job, now, freeAt);
}

/** The part of `mayBackfill` that `apply` checks. It is the same in every release. */
export function isBackfillAccepted(view: View, job: JobRecord, now: number, freeAt = Infinity): boolean {
  return (
    fairPreemptionOf(view.mesh, job.spec.pool) !== undefined &&
    !stopsOnlyAtMark(job.spec) &&
    whyAlwaysRefused(job, now) === null &&
    (job.preempted?.unsavedInARow ?? 0) < UNSAVED_IN_A_ROW_MAX &&
    now + minRunMs(job, 0) <= freeAt
  );
}

/** Whether the job can be stopped at any moment, as it must be on reserved GPUs. */
export function isResumable(job: JobRecord): boolean {
  const keepsSaves = saysItResumes(job) && !dropsSaves(job);
  return keepsSaves && !stopsOnlyAtMark(job.spec) && whyNotRestarted(job.spec) === null;
}

/** Whether the job has nodes, and a rule other than priority may ever preempt it. */
export function savesItsWork(job: JobRecord): boolean {
  const { state } = job;
  if (state.kind !== "starting" && state.kind !== "running") return false;
  return saysItResumes(job) || state.attempt.backfills !== undefined;
}

export function whyNotRestarted(spec: JobSpec): string | null {
  if (isDetachedShell(spec)) return "is a shell";
  if (spec.requeue === false) return "must not be restarted (requeue: false)";
  if (spec.onNodeLost === "fail") return "must not be restarted (onNodeLost: fail)";
  return spec.deadline === undefined ? null : "has a deadline";
}

/** Why the job might not resume, or must not be disturbed. */
export function whyNeverPreempted(job: JobRecord, now: number): string | null {
  return whyAlwaysRefused(job, now) ?? whySavesDropped(job);
}

function whySavesDropped(job: JobRecord): string | null {
  return dropsSaves(job) ? "would restart without its saves, because it has no --checkpoint" : null;
}

function whyAlwaysRefused(job: JobRecord, now: number): string | null {
  const why = whyExempt(job);
  if (why !== null) return why;
  const { spec } = job;
  // Each attempt gets the whole time limit, so preemptions must not prolong a job without end.
  const limitMs = spec.onTimeLimit === "requeue" ? Infinity : (spec.maxRunSeconds ?? Infinity) * 1_000;
  return ranUntil(job, now) >= limitMs ? "has run for its whole time limit, over several attempts" : null;
}

/** The reasons that do not depend on the time. */
const whyExempt = memoize((job: JobRecord): string | null => {
  const { spec, state } = job;
  if (!saysItResumes(job))
    return spec.checkpointMark === undefined
      ? "has not said that it resumes, by --checkpoint-mark or --saves-on-notice"
      : "has not finished a save that matches its --checkpoint-mark yet";
  const why = whyNotRestarted(spec);
  if (why !== null) return why;
  if (job.held !== undefined) return "is held, and would not start again";
  if (state.kind === "running" && state.hasSession === true) return "has an open ssh or exec session";
  if (activeAttempt(job)?.absences?.pausedAt !== undefined) return "is paused";
  if (hasWarning(job)) return "has a checkpoint warning";
  if (activeAttempt(job)?.awaitsRead === true) return "has not read its restored checkpoint yet";
  if (job.ignoresCheckpoint) return "did not read its checkpoint after a restart";
  if (declaresSaveOnNotice(spec) && (job.saveMs ?? 0) > stopGraceMs(spec))
    return "needs longer to save than its grace period";
  if (stopsOnlyAtMark(spec) && spec.onPreempt !== undefined)
    return "has no snapshots, and might begin its next save during onPreempt";
  if (hasMissedItsSave(job)) return "did not save when it was last preempted";
  return null;
});

function hasWarning(job: JobRecord): boolean {
  return job.folderWarnings !== undefined || describeProblem(job) !== "";
}

function hasMissedItsSave({ spec, preempted, resumeTest }: JobRecord): boolean {
  if (!declaresSaveOnNotice(spec)) return false;
  if (resumeTest?.stop && resumeTest.attempt > (preempted?.attempt ?? 0))
    return !resumeTest.stop.savedOnNotice && resumeTest.stop.ending !== "unknown";
  if (preempted === undefined || preempted.hasUnknownExit) return false;
  const mayComeEarly = preempted.rule === "backfill" || preempted.rule === "priority";
  return preempted.lostMs > (mayComeEarly ? STARTUP_MS_MAX : 0);
}

/** The reasons that depend on the waiting job. */
function whyNotFor(victim: JobRecord, job: JobRecord, rule: PreemptionRule): string | null {
  if (priorityPoints(victim.spec.priority) > priorityPoints(job.spec.priority))
    return "has a higher priority";
  if (listPreemptors(job).includes(victim.id)) return "has preempted this job";
  if (stopCostMs(victim) > (job.spec.maxRunSeconds ?? Infinity) * 1_000)
    return "needs longer to save and start again than this job may run";
  if (rule === "fairShare" && victim.submittedBy === job.submittedBy) return "belongs to the same user";
  if (rule === "consolidation" && victim.spec.component !== undefined) return "has components";
  return rule === "consolidation" && gpusNeeded(victim.spec) >= gpusNeeded(job.spec) ? "is as wide" : null;
}

function whyNotYet(view: View, job: JobRecord, now: number, waitsSince: number): Protection | null {
  const until = protectedUntil(view, job, now);
  if (until === null) return { why: "is in a pool without preemption: fair" };
  if (now < until || job.state.kind !== "running") return { why: "is within its minimum run time", until };
  return whyUnsaved(job, now, waitsSince);
}

/**
 * Null if the running job saves on notice, or has lately marked a save. Several victims seldom mark at the same time,
 * so a mark that came during the wait counts for longer.
 *
 * @param waitsSince since when (Unix ms) the job that would preempt it is queued
 */
export function whyUnsaved(job: JobRecord, now: number, waitsSince = now): Protection | null {
  if (declaresSaveOnNotice(job.spec)) return null;
  const ageMsMax = stopsOnlyAtMark(job.spec)
    ? AT_MARK_MS
    : Math.min(UNSAVED_DURING_WAIT_MS_MAX, UNSAVED_MS_MAX + Math.max(0, now - waitsSince));
  // After a clock was set back, an old mark lies in the future.
  const ageMs = Math.abs(now - (lastDeclaredAt(job) ?? Infinity));
  const isFresh = ageMs <= ageMsMax && job.mark?.passed === undefined;
  return isFresh ? null : { why: "has unsaved work", until: "save" };
}

/**
 * When (Unix ms) the minimum run time of the job's attempt is over, or would be if it started at `now`. Null in a pool
 * without `preemption: fair`.
 */
export function protectedUntil(view: View, job: JobRecord, now: number): number | null {
  const fair = fairPreemptionOf(view.mesh, job.spec.pool);
  if (fair === undefined) return null;
  const startedAt = job.state.kind === "running" ? job.state.startedAt : now;
  const afterReturnMs = RUN_PER_ABSENCE * measureAbsenceMs(job, startedAt);
  return startedAt + minRunMs(job, Math.max(fair.minRunSeconds * 1_000, afterReturnMs));
}

/** For how long a short job has kept the job from running, just before this attempt. */
function measureAbsenceMs({ preempted, history }: JobRecord, startedAt: number): number {
  const hasReturned = preempted?.returnsAt !== undefined && preempted.attempt === history.at(-1)?.number;
  return hasReturned ? Math.min(startedAt - preempted.at, ABSENCE_MS_MAX) : 0;
}

/** It grows with each preemption, so a program that ignores its checkpoint still ends. */
function minRunMs(job: JobRecord, leastMs: number): number {
  const count = job.preempted?.fairCount ?? 0;
  const doublings = Math.floor(count / PREEMPTIONS_PER_DOUBLING);
  const growthMs = GROWTH_MS * (2 ** doublings - 1);
  return Math.max(leastMs, RUN_PER_STOP * stopCostMs(job)) + growthMs;
}
