import { supports } from "../model/format.ts";
import type { JobId } from "../model/ids.ts";
import { indexesOf } from "../model/index-set.ts";
import { memberId, type JobArray } from "../model/job/job-array.ts";
import { isTerminal, isYetToStart, type Dependency, type JobRecord } from "../model/job/job.ts";
import type { Sweep } from "../model/job/sweep.ts";
import type { State } from "./state.ts";
import type { StateView } from "./state-view.ts";
import { isOver, isSkipped, pinBestTrials, whySweepFailed } from "./sweep-outcome.ts";

/**
 * How a job ended. `skipped`: it was cancelled because of the jobs that it waited for. `failed`: any other end
 * without success.
 */
type End = "succeeded" | "failed" | "skipped";

/** How a job, or an array or sweep as a whole, has ended. `open` if it has not; undefined if nothing has this number. */
export function endOf(view: StateView, id: JobId): "open" | End | undefined {
  const sweep = view.sweeps.get(id);
  if (sweep !== undefined) {
    if (!isOver(view, sweep)) return "open";
    if (supports(view, "sweepDependencies") && isSkipped(view, sweep)) return "skipped";
    return whySweepFailed(view, sweep) === null ? "succeeded" : "failed";
  }
  const array = view.array(id);
  const job = view.job(id);
  if (array === undefined && job === undefined) return undefined;
  const cancelled = array?.cancelled ?? (job?.state.kind === "cancelled" ? job.state : null);
  if (cancelled?.skipped === true) return "skipped";
  const kinds = array === undefined ? [job?.state.kind ?? "queued"] : [...view.memberCounts(array).keys()];
  if (!kinds.every((kind) => isTerminal({ kind }))) return "open";
  return kinds.every((kind) => kind === "succeeded") ? "succeeded" : "failed";
}

/** `started`: the job has run and not ended. Of an array, each task has run or ended. */
type Progress = "open" | "started" | End;

function progressOf(view: StateView, id: JobId): Progress | undefined {
  const end = endOf(view, id);
  if (end !== "open") return end;
  const [array, job] = [view.array(id), view.job(id)];
  const isWaiting = array ? view.hasTasksToStart(array) : job === undefined || isYetToStart(job);
  return isWaiting ? "open" : "started";
}

function isUndecided({ rule }: Dependency, progress: Progress | undefined): boolean {
  return progress === "open" || (progress === "started" && rule !== "afterstart");
}

/** The dependencies that are not decided yet; undefined if there are none. */
export function openDependencies(
  view: StateView,
  after: readonly Dependency[] | undefined,
): readonly Dependency[] | undefined {
  const open = after?.filter((one) => isUndecided(one, progressOf(view, one.job))) ?? [];
  return open.length === 0 ? undefined : open;
}

/** Why the job could never run; null if it could. */
export function brokenDependency(view: StateView, after: readonly Dependency[] = []): string | null {
  for (const dependency of after) {
    const { array, index } = dependency.member ?? {};
    if (array !== undefined && view.job(dependency.job)?.spec.member?.array !== array)
      return `array ${array} has no task ${index}`;
    if (view.sweeps.has(dependency.job) && !supports(view, "pipelines"))
      return `cannot wait for sweep ${dependency.job}: some nodes run an older gpumesh; upgrade them: gpumesh mesh upgrade`;
    if (view.sweeps.has(dependency.job) && dependency.rule === "afterstart")
      return `afterstart takes a job or an array, but ${dependency.job} is a sweep`;
    const end = endOf(view, dependency.job);
    if (end === undefined) return `there is no job ${dependency.job}`;
    if (end !== "open" && !holds(dependency, end)) return neverHolds(view, dependency, end);
  }
  return null;
}

/**
 * Releases the jobs that have waited for this job, or for the array or sweep that starts or ends with it. A job whose
 * dependency can no longer hold is cancelled, and so are the jobs that wait for that one.
 */
export function letFollow(state: State, first: JobRecord | JobArray | Sweep, at: number): void {
  const ended = [first.id];
  /** Arrays that this call cancels. Their remaining members end with them. */
  const isWhole = new Set<JobId>("together" in first ? [first.id] : []);
  // The loop adds to this list while it runs, because a chain of jobs may be long.
  for (const id of ended) {
    if (isWhole.has(id)) ended.push(...followedMembers(state, id));
    isWhole.delete(id);
    const progress = progressOf(state, id);
    if (progress === "open" || progress === undefined) continue;
    const { member, trial } = state.job(id)?.spec ?? {};
    if (member !== undefined) ended.push(member.array);
    if (trial !== undefined) ended.push(trial.sweep);
    // Sorted, so that all replicas use the same order, whatever the order of their records.
    for (const dependent of [...state.dependentsOf(id)].toSorted((a, b) => a - b)) {
      if (!goOn(state, { dependent, target: id, progress, at })) continue;
      ended.push(dependent);
      if (state.array(dependent) !== undefined) isWhole.add(dependent);
    }
  }
}

/** The members without a record of their own that other jobs wait for. They end with their array. */
function followedMembers(state: State, id: JobId): readonly JobId[] {
  const { together = [] } = state.array(id) ?? {};
  return [...indexesOf(together)]
    .map((index) => memberId(id, index))
    .filter((member) => !Iterator.from(state.dependentsOf(member)).next().done);
}

interface TargetProgress {
  readonly dependent: JobId;
  readonly target: JobId;
  readonly progress: Exclude<Progress, "open">;
  readonly at: number;
}

/** True if this ended the dependent job. */
function goOn(state: State, { dependent, target, progress, at }: TargetProgress): boolean {
  const array = state.array(dependent);
  const job = state.liveJob(dependent);
  const queued = job?.state.kind === "queued" ? job.state : null;
  if (array !== undefined && array.cancelled !== null) return false;
  const waitsFor = array?.waitsFor ?? queued?.waitsFor ?? [];
  const isDecided = (one: Dependency): boolean => one.job === target && !isUndecided(one, progress);
  const own = waitsFor.filter(isDecided);
  const asked = (array ?? job)?.spec;
  if (asked === undefined || own.length === 0) return false;
  const [broken] =
    progress === "started"
      ? []
      : own.filter((one) => !holds(one, progress)).map((one) => neverHolds(state, one, progress));
  const left = waitsFor.filter((one) => !isDecided(one));
  const rest = left.length === 0 ? {} : { waitsFor: left };
  const outcome = broken ?? pinBestTrials(state, asked);
  const isCancelled = typeof outcome === "string";
  const [spec, reason] = isCancelled ? [asked, outcome] : [outcome, ""];
  const why = { reason, ...(supports(state, "skippedJobs") ? { skipped: true as const } : {}) };
  if (array !== undefined) {
    const { waitsFor: _, ...others } = array;
    state.putArray({
      ...others,
      ...rest,
      spec,
      cancelled: isCancelled ? { at, ...why } : null,
    });
  } else if (job !== undefined && queued !== null) {
    const { waitsFor: _, ...others } = queued;
    const next = isCancelled ? ({ kind: "cancelled", endedAt: at, ...why } as const) : { ...others, ...rest };
    state.putJob({ ...job, spec, state: next });
  }
  return isCancelled;
}

function holds({ rule }: Dependency, end: End): boolean {
  if (rule === "afterstart") return true;
  if (end === "skipped") return false;
  return rule === "after" || (rule === "afterok") === (end === "succeeded");
}

const WHAT_ENDED: Readonly<Record<End, string>> = {
  succeeded: "has succeeded",
  failed: "has not succeeded",
  skipped: "never began, because of what it waited for",
};

/** The reason is stored, so voters of all versions must word it alike. */
function neverHolds(view: StateView, { rule, job }: Dependency, end: End): string {
  const sweep = view.sweeps.get(job);
  const cause = sweep && end === "failed" && whySweepFailed(view, sweep);
  const ended = `${sweep ? "sweep" : "job"} ${job} ${WHAT_ENDED[end]}`;
  const never = supports(view, "poolRules") ? "can never be satisfied" : "can not hold";
  return `${rule}:${job} ${never}: ${ended}${cause ? ` (${cause})` : ""}`;
}
