import {
  dropsSaves,
  findMarking,
  isDeclared,
  lastDeclaredAt,
  takesSnapshots,
} from "../model/job/declared-saves.ts";
import type { ReturnReservation } from "../model/job/job-reservation.ts";
import { activeAttempt, type JobRecord, type Outcome, type ReservedPart } from "../model/job/job.ts";
import { isReturning } from "../model/job/short-job.ts";
import { isStopAtMark } from "./preemption.ts";
import type { LastPreemption } from "../model/job/preemption.ts";
import type { ResumeTest } from "../model/job/resume-test.ts";
import { isDroppedAtRestart } from "../model/job/resumption.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import { formatInstant } from "../model/text/instant.ts";
import { span } from "../model/text/span.ts";
import { memoryRequestedBy } from "./capacity.ts";
import { isProgress } from "./checkpoints.ts";
import { findWorstEnd, mayHaveSaved, type SaversEnd } from "../model/job/savers.ts";

/** A resume test is a preemption without a rule, and with a record of its own. */
type Stop = LastPreemption | ResumeTest;

/** The recorded preemption or test that has stopped the job's terminating attempt. */
function findStop({ state, preempted, resumeTest }: JobRecord): Stop | undefined {
  if (state.kind !== "terminating") return undefined;
  return [preempted, resumeTest].find((stop) => stop?.attempt === state.attempt.number);
}

/** The same, if it still decides what follows. */
function findOngoing(job: JobRecord): Stop | undefined {
  const outcome = job.state.kind === "terminating" ? job.state.outcome : undefined;
  return outcome?.kind === "retry" && outcome.cause.kind === "preemption" ? findStop(job) : undefined;
}

/** The job whose attempt has just ended, with what its preemption has cost in the end. */
export function concludePreemption(job: JobRecord): JobRecord {
  const { state } = job;
  const preempted = findStop(job);
  if (state.kind !== "terminating" || preempted === undefined) return job;
  const declaredAt = lastDeclaredAt(job);
  const markedAt = declaredAt === job.mark?.at ? (job.mark?.unsavedFrom ?? declaredAt) : declaredAt;
  const savedAt = hasSavedOnNotice(job) ? preempted.at : markedAt;
  const lostMs = Math.max(0, preempted.at - (savedAt ?? state.startedAt ?? preempted.at));
  if (!("rule" in preempted)) return { ...job, resumeTest: { ...preempted, lostMs } };
  const unsavedInARow = savedAt === undefined ? preempted.unsavedInARow : 0;
  const isUnknown = findSaversEnd(job) === "unknown";
  return {
    ...job,
    preempted: { ...preempted, lostMs, unsavedInARow, ...(isUnknown && { hasUnknownExit: true }) },
  };
}

/** Whether the attempt that has just ended has kept its promise to save at SIGTERM. */
export function hasSavedOnNotice(job: JobRecord): boolean {
  const { state, spec, steps = [] } = job;
  if (!declaresSaveOnNotice(spec) || state.kind !== "terminating" || state.startedAt === null) return false;
  // Nobody sees a save outside a checkpoint directory.
  if (spec.checkpoint === undefined) return findSaversEnd(job) === "exited";
  return steps.some(({ attempt, onNotice }) => attempt === job.attempts && onNotice === true);
}

/** How the savers of the attempt that has just ended have ended on all its nodes. */
export function findSaversEnd(job: JobRecord): SaversEnd {
  const parts = activeAttempt(job)?.parts ?? [];
  return findWorstEnd(
    parts.map(({ progress }) => (progress.kind === "stopped" ? (progress.savers ?? "none") : "killed")),
  );
}

/** On shared storage, the first node declares the last save without knowing how the other nodes end. */
export function withdrawUnprovenSave(job: JobRecord): JobRecord {
  const { steps = [], attempts } = job;
  const last = steps.at(-1);
  if (last?.attempt !== attempts || last.snapshot !== undefined || last.declaredBy === undefined) return job;
  const end = findSaversEnd(job);
  const isOwnMark = last.declaredBy === "mark" && activeAttempt(job)?.overlapsWith === undefined;
  if (end === "none" || (isOwnMark ? mayHaveSaved(end) : end === "exited")) return job;
  const { declaredAt: _at, declaredBy: _by, onNotice: _onNotice, ...guess } = last;
  return { ...job, steps: [...steps.slice(0, -1), guess] };
}

/** Adds to the reason of a preemption how much work it has cost. */
export function withLoss(job: JobRecord, outcome: Outcome): Outcome {
  const preempted = findOngoing(job);
  if (preempted === undefined || outcome.kind !== "retry") return outcome;
  return { ...outcome, reason: `${outcome.reason}; ${describeLoss(job, preempted)}` };
}

function describeLoss(job: JobRecord, preempted: Stop): string {
  const { spec, steps, attempts, ignoresCheckpoint } = job;
  const { lostMs } = preempted;
  if (ignoresCheckpoint) return "its work is lost unless the program reads its checkpoint this time";
  if (dropsSaves(job)) return describeDroppedSaves(job, preempted);
  // Only a read of a restored snapshot is seen, and the loss corrected without one.
  const condition = takesSnapshots(spec) ? "" : ", if the program loads its save";
  if (lostMs === 0) return `no work was lost${condition}`;
  const unsaved = `${span(lostMs)} of work was not saved${condition}`;
  const isFromMark = takesSnapshots(spec) ? findMarking(steps) === "active" : isStopAtMark(job, preempted);
  if (isFromMark) return unsaved;
  const declaredAt = lastDeclaredAt(job);
  const undeclared = `it declared no save in its last ${span(lostMs)}`;
  const newest = steps?.findLast(
    (step) => step.attempt === attempts && isProgress(step) && !isDroppedAtRestart(step),
  );
  if (newest === undefined || isDeclared(newest) || newest.at <= (declaredAt ?? 0))
    return declaredAt === undefined ? undeclared : unsaved;
  const event = newest.snapshot === undefined ? "write in" : "snapshot of";
  const folder = spec.checkpoint?.path === "." ? "its working directory" : spec.checkpoint?.path;
  return `it resumes from the last ${event} ${folder}, at ${formatInstant(newest.at)}, which may hold all its work; the loss is unknown, because ${undeclared} (to declare one, touch $GPUMESH_CHECKPOINT_MARK after it)`;
}

function describeDroppedSaves({ state }: JobRecord, { at }: Stop): string {
  const startedAt = (state.kind === "terminating" ? state.startedAt : null) ?? at;
  return `all ${span(at - startedAt)} of its work was lost unless it saves on other storage, because it has no checkpoint directory (name the folder of its saves with --checkpoint)`;
}

/** The reservation to which a job moves for consolidation, or returns after a test, while it leaves its nodes. */
export function destinationOf(job: JobRecord): readonly ReservedPart[] | undefined {
  return job.held === undefined ? findOngoing(job)?.destination : undefined;
}

/** The reservation that the victim of a short job keeps on the nodes that it is leaving. */
export function findReturn(job: JobRecord): ReturnReservation | undefined {
  const freeAt = isReturning(job) && job.held === undefined ? job.preempted?.returnsAt : undefined;
  if (freeAt === undefined || findOngoing(job) === undefined) return undefined;
  return { kind: "return", parts: listHeldParts(job), freeAt };
}

/** The job's attempt, as a reservation of the same capacity. */
export function listHeldParts(job: JobRecord): readonly ReservedPart[] {
  const memoryMiB = memoryRequestedBy(job.spec.shape);
  const parts = activeAttempt(job)?.parts ?? [];
  return parts.map(({ node, gpus, slots }) => ({
    node,
    gpus: gpus.length,
    slots,
    ...(memoryMiB > 0 && { memoryMiB }),
  }));
}
