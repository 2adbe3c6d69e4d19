/** When a resume test may stop a job, and the evidence that the state collects. */
import { defined } from "../model/defined.ts";
import type { CheckpointChange } from "../model/job/checkpoint.ts";
import {
  declaredTime,
  isDeclared,
  lastDeclaredAt,
  saysItResumes,
  stopsOnlyAtMark,
} from "../model/job/declared-saves.ts";
import { activeAttempt, type JobRecord } from "../model/job/job.ts";
import type { ResumeTest, ResumeTestStop } from "../model/job/resume-test.ts";
import { isProgress } from "./checkpoints.ts";
import { findSaversEnd, hasSavedOnNotice } from "./last-preemption.ts";
import { ranUntil } from "./preemption.ts";
import { whyNotRestarted, whyUnsaved } from "./protection.ts";
import { reservedForOthers } from "./reservation.ts";
import type { StateView } from "./state-view.ts";
import type { SaversEnd } from "../model/job/savers.ts";

/** Follows the job's name in a sentence; null if the job may be tested at `now` (Unix ms). */
export function whyNotTested(
  { nodes }: Pick<StateView, "nodes">,
  job: JobRecord,
  now: number,
): string | null {
  const { spec, state } = job;
  if (state.kind !== "running") return `is ${state.kind}; try again while it runs`;
  const never = whyNotRestarted(spec);
  if (never !== null) return never;
  if (spec.checkpoint === undefined && !saysItResumes(job))
    return "has no checkpoint directory, and has declared no save; submit it with --checkpoint DIR";
  if (job.held !== undefined) return "is held, and would not start again; release it first";
  if (state.hasSession === true) return "has an open ssh or exec session; close that first";
  const { absences, backfills, overlapsWith, parts } = state.attempt;
  if (overlapsWith !== undefined)
    return `may take a save of job ${overlapsWith} for its mark; give it a checkpoint directory of its own`;
  if (absences?.pausedAt !== undefined) return "is paused; try again once its nodes are back";
  if (backfills !== undefined) return "runs on another job's reservation, and would not get its GPUs back";
  const own = parts.flatMap(({ node }) => nodes.get(node) ?? []);
  const closed = own.find((node) => node.drain !== null || reservedForOthers(node, job) !== null);
  if (closed !== undefined)
    return `would not get its GPUs back, because node ${closed.id} is drained or reserved`;
  if (isTestedAtMark(job) && spec.onPreempt !== undefined)
    return "has no snapshots, and might begin its next save during onPreempt";
  // Each attempt gets the whole time limit, so tests must not keep GPUs from the queue without end.
  const limitMs = (spec.maxRunSeconds ?? Infinity) * 1_000;
  return ranUntil(job, now) >= limitMs ? "has run for its whole time limit, over several attempts" : null;
}

/** Whether the test has to wait for the job's next mark. */
export function awaitsMark(job: JobRecord, now: number): boolean {
  const willDeclare = saysItResumes(job) || job.spec.checkpointMark !== undefined;
  return willDeclare && whyUnsaved(job, now) !== null;
}

/** Whether the job must be frozen at a mark for the stop. */
export function isTestedAtMark(job: JobRecord): boolean {
  return saysItResumes(job) && stopsOnlyAtMark(job.spec);
}

/** The job whose attempt has ended at `at` (Unix ms), with the evidence of the stop if a test has caused that. */
export function withStopEvidence(job: JobRecord, at: number): JobRecord {
  const { resumeTest: test, attempts, steps } = job;
  if (test?.attempt !== attempts) return job;
  const newest = steps?.findLast((step) => isDeclared(step) || isProgress(step));
  const snapshot = newest?.snapshot && newest;
  const savedOnNotice = hasSavedOnNotice(job);
  const isSeen = job.spec.checkpoint !== undefined;
  const declaredAt = snapshot ? declaredTime(snapshot) : lastDeclaredAt(job);
  const savedAtMs = savedOnNotice && !isSeen ? at : (declaredAt ?? newest?.at ?? 0);
  // The time of a save is by the clock of its node.
  const saveMs = savedOnNotice ? Math.max(0, Math.min(savedAtMs, at) - test.at) : 0;
  const stop = {
    ending: findEnding(job),
    savedOnNotice,
    saveMs,
    savedAtMs,
    declared: savedOnNotice || declaredAt !== undefined,
    ...defined({ savedBytes: snapshot?.savedBytes }),
  };
  return { ...job, resumeTest: { ...test, stop, ...defined({ kept: snapshot?.name }) } };
}

/** The job with a node's report as evidence, if that is about the first attempt to run after a test. */
export function withReadEvidence(job: JobRecord, change: CheckpointChange): JobRecord {
  const { resumeTest: test, history } = job;
  if (test?.stop === undefined || test.reading === "read" || test.reading === "ignored") return job;
  if (history.some(({ number, startedAt }) => number > test.attempt && startedAt !== null)) return job;
  return { ...job, resumeTest: { ...test, ...defined({ reading: toReading(change) }) } };
}

function toReading(change: CheckpointChange): ResumeTest["reading"] {
  if (change.kind === "unread") return "ignored";
  if (change.kind !== "reading") return undefined;
  if (change.hasRead) return "read";
  return change.awaitsRead ? "unread" : "unseen";
}

const ENDINGS = {
  none: "sigterm",
  exited: "exit",
  unknown: "unknown",
  terminated: "exit",
  failed: "exit",
  killed: "sigkill",
} as const satisfies Record<SaversEnd, ResumeTestStop["ending"]>;

function findEnding(job: JobRecord): ResumeTestStop["ending"] {
  const attempt = activeAttempt(job);
  if (attempt?.parts.some(({ progress }) => progress.kind === "lost")) return "lost";
  return ENDINGS[findSaversEnd(job)];
}
