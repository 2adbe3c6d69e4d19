import { isAboutToGo } from "../early-release.ts";
import { withReadEvidence } from "../resume-test.ts";
import { withEarlierWorkLost } from "../unread-checkpoint.ts";
import { lastDeclaredAt, takesSnapshots } from "../../model/job/declared-saves.ts";
import type { ApplyResult, NoteCheckpoint, ReportPart } from "../../model/command.ts";
import { DISK_FILLED_BY, hasFailedSince, type PartReport } from "../../model/job/part-report.ts";
import { cutOffPart } from "../../model/node/network-survey.ts";
import type { CheckpointRecord } from "../../model/job/checkpoint.ts";
import { allTasksDone } from "../../model/job/tasks-done.ts";
import { partHasTasks } from "../../model/job/ranks.ts";
import {
  isLive,
  type Attempt,
  type JobRecord,
  type JobState,
  type JobSummary,
  type Outcome,
  type Part,
  type ReportedExit,
} from "../../model/job/job.ts";
import { located } from "../artifacts/holders.ts";
import { endEngineOutage, noteEngineOutage } from "../cloud/engine-outage.ts";
import {
  isGone,
  settle,
  terminating,
  withAttempt,
  withPart,
  withProgress,
  type ActiveState,
} from "../finish.ts";
import { gpuFailure } from "../nodes/gpu-failure.ts";
import { afterOutage, interrupted, INFRASTRUCTURE_EXIT_CODE } from "../interruption.ts";
import {
  classifyExits,
  ownFailure,
  findCulprit,
  refusedPreparation,
  unlessPeerKilled,
  afterFailure,
} from "../outcome.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { isNewest, isProgress, isSave, withChange, withCheckpoint, withForcedSince } from "../checkpoints.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { takeFolderWarning } from "./folder-warning.ts";
import { takeWarning } from "./job-warning.ts";
import { withFinalReading } from "./early-stopping.ts";
import { sumGpuTimes } from "../../model/job/gpu-time.ts";
import { afterLostUpload } from "../artifacts/lost.ts";
import { pinImage } from "./pin-image.ts";
import { withDetails, type EndedDetails } from "../../model/job/job-change.ts";
import { afterRefusalForSpace, withRefusalForSpace } from "./disk-shortages.ts";
import { inComponent } from "../../model/job/components.ts";
import { listLiveRecords } from "../components.ts";
import { startGang } from "./start-gang.ts";
import { numberSave, withoutExpiredHolds } from "../numbered-saves.ts";

type Running = Extract<JobState, { readonly kind: "running" }>;
type Report<Kind> = Extract<PartReport, { readonly kind: Kind }>;

/** The part that a report is about, with its job and its state. */
interface Context {
  readonly state: State;
  readonly job: JobRecord;
  readonly current: ActiveState;
  readonly part: Part;
  readonly at: number;
}

/**
 * Accepts a node's report on its part, if the report carries the attempt's fence. The progress of a part only moves
 * forward: a report of an earlier or known state is a repeat and changes nothing.
 */
export function reportPart(state: State, command: ReportPart): ApplyResult {
  const job = state.jobs.get(command.job);
  if (job === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(job) || !("attempt" in job.state))
    return stale(`job ${job.id} is ${job.state.kind}, it has no active attempt`);
  const { attempt } = job.state;
  const { epoch, index } = attempt.fence;
  if (command.attempt !== attempt.number || command.fence.epoch !== epoch || command.fence.index !== index) {
    return stale(`job ${job.id} is at attempt ${attempt.number} with fence (${epoch}, ${index})`);
  }
  const part = attempt.parts.find((candidate) => candidate.node === command.node);
  if (part === undefined) return stale(`node ${command.node} has no part in job ${job.id}`);
  if (part.progress.kind === "lost") return stale(`the part of job ${job.id} on node ${part.node} was lost`);

  const { at } = command;
  const sampled = { ...job, ...sumGpuTimes(job.gpuTime, command.gpuTime) };
  const result = take({ state, job: sampled, current: job.state, part, at }, command.report);
  if (command.thenStart === true)
    startGang(state, { kind: "startGang", at, job: job.id, attempt: attempt.number });
  return result;
}

function take(context: Context, report: PartReport): ApplyResult {
  switch (report.kind) {
    case "prepared":
      return takePrepared(context, report);
    case "refused":
      return takeRefused(context, report);
    case "saved":
      return takeSaved(context, report);
    case "exited":
      return takeExited(context, report.exits);
    case "released":
      return takeReleased(context);
    case "stopped": {
      const { reading, copyMs = 0, ...stopped } = report;
      const { state, job, current } = context;
      const measured = reading ? withFinalReading(state, job, current, reading) : job;
      const credited = { ...measured, ...creditLastCopy(context, copyMs) };
      return takeStopped({ ...context, job: credited, current: withCopyTime(context, copyMs) }, stopped);
    }
  }
}

function takePrepared(
  { state, job, current, part, at }: Context,
  { kind, restoreMs = 0, fetchMs = 0, image, ...network }: Report<"prepared">,
): ApplyResult {
  if (part.progress.kind !== "assigned") return APPLIED;
  if (job.spec.container) endEngineOutage(state, part.node);
  const attempt = {
    ...withProgress(current.attempt, { ...part, ...(image && { image }) }, { kind }),
    ...network,
    ...(restoreMs > (current.attempt.restoreMs ?? 0) && { restoreMs }),
    ...(fetchMs > (current.attempt.fetchMs ?? 0) && { fetchMs }),
  };
  const pinned = pinImage(state, job, withAttempt(current, attempt));
  settle(state, { ...pinned, state: job.state }, pinned.state, at);
  return APPLIED;
}

/** A user or a program says that the job has saved its work. */
export function noteCheckpoint(
  state: State,
  { job: id, at, step, change, folderWarning, warning }: NoteCheckpoint,
): ApplyResult {
  const job = state.job(id);
  if (job === undefined) return refused("not-found", `there is no job ${id}`);
  if (warning !== undefined) return takeWarning(state, job, warning);
  if (folderWarning !== undefined) return takeFolderWarning(state, job, folderWarning, at);
  if (change?.kind === "adopted" && !isLive(job)) return adoptAfterEnd(state, job, change.step, change.ended);
  // A record of its own would let a waiting task pass its array's limit.
  if (change !== undefined && !state.jobs.has(id)) return stale(`job ${id} waits in its array`);
  if (change !== undefined) {
    const changed = isLive(job) ? withChange(withReadEvidence(job, change), change) : null;
    if (changed === null) return stale(`job ${id} is ${job.state.kind}, at attempt ${job.attempts}`);
    moveJob(state, change.kind === "unread" ? withEarlierWorkLost(changed) : changed);
    return APPLIED;
  }
  if (step !== undefined) return takeStep(state, job, step, at);
  if (!isLive(job) || job.state.kind !== "running")
    return refused("impossible", `job ${id} is ${job.state.kind}: only a running job can save a checkpoint`);
  moveJob(state, withMark(saved(job, job.state, at), at));
  return APPLIED;
}

/** The job has run again after the end that the restored state knows. It keeps that outcome. */
function adoptAfterEnd(
  state: State,
  summary: JobSummary,
  step: CheckpointRecord,
  ended?: EndedDetails,
): ApplyResult {
  const job = withDetails(summary, ended);
  if (job === null || job.removed !== undefined || !isNewest(job, step))
    return stale(`job ${summary.id} has changed since its checkpoint was reported`);
  state.putJob({ ...job, steps: withCheckpoint(job, step) });
  return APPLIED;
}

/** The job may be about to end: then the step was its last act. */
function takeStep(state: State, job: JobSummary, step: CheckpointRecord, at: number): ApplyResult {
  const { state: current } = job;
  if (!isLive(job) || !("attempt" in current) || current.attempt.number !== step.attempt)
    return stale(`job ${job.id} is not at attempt ${step.attempt}`);
  const { step: record, count } = numberSave(job, withForcedSince(job, step));
  const held = withoutExpiredHolds(job, at);
  const { checkpointProblem: _, ...next } = {
    ...held,
    ...count,
    steps: withCheckpoint(held, record, lastReplicated(state, job, step)),
  };
  const savedAt = Math.min(step.at, at);
  if (current.kind === "running" && isProgress(step)) moveJob(state, saved(next, current, savedAt));
  else moveJob(state, isSave(step) ? { ...next, ...creditFinalSave(job, savedAt) } : next);
  return APPLIED;
}

/** The next attempt resumes from a save of the grace period, so the work up to it is not lost. */
function creditFinalSave(job: JobRecord, savedAt: number): Partial<JobRecord> {
  const { state, steps, savedRunMs = 0, savingAttempts = 0 } = job;
  if (state.kind !== "terminating" || state.outcome.kind !== "retry" || state.startedAt === null) return {};
  const before = steps?.findLast((step) => step.attempt === state.attempt.number && isProgress(step));
  return {
    savedRunMs: savedRunMs + Math.max(0, savedAt - (before?.at ?? state.startedAt)),
    savingAttempts: savingAttempts + (before === undefined ? 1 : 0),
  };
}

/** The newest save with two copies of each part. It stays while newer ones have only one. */
function lastReplicated(
  state: State,
  { steps = [] }: JobRecord,
  step: CheckpointRecord,
): CheckpointRecord | undefined {
  const isReplicated = (one: CheckpointRecord): boolean =>
    one.parts.every((part) => located(state, part).nodes.length > 1);
  return [...steps, step].findLast((one) => isProgress(one) && isReplicated(one));
}

/** Saves that are closer together count as one, because several ranks or users may report the same save. */
export const SAVE_GAP_MIN_MS = 60_000;

function saved(job: JobRecord, running: Running, at: number): JobRecord {
  const gapMs = at - (running.savedAt ?? running.startedAt);
  return {
    ...job,
    state: { ...running, savedAt: at },
    savedRunMs: (job.savedRunMs ?? 0) + Math.max(0, gapMs),
    savingAttempts: (job.savingAttempts ?? 0) + (running.savedAt === undefined ? 1 : 0),
    ...(gapMs < SAVE_GAP_MIN_MS ? {} : { saveGapMs: gapMs }),
  };
}

function takeSaved(
  { state, job, current, at }: Context,
  { at: savedAt, tookMs, unsavedFrom }: Report<"saved">,
): ApplyResult {
  if (current.kind !== "running") return APPLIED;
  const timed = tookMs === undefined ? job : { ...job, saveMs: tookMs };
  // Only what is copied is safe.
  const isSafe = job.spec.checkpoint === undefined;
  const isNewer = savedAt > (current.savedAt ?? current.startedAt);
  // The clock of the node may be ahead.
  const markedAt = Math.min(savedAt, at);
  const credited = isSafe && isNewer ? saved(timed, current, markedAt) : timed;
  const isNewMark = savedAt > (lastDeclaredAt(job) ?? current.startedAt);
  const next = isNewMark ? withMark(credited, markedAt, unsavedFrom) : credited;
  if (next !== job) moveJob(state, next);
  return APPLIED;
}

/** Where the mesh takes snapshots, a mark counts only with its snapshot. */
function withMark(job: JobRecord, at: number, unsavedFrom?: number): JobRecord {
  if (takesSnapshots(job.spec)) return job;
  return {
    ...job,
    mark: { attempt: job.attempts, at, ...(unsavedFrom && { unsavedFrom }) },
  };
}

/** Nothing was started on the node, so its part is gone at once. */
function takeRefused(context: Context, report: Report<"refused">): ApplyResult {
  const { state, current, part, at } = context;
  const { kind: _, reason: refusal, outage, blame, neededBytes, isFinal, ...network } = report;
  const reason = inComponent(context.job, refusal);
  if (part.progress.kind === "exited" || part.progress.kind === "stopped") return APPLIED;
  const lacksSpace = neededBytes !== undefined;
  const job = lacksSpace
    ? withRefusalForSpace(
        state,
        context.job,
        { node: part.node, bytes: neededBytes, isFinal: outage === undefined },
        at,
      )
    : context.job;
  if (outage === "engine") noteEngineOutage(state, part.node, at, refusal);
  const attempt = { ...withProgress(current.attempt, part, { kind: "stopped", exits: [] }), ...network };
  if (current.kind === "terminating") {
    settle(state, job, withAttempt(current, attempt), at);
  } else if (lacksSpace) {
    settle(state, job, terminating(current, attempt, afterRefusalForSpace(job, part.node, reason)), at);
  } else if (outage !== undefined) {
    const outcome =
      (outage === "code" ? afterLostUpload(state, job) : null) ?? afterOutage(job, outage, part.node, reason);
    settle(state, job, terminating(current, attempt, outcome), at);
  } else {
    const blamed = attempt.parts[cutOffPart(network.survey) ?? -1] ?? part;
    const outcome = { ...refusedPreparation(job, at, blamed.node, reason, isFinal), ...(blame && { blame }) };
    settle(state, { ...job, refusals: job.refusals + 1 }, terminating(current, attempt, outcome), at);
  }
  return APPLIED;
}

function takeExited(context: Context, exits: readonly ReportedExit[]): ApplyResult {
  const { state, job, current, part, at } = context;
  const { progress } = part;
  if (progress.kind === "stopped") return APPLIED;
  if (progress.kind === "exited") {
    if (!hasFailedSince(progress.exits, exits)) return APPLIED;
  } else if (progress.kind !== "started" || current.kind === "starting") {
    return refused(
      "impossible",
      `job ${job.id} was not started on node ${part.node}, so nothing can have exited`,
    );
  }
  if (exits.length === 0 && partHasTasks(job.spec, current.attempt.parts.indexOf(part))) {
    return refused(
      "impossible",
      `node ${part.node} reports no exit of the tasks that job ${job.id} has there`,
    );
  }

  const attempt = withProgress(current.attempt, part, { kind: "exited", exits });
  if (current.kind === "terminating") {
    settle(state, job, endingStill(context, attempt, exits), at);
    return APPLIED;
  }
  const verdict = classifyExits(job, at, part.node, exits);
  if (verdict.kind === "bad") {
    settle(
      state,
      job,
      terminating(current, attempt, unlessNodeFailed(context, attempt, verdict.outcome)),
      at,
    );
    return APPLIED;
  }
  const outcome = allTasksDone(job, attempt) ? afterLastTask(context, exits) : null;
  settle(state, job, outcome ? terminating(current, attempt, outcome) : withAttempt(current, attempt), at);
  return APPLIED;
}

/** Null while another component works on. A server among components must outlast the others. */
function afterLastTask({ state, job, part }: Context, [exit]: readonly ReportedExit[]): Outcome | null {
  if (job.spec.component !== undefined && job.spec.ready !== undefined) {
    const reason = inComponent(
      job,
      `${exit?.command} on node ${part.node} exited with code 0, but a server must run until the other components have ended`,
    );
    return afterFailure(job, part.node, INFRASTRUCTURE_EXIT_CODE, reason);
  }
  const isDone = ({ id, spec, state: other }: JobRecord): boolean =>
    id === job.id ||
    spec.ready !== undefined ||
    (other.kind === "running" && allTasksDone({ spec }, other.attempt));
  return listLiveRecords(state, job).every(isDone) ? { kind: "succeed" } : null;
}

/** The leader has allowed it with its order to stop, but the node may have got a notice since. */
function takeReleased({ state, job, current, part, at }: Context): ApplyResult {
  const isHeld = current.kind === "terminating" && !isGone(part) && part.releasedAt === undefined;
  if (!isHeld || isAboutToGo(state, part.node)) return APPLIED;
  moveJob(state, {
    ...job,
    state: withAttempt(current, withPart(current.attempt, { ...part, releasedAt: at })),
  });
  return APPLIED;
}

/** The time in which the first node replicates a save of the grace period is no lost work. */
function creditLastCopy({ job, current, part, at }: Context, copyMs: number): Partial<JobRecord> {
  const last = job.steps?.at(-1);
  const isRetried = current.kind === "terminating" && current.outcome.kind === "retry";
  if (!isRetried || part !== current.attempt.parts[0] || last?.attempt !== current.attempt.number) return {};
  const isTakenAtExit = copyMs > 0 && isSave(last) && last.at >= at - copyMs - SNAPSHOT_LEAD_MS;
  return isTakenAtExit ? { savedRunMs: (job.savedRunMs ?? 0) + Math.max(0, at - last.at) } : {};
}

/** The last snapshot may begin before the node has proven that no process is left. */
const SNAPSHOT_LEAD_MS = 2_000;

/** Only the time before an early release counts. */
function withCopyTime({ current, part, at }: Context, reportedMs: number): ActiveState {
  const copyMs = reportedMs - Math.max(0, at - (part.releasedAt ?? at));
  const isLongest = reportedMs > 0 && copyMs > (current.attempt.copyMs ?? 0);
  return isLongest ? withAttempt(current, { ...current.attempt, copyMs }) : current;
}

function takeStopped(context: Context, report: Report<"stopped">): ApplyResult {
  const { exits } = report;
  const { state, job, current, part, at } = context;
  if (isGone(part)) return APPLIED;
  const known = part.progress.kind === "exited" ? part.progress.exits : [];
  const all = exits.length > 0 ? exits : known;
  const attempt = withProgress(current.attempt, part, { ...report, exits: all });
  if (current.kind === "terminating") {
    settle(state, job, endingStill(context, attempt, exits), at);
    return APPLIED;
  }

  const failure = ownFailure(job, part.node, exits);
  if (failure !== null) {
    settle(state, job, terminating(current, attempt, unlessNodeFailed(context, attempt, failure)), at);
  }
  // Its tasks had already succeeded, so the gang loses nothing.
  else if (part.progress.kind === "exited") settle(state, job, withAttempt(current, attempt), at);
  else {
    const reason = `node ${part.node} stopped its part though nobody had ordered it`;
    settle(state, job, terminating(current, attempt, interrupted(job, at, reason)), at);
  }
  return APPLIED;
}

/**
 * A terminating job usually keeps its outcome. But a command that failed by itself turns success into failure, and a
 * failed GPU or a killed peer, which may be noticed later, excuses such a failure.
 */
function endingStill(context: Context, attempt: Attempt, exits: readonly ReportedExit[]): ActiveState {
  const { job, current, part, at } = context;
  const next = withAttempt(current, attempt);
  if (next.kind !== "terminating") return next;
  const { outcome } = next;
  const classified = outcome.kind === "succeed" ? (ownFailure(job, part.node, exits) ?? outcome) : outcome;
  const excused = unlessPeerKilled(job, at, attempt, classified);
  return { ...next, outcome: unlessNodeFailed(context, attempt, excused) };
}

/** If one of its GPUs failed, or another job filled a disk, the attempt counts as interrupted, and the job is not charged. */
function unlessNodeFailed({ state, job, at }: Context, attempt: Attempt, outcome: Outcome): Outcome {
  const failure =
    findCulprit(job, attempt, outcome) === undefined
      ? null
      : (gpuFailure(state, attempt) ?? diskFailure(attempt));
  return failure === null ? outcome : interrupted(job, at, failure);
}

function diskFailure(attempt: Attempt): string | null {
  for (const { node, progress } of attempt.parts) {
    const exit =
      "exits" in progress
        ? progress.exits.find(({ reason }) => reason?.startsWith(DISK_FILLED_BY))
        : undefined;
    if (exit !== undefined) return `${exit.command} on node ${node} failed after ${exit.reason}`;
  }
  return null;
}

/**
 * In a running attempt, a part has exited or stopped only if its tasks succeeded. Any other end would have ended the
 * attempt.
 */
