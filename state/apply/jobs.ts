import type { ApplyResult, CancelJob, CancelLate, LeaveSpot, SubmitJob } from "../../model/command.ts";
import type { JobId } from "../../model/ids.ts";
import { countIndexes, indexesOf, indexesOutside } from "../../model/index-set.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { specBy, wayFromSpot } from "../../model/job/alternatives.ts";
import { memberId, type JobArray } from "../../model/job/job-array.ts";
import { dropReservation } from "../../model/job/job-reservation.ts";
import {
  isLive,
  isTerminal,
  type ArrayShape,
  type JobRecord,
  type JobSpec,
  type JobSummary,
  type Outcome,
  type Submission,
} from "../../model/job/job.ts";
import { withLinks, type Link } from "../../model/job/link.ts";
import { startsBefore } from "../../model/job/time-limits.ts";
import { cancelQueuedTasks } from "../cancel-tasks.ts";
import { brokenDependency, findWaits, followTasks, letFollow } from "../dependencies.ts";
import { whyChainIsBroken, withChain } from "../files/chains.ts";
import { settle, terminating } from "../finish.ts";
import { newJob, submissionOf } from "../new-job.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { inheritedCheckpoints, missingSource } from "../source-jobs.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";
import { pinBestTrials } from "../sweep-outcome.ts";
import { enterJob, moveJob } from "../transition.ts";
import { nameJob, whyNotNew } from "./resources.ts";
import { whyNotWhole } from "../components.ts";

/** The end of an array decides the dependency of each of them, in one command. */
const AFTERCORR_TASKS_MAX = 2_500;

/** The same request id always names the same job or array, even long after that has ended. */
export function submitJob(state: State, command: SubmitJob): ApplyResult {
  const known = state.madeByRequest(command.requestId);
  if (known !== null) return { kind: "job", job: known };

  const links: Link<JobId>[] = [];
  for (const link of command.links ?? []) {
    const source = state.madeByRequest(link.source);
    if (source === null) return stale(`a job that ${command.spec.name} waits for was not queued`);
    links.push({ ...link, source });
  }
  const { hold, ...asked } = command.spec;
  const held = hold && { by: command.submittedBy };
  const spec = pinBestTrials(state, withLinks(asked, links));
  if (typeof spec === "string") return refused("impossible", spec);
  const { array, resource } = command;
  const taken = resource === undefined ? null : whyNotNew(state, resource);
  if (taken !== null) return taken;
  const broken = whySourceIsBroken(state, spec, command.at, array);
  if (broken !== null) return refused("impossible", broken);
  const submission = withChain(state, submissionOf(state, { ...command, spec }));
  const lacking = whyChainIsBroken(state, { ...submission, ...array });
  if (lacking !== null) return refused("impossible", lacking);
  const waits = findWaits(state, { ...submission, ...array });
  if (array === undefined)
    enterJob(state, {
      ...newJob(submission, waits),
      ...(!spec.resumes?.isAwaited && inheritedCheckpoints(state, spec)),
      ...(held && { held }),
    });
  else
    state.putArray({
      ...submission,
      ...array,
      ...waits,
      together: array.indexes,
      cancelled: null,
      ...(held && { holds: [{ held, indexes: array.indexes }] }),
    });
  followTasks(state, submission.id, command.at);
  if (resource !== undefined) nameJob(state, resource, submission.id, command.at);
  return { kind: "job", job: submission.id };
}

/** Null unless a job that this one waits for, or starts from, is unknown, has failed or was removed. */
export function whySourceIsBroken(
  view: StateView,
  spec: JobSpec,
  now: number,
  array?: ArrayShape,
): string | null {
  const ofTasks = spec.after?.find(({ rule }) => rule === "aftercorr");
  if (ofTasks !== undefined && array === undefined)
    return `aftercorr is for the tasks of an array; to wait for all of job ${ofTasks.job}, use afterok:${ofTasks.job}`;
  if (ofTasks !== undefined && countIndexes(array?.indexes ?? []) > AFTERCORR_TASKS_MAX)
    return `an array with aftercorr has at most ${AFTERCORR_TASKS_MAX} tasks; submit it in parts`;
  return (
    brokenDependency(view, spec) ??
    missingCounterpart(view, spec, array) ??
    missingSource(view, spec, now, array?.indexes)
  );
}

function missingCounterpart(
  view: StateView,
  { after = [], inputsFrom }: JobSpec,
  array?: ArrayShape,
): string | null {
  for (const { rule, job } of after) {
    if (rule !== "aftercorr" || inputsFrom?.includes(job) !== true) continue;
    const [index] = indexesOutside(array?.indexes ?? [], [view.array(job)?.indexes ?? []]);
    if (index !== undefined)
      return `task ${index} has no inputs, because job ${job} has no task ${index}; give both arrays the same indexes`;
  }
  return null;
}

/** A queued job is cancelled at once, and an active job once its attempt is proven gone. */
export function cancelJob(state: State, command: CancelJob): ApplyResult {
  return once(state, command.requestId, () => {
    const ofPart = whyNotWhole(state.jobs.get(command.job));
    if (ofPart !== null) return refused("impossible", ofPart);
    const array = state.array(command.job);
    if (array !== undefined) return cancelArray(state, command, array);
    const started = command.onlyQueued && whyNotQueued(state, command.job);
    return started ? refused("impossible", started) : cancel(state, command, command.job);
  });
}

/** Null unless the job has nodes. */
function whyNotQueued(view: StateView, id: JobId): string | null {
  const kind = view.liveJob(id)?.state.kind ?? "queued";
  return kind === "queued"
    ? null
    : `job ${id} is ${kind} by now, and was not cancelled; to cancel it: gpumesh job cancel ${id}`;
}

/** Ends all members that have not ended yet. */
function cancelArray(state: State, command: CancelJob, array: JobArray): ApplyResult {
  const { at, by } = command;
  const isWaiting = array.together.length > 0 && array.cancelled === null;
  const apart = [...indexesOf(array.indexes)]
    .flatMap((index) => state.jobs.get(memberId(array.id, index)) ?? [])
    .filter((job) => (command.onlyQueued ? job.state.kind === "queued" : !isTerminal(job.state)));
  if (!isWaiting && apart.length === 0)
    return refused(
      "impossible",
      `job ${array.id} cannot be cancelled: all of its array tasks have ${command.onlyQueued ? "started" : "ended"}`,
    );
  const reason = `cancelled by ${by}`;
  if (isWaiting) state.putArray({ ...array, cancelled: { at, reason } });
  cancelQueuedTasks(state, array, at, reason);
  // A member that is already ending keeps its outcome.
  for (const job of apart) if (job.state.kind !== "queued") cancel(state, command, job.id);
  return APPLIED;
}

/** Ends the members that have no record of their own. */
export function cancelRest(state: State, array: JobArray, at: number, reason: string): void {
  const cancelled = { ...array, cancelled: { at, reason } };
  state.putArray(cancelled);
  letFollow(state, cancelled, at);
}

/**
 * One command ends at most this many jobs and arrays, so that applying it does not take long. Another command ends
 * the rest.
 */
const LATE_AT_ONCE_MAX = 1_000;

/** Ends waiting jobs and arrays that can no longer meet their deadline. */
export function cancelLate(state: State, { at }: CancelLate): ApplyResult {
  const late: Submission[] = [];
  for (const one of state.waitingWithDeadline()) {
    if ((startsBefore(one) ?? Infinity) > at || late.length === LATE_AT_ONCE_MAX) break;
    late.push(one);
  }
  if (late.length === 0) return stale("nothing that waits is too late for its deadline");
  for (const { id, spec } of late) {
    const reason = missedDeadline(spec);
    const array = state.array(id);
    const job = state.liveJob(id);
    // The end of one job may already have cancelled another that waited for it.
    if (array?.cancelled === null) cancelRest(state, array, at, reason);
    if (job?.state.kind === "queued")
      moveJob(state, { ...job, state: { kind: "cancelled", endedAt: at, reason } });
  }
  return APPLIED;
}

export function leaveSpot(state: State, { at, job: id, reason }: LeaveSpot): ApplyResult {
  const job = state.liveJob(id);
  const way = job === undefined ? null : wayFromSpot(job.spec);
  if (job === undefined || way === null) return stale(`job ${id} does not prefer spot machines now`);
  if (job.state.kind === "queued") {
    const placeless = dropReservation(job.state);
    moveJob(state, { ...job, spec: specBy(job.spec, way), state: { ...placeless, because: reason } });
  } else if (job.state.kind === "starting" || job.state.kind === "running") {
    const outcome: Outcome = { kind: "retry", cause: { kind: "move" }, reason };
    settle(state, job, terminating(job.state, job.state.attempt, outcome), at);
  } else return stale(`job ${id} is ending`);
  return APPLIED;
}

function missedDeadline({ deadline = 0, maxRunSeconds }: JobSpec): string {
  const takes = maxRunSeconds === undefined ? "" : `: it may run for ${maxRunSeconds} s`;
  return `it could not be over by its deadline, ${formatInstant(deadline)}${takes}`;
}

export function cancel(
  state: State,
  { at, by, now }: Pick<CancelJob, "at" | "by" | "now">,
  id: JobId,
): ApplyResult {
  const job = state.job(id);
  if (job === undefined && state.sweeps.has(id))
    return refused("not-found", `${id} is a sweep, not a job; to stop it: gpumesh sweep stop ${id}`);
  if (job === undefined) return refused("not-found", `there is no job ${id}`);
  if (!isLive(job)) return refuseEnded(job);

  const reason = `cancelled by ${by}`;
  const outcome: Outcome = { kind: "cancel", reason };
  const grace = now === true ? { graceMs: 0 } : {};
  switch (job.state.kind) {
    case "queued":
      moveJob(state, { ...job, state: { kind: "cancelled", endedAt: at, reason } });
      return APPLIED;
    case "starting":
    case "running":
      settle(state, job, { ...terminating(job.state, job.state.attempt, outcome), ...grace }, at);
      return APPLIED;
    case "terminating": {
      const { outcome: standing } = job.state;
      const hasTime = job.state.graceMs !== 0;
      if (standing.kind !== "retry" && !(hasTime && now === true)) {
        const nextStep = hasTime ? `; to end it now: gpumesh job cancel ${id} --now` : "";
        return refused("impossible", alreadyEnding(job, standing) + nextStep);
      }
      const next = { ...job.state, outcome: standing.kind === "retry" ? outcome : standing, ...grace };
      settle(state, job, next, at);
      return APPLIED;
    }
    case "succeeded":
    case "failed":
    case "cancelled":
      return refuseEnded(job);
  }
}

function refuseEnded({ id, state: { kind } }: JobSummary): ApplyResult {
  const ended = kind === "cancelled" ? "been cancelled" : kind;
  return refused("impossible", `job ${id} cannot be cancelled: it has already ${ended}`);
}

function alreadyEnding(job: JobRecord, outcome: Exclude<Outcome, { kind: "retry" }>): string {
  const what = { succeed: "has succeeded", fail: "has failed", cancel: "is being cancelled" }[outcome.kind];
  return `job ${job.id} cannot be cancelled: it ${what}, and its processes are being stopped`;
}
