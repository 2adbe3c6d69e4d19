import { jobId, type JobId } from "../ids.ts";
import {
  contains,
  countIndexes,
  indexesOf,
  indexesOutside,
  lastOf,
  without,
  type IndexSet,
} from "../index-set.ts";
import {
  UNTRIED,
  type ArrayShape,
  type Dependency,
  type JobRecord,
  type JobSpec,
  type Submission,
  type Wait,
} from "./job.ts";
import type { JobHold } from "./job-change.ts";
import type { ItemTally } from "./items.ts";
import type { ResolvedImage } from "./resolved-image.ts";
import { awaitsDownload } from "../data/hub.ts";

/** The highest index of a member. */
export const ARRAY_INDEX_MAX = 99_999;

/**
 * Jobs that differ only in their index, kept as one record. A member gets a record of its own when it first gets
 * nodes, or when it is cancelled alone. The members' numbers follow the array's number, see `memberId`.
 */
export interface JobArray extends Submission, ArrayShape {
  /** The members that have no record of their own, except those of `skipped`. */
  readonly together: IndexSet;
  /** Tasks without a record of their own whose dependencies can no longer hold, each in one entry; absent for none. */
  readonly skipped?: readonly SkippedTasks[];
  /** The held tasks of `together`, each in one entry; absent for none. */
  readonly holds?: readonly HeldTasks[];
  /** Only for a map, once a task has ended. */
  readonly tally?: ItemTally;
  /** As in a queued job. */
  readonly waitsFor?: readonly Wait[];
  /** Set once the members in `together` will never run. `skipped` is as in a cancelled job. */
  readonly cancelled: { readonly at: number; readonly reason: string; readonly skipped?: true } | null;
  /** The images that its jobs use, one for each name. */
  readonly images?: readonly ResolvedImage[];
  /** The image warning of one of its jobs. */
  readonly imageWarning?: string;
}

export interface HeldTasks {
  readonly held: JobHold;
  readonly indexes: IndexSet;
}

export interface SkippedTasks {
  readonly at: number;
  readonly reason: string;
  readonly indexes: IndexSet;
  /** It applies again after a requeue. */
  readonly held?: JobHold;
}

/** The job number of a member. If the array leaves an index out, no job gets its number. */
export function memberId(array: JobId, index: number): JobId {
  return jobId(array + 1 + index);
}

/** No task starts once more tasks, or items of a map, have failed. Undefined for no limit. */
export function findFailureLimit({ spec, maxFailures }: JobArray): number | undefined {
  return spec.maxFailures ?? maxFailures;
}

/** The highest job number that the array takes. */
export function lastMemberId({ id, indexes }: JobArray): JobId {
  return memberId(id, lastOf(indexes));
}

/** A member that has no record of its own; null for any other job. */
export function memberOf(array: JobArray, id: JobId): JobRecord | null {
  const index = id - memberId(array.id, 0);
  if (contains(array.together, index)) return memberAt(array, index);
  const tasks = findSkipped(array, index);
  if (tasks === undefined) return null;
  const { at, reason, held } = tasks;
  return {
    ...memberAt({ ...array, cancelled: { at, reason, skipped: true } }, index),
    ...(held && { held }),
  };
}

function findSkipped({ skipped }: JobArray, index: number): SkippedTasks | undefined {
  return skipped?.find(({ indexes }) => contains(indexes, index));
}

/** The array once this task has a record of its own; null if it has one already. */
export function withoutTask(array: JobArray, index: number): JobArray | null {
  if (contains(array.together, index))
    return { ...withHolds(array, holdsWithout(array, index)), together: without(array.together, index) };
  if (findSkipped(array, index) === undefined) return null;
  const { skipped: before = [], ...rest } = array;
  const skipped = before
    .map((tasks) => ({ ...tasks, indexes: without(tasks.indexes, index) }))
    .filter(({ indexes }) => indexes.length > 0);
  return skipped.length === 0 ? rest : { ...rest, skipped };
}

/** The members without a record of their own that are not held and wait for no counterpart, by ascending number. */
export function* membersTogether(array: JobArray): Generator<JobRecord> {
  for (const index of listReleased(array))
    if (holdOfTask(array, index) === undefined) yield memberAt(array, index);
}

/** Whether the queue may have tasks of the array that have no record of their own. */
export function mayBegin({ cancelled, waitsFor = [], spec, together, holds = [] }: JobArray): boolean {
  const unheld = holds.reduce((left, { indexes }) => left - countIndexes(indexes), countIndexes(together));
  return (
    cancelled === null &&
    spec.begin === undefined &&
    !awaitsDownload(spec) &&
    unheld > 0 &&
    waitsFor.every(({ indexes }) => indexes)
  );
}

/** Every scheduling cycle asks, and a record never changes. */
const released = new WeakMap<JobArray, readonly number[]>();

function listReleased(array: JobArray): Iterable<number> {
  const waiting = array.waitsFor?.flatMap(({ indexes }) => (indexes ? [indexes] : [])) ?? [];
  if (waiting.length === 0) return indexesOf(array.together);
  const indexes = released.get(array) ?? [...indexesOutside(array.together, waiting)];
  released.set(array, indexes);
  return indexes;
}

/** What a dependency of an array means for one of its tasks. */
export function toTaskDependency(ofArray: Wait, index: number): Dependency {
  const { indexes: _, ...wait } = ofArray;
  const { rule, job: array } = wait;
  return rule === "aftercorr"
    ? { rule: "afterok", job: memberId(array, index), member: { array, index } }
    : wait;
}

export function withHolds(before: JobArray, all: readonly HeldTasks[]): JobArray {
  const { holds: _, ...array } = before;
  const holds = all.filter(({ indexes }) => indexes.length > 0);
  return holds.length === 0 ? array : { ...array, holds };
}

export function holdsWithout({ holds = [] }: JobArray, index: number): readonly HeldTasks[] {
  return holds.map(({ held, indexes }) => ({ held, indexes: without(indexes, index) }));
}

function holdOfTask({ holds }: Pick<JobArray, "holds">, index: number): JobHold | undefined {
  return holds?.find(({ indexes }) => contains(indexes, index))?.held;
}

function cancelledBy({ at, ...why }: NonNullable<JobArray["cancelled"]>): JobRecord["state"] {
  return { kind: "cancelled", endedAt: at, ...why };
}

export function followsByTask({ after = [] }: Pick<JobSpec, "after">, source: JobId): boolean {
  return after.some(({ rule, job }) => rule === "aftercorr" && job === source);
}

/** From an array that it follows with `aftercorr`, a task takes only its counterpart's files. */
function chooseTaskInputs(spec: JobSpec, index: number): Pick<JobSpec, "inputsFrom"> {
  const { inputsFrom } = spec;
  return inputsFrom
    ? {
        inputsFrom: inputsFrom.map((source) =>
          followsByTask(spec, source) ? memberId(source, index) : source,
        ),
      }
    : {};
}

/** A task resumes its counterpart. */
function chooseTaskResume({ resumes }: JobSpec, index: number): Pick<JobSpec, "resumes"> {
  if (!resumes?.isAwaited) return {};
  return {
    resumes: { ...resumes, job: memberId(resumes.job, index), first: memberId(resumes.first, index) },
  };
}

/** Whether the job needs this dependency for its inputs: `aftercorr` on their array, or else `afterok`. */
export function isForInputs(
  { inputsFrom = [], after = [], member }: JobSpec,
  { rule, job }: Dependency,
): boolean {
  if (rule === "aftercorr") return inputsFrom.includes(member ? memberId(job, member.index) : job);
  return rule === "afterok" && inputsFrom.includes(job) && !followsByTask({ after }, job);
}

/** The dependencies that `inputsFrom` does not imply. */
export function listOwnDependencies(spec: JobSpec): readonly Dependency[] {
  return (spec.after ?? []).filter((one) => one.rule !== "afterok" || !isForInputs(spec, one));
}

function memberAt({ id, requestId, spec, cancelled, ...rest }: JobArray, index: number): JobRecord {
  const waitsFor = (rest.waitsFor ?? [])
    .filter(({ indexes }) => indexes === undefined || contains(indexes, index))
    .map((wait) => toTaskDependency(wait, index));
  const { submittedAt, queuedFrom, submittedBy, vainPreemptions } = rest;
  const held = holdOfTask(rest, index);
  return {
    id: memberId(id, index),
    requestId: `${requestId}/${index}`,
    spec: {
      ...spec,
      ...chooseTaskInputs(spec, index),
      ...chooseTaskResume(spec, index),
      member: { array: id, index },
    },
    submittedAt,
    queuedFrom,
    submittedBy,
    state:
      cancelled === null
        ? {
            kind: "queued",
            since: submittedAt,
            notBefore: null,
            because: null,
            ...(waitsFor.length > 0 && { waitsFor }),
          }
        : cancelledBy(cancelled),
    ...UNTRIED,
    ...(held && { held }),
    ...(vainPreemptions && { vainPreemptions }),
  };
}
