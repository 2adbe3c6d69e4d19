import type { JobRecord } from "../../../model/job/job.ts";
import { stopGraceMs } from "../../../model/job/time-limits.ts";
import { SAVE_GAP_MIN_MS } from "../../../state/apply/reports.ts";
import { checkpointCostMs } from "../../../state/preemption.ts";
import type { StateView } from "../../../state/state-view.ts";
import {
  findComingPreemption,
  findPreemptionAlone,
  listMarking,
  needsCoincidence,
} from "../coming-preemptions.ts";

/** Whether a preemption will start a queued job, and between which times (Unix ms). */
export type PreemptionWindow =
  | { readonly kind: "none" }
  | { readonly kind: "unknown" }
  | { readonly kind: "known"; readonly from: number; readonly to: number };

/** From the job's turn until its victims have marked, saved and left. */
export function findPreemptionWindow(view: StateView, job: JobRecord, now: number): PreemptionWindow {
  const leaving = listLeaving(view, job);
  if (leaving.length > 0) return { kind: "known", from: now, to: now + longestStopMs(leaving) };
  const coming = findComingPreemption(view, job, now);
  // Once the jobs before it have started, the job may still get a turn.
  if (coming === null) return { kind: findPreemptionAlone(view, job, now) === null ? "none" : "unknown" };
  const markGapMs = Math.max(0, ...listMarking(coming).map((victim) => timeBetweenMarksMs(victim, now)));
  if (markGapMs === Infinity || needsCoincidence(coming)) return { kind: "unknown" };
  const from = Math.max(now, coming.at);
  const stopMs = longestStopMs(coming.victims.map((victim) => victim.job));
  return { kind: "known", from, to: from + markGapMs + stopMs };
}

/** Infinity if it is unknown. A job that marks more often than `SAVE_GAP_MIN_MS` has no recorded gap. */
function timeBetweenMarksMs({ saveGapMs, state }: JobRecord, now: number): number {
  if (saveGapMs !== undefined) return saveGapMs;
  const savedAt = state.kind === "running" ? state.savedAt : undefined;
  const hasJustMarked = savedAt !== undefined && now - savedAt < SAVE_GAP_MIN_MS;
  return hasJustMarked ? SAVE_GAP_MIN_MS : Infinity;
}

/** The jobs that are being stopped on the job's reservation, if it waits for no others. */
function listLeaving(view: StateView, { state }: JobRecord): readonly JobRecord[] {
  if (state.kind !== "queued" || state.room === undefined || state.roomFreeAt !== undefined) return [];
  const allocations = state.room.flatMap(({ node }) => view.allocationsOf(node));
  const holders = allocations.flatMap(({ job }) => view.liveJob(job) ?? []);
  return holders.filter((holder) => holder.state.kind === "terminating");
}

function longestStopMs(victims: readonly JobRecord[]): number {
  return Math.max(...victims.map((victim) => stopGraceMs(victim.spec) + checkpointCostMs(victim)));
}
