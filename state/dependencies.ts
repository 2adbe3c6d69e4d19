import type { JobId } from "../model/ids.ts";
import { contains, indexesOf, indexSet, without } from "../model/index-set.ts";
import { followsByTask, memberId, toTaskDependency, type JobArray } from "../model/job/job-array.ts";
import {
  isTerminal,
  isYetToStart,
  type Dependency,
  type JobRecord,
  type JobSpec,
  type Submission,
  type Wait,
} from "../model/job/job.ts";
import { whyOnlyPreparation } from "../model/job/resumption.ts";
import { isReady } from "../model/job/server.ts";
import type { Sweep } from "../model/job/sweep.ts";
import { hasTooManyFailedItems, stateOfArray } from "./array-outcome.ts";
import { whyCannotAwaitServers } from "./servers.ts";
import { findNamesake } from "./singleton.ts";
import { skipTasks } from "./skipped-tasks.ts";
import type { State } from "./state.ts";
import type { StateView } from "./state-view.ts";
import { isOver, isSkipped, pinBestTrials, whySweepFailed } from "./sweep-outcome.ts";
import { whyNotWhole } from "./components.ts";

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
    if (isSkipped(view, sweep)) return "skipped";
    return whySweepFailed(view, sweep) === null ? "succeeded" : "failed";
  }
  const array = view.array(id);
  const job = view.job(id);
  if (array === undefined && job === undefined) return undefined;
  const cancelled = array?.cancelled ?? (job?.state.kind === "cancelled" ? job.state : null);
  if (cancelled?.skipped === true) return "skipped";
  const kind = array === undefined ? (job?.state.kind ?? "queued") : stateOfArray(view, array);
  if (!isTerminal({ kind })) return "open";
  return kind === "succeeded" && !hasTooManyFailedItems(view, id) ? "succeeded" : "failed";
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

function isUndecided(view: StateView, { rule, job }: Dependency, progress: Progress | undefined): boolean {
  if (progress !== "started") return progress === "open";
  return rule === "ready" ? !isReady(view.job(job)) : rule !== "afterstart";
}

/** The dependencies that are not decided yet. */
export function openDependencies(view: StateView, spec: JobSpec): readonly Dependency[] {
  return [...listDependencies(view, spec), ...findResumed(view, spec)].filter((one) =>
    isUndecided(view, one, progressOf(view, one.job)),
  );
}

/** Why this dependency on a job, or on an array or sweep as a whole, can never hold; null if it does or may. */
export function whyUnmet(view: StateView, dependency: Dependency): string | null {
  const end = endOf(view, dependency.job) ?? "open";
  return end === "open" || holds(dependency, end) ? null : neverHolds(view, dependency, end);
}

/** The field `waitsFor` of a job that enters the queue, or of a new array, which then needs `followTasks`. */
export function findWaits(
  view: StateView,
  one: Submission & Partial<Pick<JobArray, "indexes">>,
): { readonly waitsFor?: readonly Wait[] } {
  const { spec, indexes } = one;
  const ofTasks = indexes ? (spec.after ?? []).filter(({ rule }) => rule === "aftercorr") : [];
  return withWaits([
    ...openDependencies(view, spec).filter((other) => !ofTasks.includes(other)),
    ...ofTasks.flatMap(({ job }) => {
      const ruleOf = (index: number) => chooseTaskRule(view, job, index);
      const byRule = Map.groupBy(indexesOf(indexes ?? []), ruleOf);
      return [...byRule].map(([rule, tasks]) => ({ rule, job, indexes: indexSet(tasks) }));
    }),
    ...findNamesake(view, one),
  ]);
}

/** The job or array whose checkpoints this one will take. It is not in `after`, so it brings no files and no update drops it. */
function findResumed(view: StateView, spec: JobSpec): readonly Dependency[] {
  if (!spec.resumes?.isAwaited) return [];
  const { job } = spec.resumes;
  const member = view.job(job)?.spec.member;
  const awaited = spec.member && member ? { job: member.array } : { job, ...(member && { member }) };
  return followsByTask(spec, awaited.job) ? [] : [{ rule: "after", ...awaited }];
}

/** A job that could only fail at its start must not wait for nodes, or preempt others. */
function whyNothingToResume(view: StateView, { resumes }: JobSpec): string | undefined {
  const source = resumes?.isAwaited && view.job(resumes.job);
  if (!source || !isTerminal(source.state)) return undefined;
  if (source.steps === undefined) return `job ${source.id}, which it was to resume, ended with no checkpoint`;
  const why = whyOnlyPreparation(source);
  return why === null ? undefined : `it cannot resume: ${why}`;
}

function withWaits(waitsFor: readonly Wait[]): { readonly waitsFor?: readonly Wait[] } {
  return waitsFor.length === 0 ? {} : { waitsFor };
}

/** As in Slurm, a task without a counterpart waits for the whole. */
function chooseTaskRule(view: StateView, source: JobId, index: number): Dependency["rule"] {
  return contains(view.array(source)?.indexes ?? [], index) ? "aftercorr" : "afterok";
}

function listDependencies(view: StateView, { after = [], member }: JobSpec): readonly Dependency[] {
  return after.map((one) =>
    member !== undefined && one.rule === "aftercorr"
      ? toTaskDependency({ ...one, rule: chooseTaskRule(view, one.job, member.index) }, member.index)
      : one,
  );
}

/** Why the job could never run; null if it could. */
export function brokenDependency(view: StateView, spec: JobSpec): string | null {
  for (const dependency of listDependencies(view, spec)) {
    const { array, index } = dependency.member ?? {};
    if (array !== undefined && view.job(dependency.job)?.spec.member?.array !== array)
      return `array ${array} has no task ${index}`;
    if (view.sweeps.has(dependency.job) && dependency.rule === "afterstart")
      return `afterstart takes a job or an array, but ${dependency.job} is a sweep`;
    if (endOf(view, dependency.job) === undefined) return `there is no job ${dependency.job}`;
    const ofPart = whyNotWhole(view.jobs.get(dependency.job));
    if (ofPart !== null) return ofPart;
    // It is decided for each task.
    if (dependency.rule === "aftercorr") continue;
    const why = whyUnmet(view, dependency);
    if (why !== null) return why;
  }
  return whyCannotAwaitServers(view, spec);
}

/**
 * Releases the jobs that have waited for this job, or for the array or sweep that starts or ends with it. A job whose
 * dependency can no longer hold is cancelled, and so are the jobs that wait for that one.
 */
export function letFollow(state: State, first: Pick<JobRecord, "id"> | JobArray | Sweep, at: number): void {
  const ended = [first.id];
  /** Arrays of which any number of tasks may have ended. */
  const isWhole = new Set<JobId>("together" in first ? [first.id] : []);
  const follow = (source: JobId, only?: number): void => {
    for (const dependent of sortDependents(state, source)) {
      if (!followTasks(state, dependent, at, source, only)) continue;
      if (only === undefined) isWhole.add(dependent);
      ended.push(only === undefined ? dependent : memberId(dependent, only));
    }
  };
  // The loop adds to this list while it runs, because a chain of jobs may be long.
  for (const id of ended) {
    const progress = progressOf(state, id);
    if (isWhole.has(id)) for (const member of followedMembers(state, id)) ended.push(member);
    if (isWhole.delete(id) || (progress !== "open" && progress !== "started")) follow(id);
    if (progress === "open" || progress === undefined) continue;
    const { member, trial } = state.job(id)?.spec ?? {};
    if (member !== undefined && progress !== "started") follow(member.array, member.index);
    if (member !== undefined) ended.push(member.array);
    if (trial !== undefined) ended.push(trial.sweep);
    for (const dependent of sortDependents(state, id)) {
      if (!goOn(state, { dependent, target: id, progress, at })) continue;
      ended.push(dependent);
      if (state.array(dependent) !== undefined) isWhole.add(dependent);
    }
  }
}

/** All replicas use the same order, whatever the order of their records. */
function sortDependents(view: StateView, id: JobId): readonly JobId[] {
  return [...view.dependentsOf(id)].toSorted((a, b) => a - b);
}

/**
 * Decides the dependencies that only some tasks of an array have. True if this has cancelled a task.
 *
 * @param source the only job or array that may have ended, or whose tasks may have
 * @param only the index of the only task whose counterpart may have ended
 */
export function followTasks(state: State, id: JobId, at: number, source?: JobId, only?: number): boolean {
  const array = state.array(id);
  if (array?.cancelled !== null) return false;
  const { waitsFor: before = [], ...others } = array;
  const broken: { readonly wait: Wait; readonly end: End; readonly tasks: readonly number[] }[] = [];
  let hasChanged = false;
  const waitsFor = before.flatMap((wait) => {
    const { indexes: awaited, job } = wait;
    if (awaited === undefined || job !== (source ?? job)) return wait;
    if (only !== undefined && !contains(awaited, only)) return wait;
    const byEnd =
      only === undefined
        ? Map.groupBy(indexesOf(awaited), readEnds(state, wait))
        : new Map([[endForTask(state, wait, only), [only]]]);
    for (const [end, tasks] of byEnd)
      if (end !== "open" && end !== "succeeded") broken.push({ wait, end, tasks });
    if (byEnd.keys().every((end) => end === "open")) return wait;
    hasChanged = true;
    const indexes = only === undefined ? indexSet(byEnd.get("open") ?? []) : without(awaited, only);
    return indexes.length === 0 ? [] : { ...wait, indexes };
  });
  if (!hasChanged) return false;
  state.putArray({ ...others, ...withWaits(waitsFor) });
  let hasSkipped = false;
  for (const { wait, end, tasks } of broken) {
    const now = state.array(id) ?? array;
    // A task with a record of its own has taken its dependencies along.
    const indexes = tasks.filter((index) => contains(now.together, index));
    if (indexes.length === 0) continue;
    const explain = (index?: number): string =>
      neverHolds(state, index === undefined ? wait : toTaskDependency(wait, index), end);
    skipTasks(state, now, { at, indexes, explain });
    hasSkipped = true;
  }
  return hasSkipped;
}

function endForTask(view: StateView, wait: Wait, index: number): "open" | End {
  return endOf(view, toTaskDependency(wait, index).job) ?? "open";
}

/** `endForTask` for many tasks. Counterparts that are stored together have ended alike, so one stands for all. */
function readEnds(view: StateView, wait: Wait): (index: number) => "open" | End {
  if (wait.rule !== "aftercorr") {
    const end = endOf(view, wait.job) ?? "open";
    return () => end;
  }
  const { together = [], skipped = [] } = view.array(wait.job) ?? {};
  const known = new Map<number, "open" | End>();
  for (const indexes of [together, ...skipped.map((tasks) => tasks.indexes)]) {
    const end = endForTask(view, wait, indexes[0]?.first ?? 0);
    for (const index of indexesOf(indexes)) known.set(index, end);
  }
  return (index) => known.get(index) ?? endForTask(view, wait, index);
}

/** The tasks that other jobs wait for one by one. */
export function followedMembers(view: StateView, id: JobId): IteratorObject<JobId> {
  return indexesOf(view.array(id)?.indexes ?? [])
    .map((index) => memberId(id, index))
    .filter((member) => !Iterator.from(view.dependentsOf(member)).next().done);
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
  const isDecided = (one: Wait): boolean => one.job === target && !isUndecided(state, one, progress);
  const own = waitsFor.filter(isDecided);
  const waiting = array ?? job;
  if (waiting === undefined || own.length === 0) return false;
  const asked = waiting.spec;
  const [broken] =
    progress === "started"
      ? []
      : own.filter((one) => !holds(one, progress)).map((one) => neverHolds(state, one, progress));
  const left = waitsFor.filter((one) => !isDecided(one));
  // A singleton looks for a namesake whenever it could begin.
  const rest = withWaits(
    left.every(({ indexes }) => indexes) ? [...left, ...findNamesake(state, waiting)] : left,
  );
  const outcome = broken ?? whyNothingToResume(state, asked) ?? pinBestTrials(state, asked);
  const isCancelled = typeof outcome === "string";
  const [spec, reason] = isCancelled ? [asked, outcome] : [outcome, ""];
  // A job whose server has ended may have run before, and the jobs that await its end must follow.
  const hasRun = job?.history.some(({ startedAt }) => typeof startedAt === "number") === true;
  const why =
    hasRun && own.some(({ rule }) => rule === "ready") ? { reason } : ({ reason, skipped: true } as const);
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
    const moved = isCancelled
      ? ({ kind: "cancelled", endedAt: at, ...why } as const)
      : { ...others, ...rest };
    state.putJob({ ...job, spec, state: moved });
  }
  return isCancelled;
}

function holds({ rule, singleton }: Wait, end: End): boolean {
  if (rule === "afterstart" || singleton === true) return true;
  if (end === "skipped" || rule === "ready") return false;
  return rule === "after" || (rule === "afterok") === (end === "succeeded");
}

const WHAT_ENDED: Readonly<Record<End, string>> = {
  succeeded: "has succeeded",
  failed: "has not succeeded",
  skipped: "never began, because of what it waited for",
};

/** The reason is stored, so voters of all versions must word it alike. */
function neverHolds(view: StateView, { rule, job }: Dependency, end: End): string {
  if (rule === "ready")
    return `ready:${job} can never be satisfied: job ${job} has ended, and serves no more`;
  const sweep = view.sweeps.get(job);
  const cause = sweep && end === "failed" && whySweepFailed(view, sweep);
  const subject = rule === "aftercorr" ? "the task with the same index in array" : sweep ? "sweep" : "job";
  const ended = `${subject} ${job} ${WHAT_ENDED[end]}`;
  return `${rule}:${job} can never be satisfied: ${ended}${cause ? ` (${cause})` : ""}`;
}
