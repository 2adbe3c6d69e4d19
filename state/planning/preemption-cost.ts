import { thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { standsSince, type QueuePosition } from "../../model/queueing/queue-position.ts";
import { stopGraceMs } from "../../model/job/time-limits.ts";
import { isPreemptible, measurePreparationMs } from "../preemption.ts";
import { gpusNeeded } from "../../model/queueing/need.ts";

/** What a starting or running job has to lose. Kept small, because the scheduler compares many of them at a time. */
export interface PreemptionCost extends QueuePosition {
  readonly job: JobRecord;
  /** Its number of GPUs, with those of its sidecars. 1,000 CPU slots count as one GPU, so that jobs without GPUs are preempted first. */
  readonly held: number;
  /**
   * Since when (Unix ms) its work is not saved: since its newest checkpoint, or since its ranks started. Null if they
   * have not.
   */
  readonly since: number | null;
  /** When (Unix ms) it should have saved its work again, if it goes on saving as before; null if that is unknown. */
  readonly savesNext: number | null;
  /** Its priority, in points. */
  readonly points: number;
  readonly isPreemptible: boolean;
  /** The most run time (ms) that it can lose: its grace period, if it saves on notice. */
  readonly lostMsMax: number;
  /** How long (ms) its next attempt should hold its GPUs before it starts. */
  readonly preparationMs: number;
}

/** The next save may be late by this much. To end a job just before its save would cost the most. */
const SAVE_LATENESS_MAX_MS = 5 * 60_000;

/** Null for a job that holds nothing, or is about to end. */
export function preemptionCostOf(job: JobRecord): PreemptionCost | null {
  const { state } = job;
  if (state.kind !== "starting" && state.kind !== "running") return null;
  const each = thousandthsEach(job.spec.shape) / WHOLE_GPU;
  const held = state.attempt.parts.reduce(
    (sum, { gpus, slots }) => sum + gpus.length * each + slots / 1_000,
    job.spec.sidecars?.reduce((sum, sidecar) => sum + gpusNeeded(sidecar), 0) ?? 0,
  );
  const since = state.kind === "running" ? (state.savedAt ?? state.startedAt) : null;
  const { saveGapMs } = job;
  const savesNext =
    since === null || saveGapMs === undefined
      ? null
      : since + saveGapMs + Math.min(Math.floor(saveGapMs / 4), SAVE_LATENESS_MAX_MS);
  const lostMsMax = job.spec.savesOnNotice === true ? stopGraceMs(job.spec) : Infinity;
  return {
    job,
    id: job.id,
    standsSince: standsSince(job),
    held,
    since,
    savesNext,
    points: priorityPoints(job.spec.priority),
    isPreemptible: isPreemptible(job),
    lostMsMax,
    preparationMs: state.kind === "running" ? measurePreparationMs(job) : 0,
  };
}

/**
 * What it costs, in GPU-seconds, that a job has to start again, whatever work it loses. So the scheduler preempts few
 * jobs rather than many.
 */
const NEW_BEGINNING = 300;

/** The cost by which the scheduler chooses the jobs to preempt, in GPU-seconds. */
export function costOfLeaving(cost: PreemptionCost, now: number): number {
  const preparation = (cost.held * cost.preparationMs) / 1_000;
  return lostWork(cost, now) + preparation + NEW_BEGINNING;
}

/**
 * The work that is lost if the job is ended now: GPU-seconds since its newest checkpoint, or since its ranks started.
 * A job that saves on notice loses at most the time of that notice.
 *
 * @param now Unix ms
 */
export function lostWork({ held, since, lostMsMax }: PreemptionCost, now: number): number {
  const lostMs = since === null ? 0 : Math.max(0, now - since);
  return (held * Math.min(lostMs, lostMsMax)) / 1_000;
}
