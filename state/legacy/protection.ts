/** The checks of `apply` before format 8, which believe guessed saves. Old log entries are applied by them, so they never change. */
import { activeAttempt, priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { isDetachedShell, listPreemptors, type FairRule } from "../../model/job/preemption.ts";
import { classifySave } from "../../model/job/saves.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import { gpusNeeded, ownerOf } from "../../model/queueing/need.ts";
import { describeProblem } from "../checkpoint-warnings.ts";
import { isProgress, isSave } from "../checkpoints.ts";
import { checkpointCostMs, isOnReservationOf, isPreemptible, ranUntil } from "../preemption.ts";
import { letsSmallerGo } from "../queue-order.ts";
import type { StateView } from "../state-view.ts";

const MINUTE_MS = 60_000;

type View = Pick<StateView, "mesh">;

export function mayPreemptBefore8(
  view: View,
  victim: JobRecord,
  job: JobRecord,
  rule: FairRule,
  now: number,
): boolean {
  if (rule === "backfill") return isOnReservationOf(victim, job);
  const { state, spec } = victim;
  if (state.kind !== "running") return false;
  if (rule === "longJob" && (ownerOf(victim) !== ownerOf(job) || !letsSmallerGo(view, victim))) return false;
  const fair = fairPreemptionOf(view.mesh, spec.pool);
  if (fair === undefined) {
    const isEndless = spec.maxRunSeconds === undefined && spec.deadline === undefined;
    const saves = spec.savesOnNotice === true || state.savedAt !== undefined;
    return rule === "longJob" && isEndless && saves && isPreemptible(victim);
  }
  if (isSpared(victim, now) || isSparedFrom(victim, job, rule)) return false;
  if (now < state.startedAt + minRunMs(victim, fair.minRunSeconds * 1_000)) return false;
  const newest = victim.steps?.findLast(isProgress);
  const isWhole = newest?.attempt !== victim.attempts || isSave(newest);
  const isFresh = now - (state.savedAt ?? -Infinity) <= 5 * MINUTE_MS;
  return spec.savesOnNotice === true || (isWhole && isFresh);
}

export function mayBackfillBefore8(view: View, job: JobRecord, now: number): boolean {
  const isFair = fairPreemptionOf(view.mesh, job.spec.pool) !== undefined;
  return isFair && !isSpared(job, now) && (job.preempted?.unsavedInARow ?? 0) < 3;
}

function isSpared(job: JobRecord, now: number): boolean {
  const { spec, state } = job;
  const running = state.kind === "running" ? state : undefined;
  const limitMs = spec.onTimeLimit === "requeue" ? Infinity : (spec.maxRunSeconds ?? Infinity) * 1_000;
  return (
    (spec.checkpoint ?? spec.savesOnNotice ?? running?.savedAt) === undefined ||
    isDetachedShell(spec) ||
    spec.onNodeLost === "fail" ||
    spec.deadline !== undefined ||
    job.held !== undefined ||
    running?.hasSession === true ||
    activeAttempt(job)?.absences?.pausedAt !== undefined ||
    job.folderWarnings !== undefined ||
    describeProblem(job) !== "" ||
    (spec.savesOnNotice === true ? hasMissedItsSave(job) : mayHoldOnlySettings(job, now)) ||
    ranUntil(job, now) >= limitMs
  );
}

function hasMissedItsSave({ preempted }: JobRecord): boolean {
  const mayComeEarly = preempted?.rule === "backfill" || preempted?.rule === "priority";
  return (preempted?.lostMs ?? 0) > (mayComeEarly ? 5 * MINUTE_MS : 0);
}

function mayHoldOnlySettings({ state, steps }: JobRecord, now: number): boolean {
  const risksMuch = state.kind !== "running" || now - state.startedAt > 60 * MINUTE_MS;
  const save = steps?.findLast(isSave);
  return risksMuch && save !== undefined && classifySave(save) === "small";
}

function isSparedFrom(victim: JobRecord, job: JobRecord, rule: FairRule): boolean {
  return (
    priorityPoints(victim.spec.priority) > priorityPoints(job.spec.priority) ||
    listPreemptors(job).includes(victim.id) ||
    checkpointCostMs(victim) > (job.spec.maxRunSeconds ?? Infinity) * 1_000 ||
    (rule === "fairShare" && victim.submittedBy === job.submittedBy) ||
    (rule === "consolidation" && gpusNeeded(victim.spec) >= gpusNeeded(job.spec))
  );
}

function minRunMs(job: JobRecord, ofPoolMs: number): number {
  const doublings = Math.floor((job.preempted?.fairCount ?? 0) / 3);
  return Math.max(ofPoolMs, 10 * checkpointCostMs(job)) + MINUTE_MS * (2 ** doublings - 1);
}
