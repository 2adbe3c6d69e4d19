import { activeAttempt, priorityPoints, type JobRecord, type JobSpec } from "../model/job/job.ts";
import { isDetachedShell, listPreemptors, type PreemptionRule } from "../model/job/preemption.ts";
import { classifySave } from "../model/job/saves.ts";
import { fairPreemptionOf } from "../model/pool/pool-rules.ts";
import { gpusNeeded, ownerOf } from "../model/queueing/need.ts";
import { describeProblem } from "./checkpoint-warnings.ts";
import { isProgress, isSave } from "./checkpoints.ts";
import { isPreemptible, isPreemptibleBy, ranUntil } from "./preemption.ts";
import { letsSmallerGo } from "./queue-order.ts";
import type { StateView } from "./state-view.ts";

/** Why a job may not be preempted. */
export interface Protection {
  /** Follows the job's name in a sentence, such as "has a deadline". */
  readonly why: string;
  /** Set if the protection ends by itself: at that time (Unix ms), or with the job's next save. */
  readonly until?: number | "save";
}

/** A job that does not save on notice is preempted only this shortly after a save. */
export const UNSAVED_MS_MAX = 300_000;
/** A job that is cancelled at once, or soon fits anyway, preempts none of its equals. */
const WAIT_MS = 60_000;
/** An attempt runs at least this many times as long as its save and its restore take. */
const RUN_PER_STOP = 10;
/** 1 Gbit/s, for a checkpoint whose copy was not timed. */
const ASSUMED_BYTES_PER_MS = 125_000;
/** The minimum run time grows by this much, doubled after every `PREEMPTIONS_PER_DOUBLING`. */
const GROWTH_MS = 60_000;
const PREEMPTIONS_PER_DOUBLING = 3;
/** A program may need this long until it handles SIGTERM. */
const STARTUP_MS_MAX = 300_000;
/** The most run time that is risked on a save which may hold only settings. */
const DOUBTFUL_MS_MAX = 3_600_000;
const UNSAVED_IN_A_ROW_MAX = 3;

type View = Pick<StateView, "mesh">;

/**
 * Why the rule does not let `job` preempt `victim` at `now` (Unix ms); null if it does. The scheduler, `apply` and
 * `job why` all ask here. A protection that ends by itself is named only if there is no other.
 */
export function whyProtected(
  view: View,
  victim: JobRecord,
  job: JobRecord,
  rule: PreemptionRule,
  now: number,
): Protection | null {
  if (rule === "priority") return isPreemptibleBy(victim, job) ? null : { why: "is as urgent" };
  if (rule === "backfill") return backfillsFor(victim, job) ? null : { why: "is not on its reservation" };
  if (rule === "longJob") {
    if (ownerOf(victim) !== ownerOf(job) || !letsSmallerGo(view, victim))
      return { why: "does not go behind it" };
    // Every pool has this rule, but only a fair one has the safeguards.
    if (fairPreemptionOf(view.mesh, victim.spec.pool) === undefined)
      return isLongRunner(victim) ? null : { why: "is no long job" };
  }
  const why = whyNeverPreempted(victim, now) ?? whyNotFor(victim, job, rule);
  return why === null ? whyNotYet(view, victim, now) : { why };
}

/** The part of `whyProtected` that holds for each fair rule but backfill, whichever job waits. */
export function whyProtectedFromAll(view: View, victim: JobRecord, now: number): Protection | null {
  const why = whyNeverPreempted(victim, now);
  return why === null ? whyNotYet(view, victim, now) : { why };
}

/** Whether much smaller jobs of its owner may preempt the job in any pool: it saves its work, and has no time limit. */
export function isLongRunner(job: JobRecord): boolean {
  const { state, spec } = job;
  if (state.kind !== "running" || spec.maxRunSeconds !== undefined || spec.deadline !== undefined)
    return false;
  return isPreemptible(job) && (spec.savesOnNotice === true || state.savedAt !== undefined);
}

/** From when (Unix ms) the queued job may preempt its equals, other than backfill. */
export function preemptsFrom({ queuedFrom }: JobRecord): number {
  return queuedFrom + WAIT_MS;
}

/** Whether the job runs on GPUs that were reserved for the next attempt of the waiting one. */
export function backfillsFor(job: JobRecord, waiting: JobRecord): boolean {
  const hosts = activeAttempt(job)?.backfills ?? [];
  return hosts.some((host) => host.job === waiting.id && host.attempt === waiting.attempts);
}

/**
 * Whether the queued job may start on GPUs that are reserved until `freeAt` (Unix ms). Once there, nothing protects
 * it from the job that has the reservation.
 */
export function mayBackfill(view: View, job: JobRecord, now: number, freeAt = Infinity): boolean {
  return (
    fairPreemptionOf(view.mesh, job.spec.pool) !== undefined &&
    whyNeverPreempted(job, now) === null &&
    (job.preempted?.unsavedInARow ?? 0) < UNSAVED_IN_A_ROW_MAX &&
    now + minRunMs(job, 0) <= freeAt
  );
}

/** Whether a new job with this spec may start on reserved GPUs. */
export function isResumable(spec: JobSpec): boolean {
  return declaresSaves(spec) && whyNotRestarted(spec) === null;
}

/** Whether the job has nodes, and a rule other than priority may ever preempt it. */
export function savesItsWork({ spec, state }: JobRecord): boolean {
  if (state.kind === "running" && state.savedAt !== undefined) return true;
  return (state.kind === "starting" || state.kind === "running") && declaresSaves(spec);
}

function declaresSaves({ checkpoint, savesOnNotice }: JobSpec): boolean {
  return checkpoint !== undefined || savesOnNotice === true;
}

function whyNotRestarted(spec: JobSpec): string | null {
  if (isDetachedShell(spec)) return "is a shell";
  if (spec.onNodeLost === "fail") return "must not be restarted (onNodeLost: fail)";
  return spec.deadline === undefined ? null : "has a deadline";
}

/** Why the job might not resume, or must not be disturbed. */
export function whyNeverPreempted(job: JobRecord, now: number): string | null {
  const { spec, state } = job;
  if (!declaresSaves(spec) && !savesItsWork(job)) return "has no checkpoint";
  const why = whyNotRestarted(spec);
  if (why !== null) return why;
  if (job.held !== undefined) return "is held, and would not start again";
  if (state.kind === "running" && state.hasSession === true) return "has an open ssh or exec session";
  if (activeAttempt(job)?.absences?.pausedAt !== undefined) return "is paused";
  if (hasWarning(job)) return "has a checkpoint warning";
  if (mayLoseAll(job, now)) return "has saved less than 1 MB, which may be only settings";
  if (hasMissedItsSave(job)) return "did not save when it was last preempted";
  // Each attempt gets the whole time limit, so preemptions must not prolong a job without end.
  const limitMs = spec.onTimeLimit === "requeue" ? Infinity : (spec.maxRunSeconds ?? Infinity) * 1_000;
  return ranUntil(job, now) >= limitMs ? "has run for its whole time limit, over several attempts" : null;
}

function hasWarning(job: JobRecord): boolean {
  const known = warnings.get(job);
  if (known !== undefined) return known;
  const found = job.folderWarnings !== undefined || describeProblem(job) !== "";
  warnings.set(job, found);
  return found;
}

/** Each cycle asks about the same records, which never change. */
const warnings = new WeakMap<JobRecord, boolean>();

/** A program may rewrite a small status file for days, and save its work only at its end. */
function mayLoseAll({ spec, state, steps }: JobRecord, now: number): boolean {
  if (spec.savesOnNotice === true) return false;
  // A queued job asks to start on reserved GPUs, where it may be preempted after any time.
  const risksMuch =
    state.kind === "running" ? now - state.startedAt > DOUBTFUL_MS_MAX : state.kind === "queued";
  const save = risksMuch ? steps?.findLast(isSave) : undefined;
  return save !== undefined && classifySave(save) === "small";
}

function hasMissedItsSave({ spec, preempted }: JobRecord): boolean {
  if (spec.savesOnNotice !== true || preempted === undefined) return false;
  const mayComeEarly = preempted.rule === "backfill" || preempted.rule === "priority";
  return preempted.lostMs > (mayComeEarly ? STARTUP_MS_MAX : 0);
}

/** The reasons that depend on the waiting job. */
function whyNotFor(victim: JobRecord, job: JobRecord, rule: PreemptionRule): string | null {
  if (priorityPoints(victim.spec.priority) > priorityPoints(job.spec.priority))
    return "has a higher priority";
  if (listPreemptors(job).includes(victim.id)) return "has preempted this job";
  if (stopCostMs(victim) > (job.spec.maxRunSeconds ?? Infinity) * 1_000)
    return "needs longer to save and restore than this job may run";
  if (rule === "fairShare" && victim.submittedBy === job.submittedBy) return "belongs to the same user";
  return rule === "consolidation" && gpusNeeded(victim.spec) >= gpusNeeded(job.spec) ? "is as wide" : null;
}

function whyNotYet(view: View, job: JobRecord, now: number): Protection | null {
  const until = protectedUntil(view, job, now);
  if (until === null) return { why: "is in a pool without preemption: fair" };
  if (now < until || job.state.kind !== "running") return { why: "is within its minimum run time", until };
  const newest = job.steps?.findLast(isProgress);
  const isWhole = newest?.attempt !== job.attempts || isSave(newest);
  const isFresh = isWhole && now - (job.state.savedAt ?? -Infinity) <= UNSAVED_MS_MAX;
  return isFresh || job.spec.savesOnNotice === true ? null : { why: "has unsaved work", until: "save" };
}

/**
 * When (Unix ms) the minimum run time of the job's attempt is over, or would be if it started at `now`. Null in a pool
 * without `preemption: fair`.
 */
export function protectedUntil(view: View, job: JobRecord, now: number): number | null {
  const fair = fairPreemptionOf(view.mesh, job.spec.pool);
  if (fair === undefined) return null;
  const startedAt = job.state.kind === "running" ? job.state.startedAt : now;
  return startedAt + minRunMs(job, fair.minRunSeconds * 1_000);
}

/** It grows with each preemption, so a program that ignores its checkpoint still ends. */
function minRunMs(job: JobRecord, ofPoolMs: number): number {
  const count = job.preempted?.fairCount ?? 0;
  const doublings = Math.floor(count / PREEMPTIONS_PER_DOUBLING);
  const growthMs = GROWTH_MS * (2 ** doublings - 1);
  return Math.max(ofPoolMs, RUN_PER_STOP * stopCostMs(job)) + growthMs;
}

/** How long (ms) the job needs to save, copy and restore its checkpoint. An unknown time counts as 0. */
export function stopCostMs(job: JobRecord): number {
  const { parts = [], copy } = job.steps?.at(-1) ?? {};
  const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
  const bytesPerMs = copy === undefined ? ASSUMED_BYTES_PER_MS : Math.max(1, copy.bytes / copy.ms);
  const transferMs = Math.floor(bytes / bytesPerMs);
  const restoreMs = Math.max(transferMs, activeAttempt(job)?.restoreMs ?? 0);
  return (job.saveMs ?? 0) + (copy?.ms ?? transferMs) + restoreMs;
}
