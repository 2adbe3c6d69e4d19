// On a shared disk, a job finds the files of the jobs that it has waited for. A job on a copy gets them as inputs. Its chain
// is all jobs that it follows, directly or through others. Those of its own user and folder are its sources.
import { defined, given } from "../../model/defined.ts";
import type { JobId } from "../../model/ids.ts";
import { contains, countIndexes, indexesOf, partition, type IndexSet } from "../../model/index-set.ts";
import { followsByTask, isForInputs, memberId } from "../../model/job/job-array.ts";
import {
  isTerminal,
  type JobSpec,
  type JobSummary,
  type SpecSummary,
  type Submission,
  needsEnd,
} from "../../model/job/job.ts";
import {
  CHAIN_PAIRS_MAX,
  INPUT_TASKS_MAX,
  OPTIONAL_SOURCES_MAX,
  type ChainCut,
} from "../../model/job/inputs.ts";
import { resultsKey } from "../../model/job/results.ts";
import { endOf } from "../dependencies.ts";
import { hasResults } from "../components.ts";
import { TaskSampler, type Sample } from "./sample-tasks.ts";
import type { StateView } from "../state-view.ts";

type Link = NonNullable<JobSpec["follows"]>[number];
type Reader = Pick<JobSummary, "spec" | "submittedBy">;

const ONLY_WAIT = "to only wait, without the files of earlier jobs, add --order-only";

/**
 * The new or updated job with its `follows`: the jobs whose end it awaits, and those that it has followed until their end.
 * So a rerun starts from the same files, although it no longer has the dependency.
 *
 * @param copiedAt when its code was submitted, unless it is a rerun
 */
export function withChain<One extends Submission>(
  view: StateView,
  one: One,
  copiedAt = one.submittedAt,
): One {
  const { follows: earlier = [], ...asked } = one.spec;
  const isNewCopy = asked.copiedFrom !== undefined && asked.copied === undefined;
  const spec = isNewCopy ? { ...asked, copied: { by: one.submittedBy, at: copiedAt } } : asked;
  const resumed = spec.resumes && view.job(spec.resumes.job);
  // The chain of an awaited job will have ended before it.
  const awaited = spec.resumes?.isAwaited && (resumed ?? view.array(spec.resumes.job));
  const past = [
    ...[...earlier, ...(resumed?.spec.follows ?? [])].filter(
      (link) => endOf(view, resolve(view, spec, link)) !== "open",
    ),
    ...(awaited?.spec.follows ?? []),
  ].filter((link) => !link.isContinued);
  const links: readonly Link[] = [
    ...(spec.orderOnly
      ? []
      : [...listNamesakes(view, { ...one, spec }), ...past, ...listAwaited(view, spec)]),
    // A rerun from scratch still repeats the same tasks, but resumes nothing.
    ...earlier.filter(({ job, isContinued }) => isContinued && view.array(job)),
    ...(resumed
      ? [
          {
            job: resumed.id,
            isContinued: true,
            isOptional: true,
            ...(spec.checkpoint && {
              resumesIn: {
                path: spec.checkpoint.path,
                exclusions: [resumed.spec, spec].map((each) => each.checkpointExclude ?? []),
              },
            }),
          } as const,
        ]
      : []),
  ];
  const toKey = ({ job, byTask, isContinued }: Link): string => `${job} ${byTask} ${isContinued}`;
  const useful = links.filter(({ job }) => mayLeadToFiles(view, job));
  const follows = [...new Map(useful.map((link) => [toKey(link), link])).values()];
  const isSame = !isNewCopy && earlier.length + follows.length === 0;
  return isSame ? one : { ...one, spec: { ...spec, ...(follows.length > 0 && { follows }) } };
}

export interface Source {
  readonly job: JobSummary;
  /** Only optional links lead to it. */
  readonly isOptional: boolean;
}

/** The sources of a job, in any state and order. Its own `inputsFrom` are among them. */
export function listSources(view: StateView, reader: Reader): readonly Source[] {
  return walk(view, reader, new Set())
    .filter(({ isSource }) => isSource)
    .toArray();
}

/** The nearest job whose files the reader lacks, because its optional sources end there. */
export function findCut(view: StateView, reader: Reader): ChainCut | undefined {
  const cuts: ChainCut[] = [];
  const reached = walk(view, reader, new Set(), { onCut: (cut) => cuts.push(cut) });
  const ids = new Set(reached.map(({ job }) => job.id));
  return cuts.find(({ job }) => listJobs(view, job).some((id) => !ids.has(id)));
}

/** The arrays whose failed tasks this array or task repeats, the first one first. */
export function listRepeated(view: StateView, { follows = [] }: SpecSummary): readonly JobId[] {
  return follows.flatMap(({ job, isContinued }) => (isContinued && view.array(job) ? job : []));
}

/**
 * The sources of all these jobs, each with the oldest one that has it. It takes linear time, also for one long chain.
 * It may leave out tasks without a record of their own, which have no files.
 */
export function* mapSources(
  view: StateView,
  readers: readonly (Reader & Pick<JobSummary, "id">)[],
): Generator<[JobId, JobId]> {
  const chained = readers.filter(({ spec }) => spec.copiedFrom !== undefined).toSorted((a, b) => a.id - b.id);
  const alike = Map.groupBy(chained, ({ submittedBy, spec }) =>
    [submittedBy, spec.workspace, spec.copied?.by, spec.copiedFrom].join("\0"),
  );
  for (const group of alike.values()) {
    const [seen, sampler] = [new Set<string>(), new TaskSampler()];
    for (const reader of group)
      for (const { job, isSource } of walk(view, reader, seen, { sampler }))
        if (isSource) yield [job.id, reader.id];
  }
}

/** Why the job cannot get the files that it would find on a shared disk; null if it can. */
export function whyChainIsBroken(
  view: StateView,
  reader: Submission & { readonly indexes?: IndexSet },
): string | null {
  const { copiedFrom: own = "", copied, code } = reader.spec;
  const tasks = new Map<JobId, number>();
  const byTask = new Set(reader.spec.follows?.filter((link) => link.byTask).map(({ job }) => job));
  const cuts: ChainCut[] = [];
  let getsSeries = false;
  const options = { sampler: new TaskSampler(), onCut: (cut: ChainCut) => cuts.push(cut) };
  for (const { job, isSource, isOptional, whole } of walk(view, reader, new Set(), options)) {
    const { copiedFrom: other } = job.spec;
    const mayLeaveFiles = !isTerminal(job.state) || hasResults(view, job);
    if (
      code !== undefined &&
      mayLeaveFiles &&
      job.spec.copied?.by === copied?.by &&
      !isSource &&
      !isOptional &&
      other !== undefined &&
      (isBelow(own, other) || isBelow(other, own))
    )
      return `job ${job.id} belongs to the folder ${other}, so its files cannot reach a copy of ${own}. Submit both jobs from one folder; or, ${ONLY_WAIT}`;
    if (!isSource) continue;
    getsSeries ||= mayLeaveFiles && continuesFrom(view, reader, job.id);
    if (job.removed !== undefined && hasResults(view, job))
      return `this job would start from the files of job ${job.id}, which was removed; ${ONLY_WAIT}`;
    if (whole === undefined || tasks.has(whole) || byTask.has(whole)) continue;
    const array = view.array(whole);
    tasks.set(whole, array ? countIndexes(array.indexes) : (view.sweeps.get(whole)?.trials ?? 0));
  }
  const cut = cuts.find(({ job, why }) => why !== "limit" && continuesFrom(view, reader, job));
  if (cut !== undefined && !getsSeries)
    return `this singleton would start without the files of its series, because job ${cut.job} ${cut.why === "removed" ? "was removed" : "has expired results"}; to begin anew, add --order-only`;
  const large = [...tasks].filter(([, size]) => size > INPUT_TASKS_MAX);
  const [first] = large;
  if (first === undefined) return null;
  if (!reader.spec.mergesInputs)
    return `this job would start from the files of the ${first[1]} jobs of ${first[0]}, but the limit is ${INPUT_TASKS_MAX}; ${ONLY_WAIT}`;
  const earlier = large.reduce((sum, [, size]) => sum + size, 0);
  const trials = given(reader.spec.trial, ({ sweep }) => view.sweeps.get(sweep)?.trials);
  const readers = given(reader.indexes, countIndexes) ?? trials ?? 1;
  const allowed = Math.max(1, Math.floor(CHAIN_PAIRS_MAX / earlier));
  return readers <= allowed
    ? null
    : `each of these ${readers} jobs would look for the files of the ${earlier} jobs of ${large.map(([id]) => id).join(" and ")}, but at most ${allowed} may; ${ONLY_WAIT}`;
}

/** Whether the reader is a singleton that goes on from the files of that job or array, and not from a checkpoint. */
export function continuesFrom(view: StateView, { spec }: Submission, id: JobId): boolean {
  if (!spec.singleton || (spec.resumes ?? spec.resumeBucket) !== undefined) return false;
  return (view.job(id) ?? view.array(id))?.spec.name === spec.name;
}

interface Reached extends Source {
  readonly isSource: boolean;
  /** The array or sweep that was reached with all its jobs. */
  readonly whole: JobId | undefined;
}

interface WalkOptions {
  readonly onCut?: (cut: ChainCut) => void;
  /** Of an array, the walk then visits only the samples. */
  readonly sampler?: TaskSampler;
}

interface Route extends Sample {
  readonly isOptional: boolean;
  /** It is named in `inputsFrom`, so it is a source whatever its folder. */
  readonly isInput?: boolean;
  /** Its own chain does not count. */
  readonly isLast?: boolean;
  readonly whole?: JobId;
}

/**
 * Goes on through the jobs of other folders, because the order holds through them. It skips what `seen` has. Optional sources
 * come last, the nearest first, and end at a job whose files were removed or have expired.
 */
function* walk(
  view: StateView,
  reader: Reader,
  seen: Set<string>,
  { onCut, sampler }: WalkOptions = {},
): Generator<Reached> {
  if (reader.spec.copiedFrom === undefined || reader.spec.orderOnly) return;
  const [required, optional]: [Route[], Route[]] = [[], []];
  const add = (next: Route): void => {
    const key = `${next.id} ${describeWay(next)}`;
    // The sampler gives a group only once.
    if (next.alike || !seen.has(key)) (next.isOptional ? optional : required).push(next);
    seen.add(key);
  };
  /** With `indexes`, it adds these tasks of the array. As in `resolve`, a missing one stands for the whole. */
  const addJobs = (route: Route, indexes: IndexSet | undefined): void => {
    const array = view.array(route.id);
    if (!indexes || !array || !sampler) return add(route);
    const [tasks, missing] = partition(indexes, array.indexes);
    for (const sample of sampler.sample(array, tasks, describeWay(route))) add({ ...route, ...sample });
    if (missing.length > 0) add(route);
  };
  /** @param alike the tasks that follow, if the spec is their array's */
  const addEarlier = (
    spec: SpecSummary & Pick<JobSpec, "after">,
    isSource: boolean,
    isOptional: boolean,
    alike?: IndexSet,
  ): void => {
    for (const link of spec.follows ?? [])
      // A repeated task replaces its counterpart, so only its whole array leads to the other tasks.
      if (!link.isContinued || (spec !== reader.spec && !view.array(link.job)))
        addJobs(
          { id: resolve(view, spec, link), isOptional: isOptional || link.isOptional === true },
          link.byTask && alike,
        );
    // A sweep stands there only until its best trial is known.
    for (const id of spec.inputsFrom?.filter((one) => !view.sweeps.has(one)) ?? [])
      addJobs(
        { id, isOptional, isInput: isSource, isLast: spec.orderOnly === true },
        followsByTask(spec, id) ? alike : undefined,
      );
  };
  const isWanted = (one: Reader | undefined, { isInput }: Pick<Route, "isInput">): boolean =>
    one !== undefined && (isSourceOf(reader, one) || (isInput === true && mayRead(reader, one)));
  const yielded = new Set<JobId>();
  let optionalSources = 0;
  addEarlier(reader.spec, true, false);
  for (const queue of [required, optional])
    for (const { id, whole, alike, ...how } of queue) {
      const [job, array, { isOptional }] = [view.job(id), view.array(id), how];
      const isFull = whole === undefined && optionalSources >= OPTIONAL_SOURCES_MAX;
      const why = isOptional && isWanted(job ?? array, how) ? whyCut(view, id, isFull) : null;
      if (why !== null) {
        onCut?.({ job: id, why });
        continue;
      }
      if (array !== undefined && !how.isInput && !isSourceOf(reader, array))
        addEarlier(array.spec, false, isOptional);
      else if (array !== undefined && sampler) addJobs({ id, ...how, whole: id }, array.indexes);
      else if (job === undefined) for (const task of listJobs(view, id)) add({ id: task, ...how, whole: id });
      for (const repeated of array ? listRepeated(view, array.spec) : []) add({ id: repeated, ...how });
      if (job === undefined) continue;
      const isSource = isWanted(job, how);
      if (alike || !yielded.has(id)) {
        yield { job, isSource, isOptional, whole };
        if (isSource && isOptional && hasResults(view, job)) optionalSources += 1;
      }
      if (isSource) yielded.add(id);
      const { spec } = (alike && job.spec.member && view.array(job.spec.member.array)) ?? job;
      if (!how.isLast) addEarlier(spec, isSource, isOptional, alike);
    }
}

function describeWay({ isOptional, isInput, isLast }: Route): string {
  return [isOptional, isInput, isLast].map(Boolean).join();
}

/** Null if the optional sources go on through this job or array. One that has left no files never ends them. */
function whyCut(view: StateView, id: JobId, isFull: boolean): ChainCut["why"] | null {
  const job = view.job(id);
  const hasFiles = listJobs(view, id).some((each) => given(view.job(each), (one) => hasResults(view, one)));
  if (!hasFiles) return null;
  if ((job ?? view.array(id))?.removed !== undefined) return "removed";
  if (job && hasExpired(view, job)) return "expired";
  return isFull ? "limit" : null;
}

/** Whether all holders of a part of its results have deleted it by their retention policies. */
function hasExpired({ files }: StateView, { id }: JobSummary): boolean {
  const { parts = [] } = files.copied.get(id) ?? {};
  const last = Math.max(...parts.map(({ attempt }) => attempt));
  return parts.some(({ attempt, node, holders }) => {
    const copies = files.copies.get(resultsKey(id, attempt, node));
    return attempt === last && copies?.isExpired && holders.every((one) => copies.lacking.includes(one));
  });
}

function isSourceOf(reader: Reader, job: Reader): boolean {
  const [own, other] = [reader.spec, job.spec];
  return other.copiedFrom === own.copiedFrom && other.copied?.by === own.copied?.by && mayRead(reader, job);
}

/** A rerun of another user's job gets nothing from outside its workspace. */
function mayRead({ submittedBy, spec }: Reader, job: Reader): boolean {
  return submittedBy === spec.copied?.by || job.spec.workspace === spec.workspace;
}

/** The tasks of an array, the newest trials of a sweep, or the job itself. */
export function listJobs(view: StateView, id: JobId): IteratorObject<JobId> {
  if (view.job(id) !== undefined) return [id].values();
  const array = view.array(id);
  if (array !== undefined) return indexesOf(array.indexes).map((index) => memberId(id, index));
  return Iterator.from(view.trialsOf(id).values()).map((trial) => trial.id);
}

/** As in Slurm, a task without a counterpart follows the whole. */
function resolve(view: StateView, { member }: SpecSummary, { job, byTask }: Link): JobId {
  const hasCounterpart = byTask && member && contains(view.array(job)?.indexes ?? [], member.index);
  return hasCounterpart ? memberId(job, member.index) : job;
}

/** Without the dependencies that `inputsFrom` implies, since these bring only the best trial of a sweep. */
function listAwaited(view: StateView, spec: JobSpec): readonly Link[] {
  const sweeps = new Set(spec.inputsFrom?.map((id) => view.job(id)?.spec.trial?.sweep));
  return (spec.after ?? [])
    .filter((one) => needsEnd(one) && !isForInputs(spec, one) && !sweeps.has(one.job))
    .map(({ rule, job }) => defined({ job, byTask: rule === "aftercorr" ? (true as const) : undefined }));
}

/**
 * A singleton's earlier namesakes of its folder and workspace, back to the newest singleton, which follows the others. Ended ones
 * count too, or the result would depend on how fast they were. Admission has checked the user's right to that workspace.
 */
function* listNamesakes(view: StateView, one: Submission): Generator<Link> {
  if (!one.spec.singleton || one.spec.copiedFrom === undefined) return;
  for (const id of view.jobNumbers(one.spec.member?.array ?? one.id)) {
    const other = view.jobs.get(id) ?? view.array(id);
    if (other?.spec.name !== one.spec.name || other.submittedBy !== one.submittedBy) continue;
    if (other.spec.workspace !== one.spec.workspace) continue;
    if (other.spec.member !== undefined || !isSourceOf(one, other)) continue;
    yield { job: id, isOptional: true };
    // A removed job no longer says whether it was a singleton.
    const isLast = other.removed && (other.spec.orderOnly || whyCut(view, id, false) !== null);
    if (other.spec.singleton || isLast) return;
  }
}

function mayLeadToFiles(view: StateView, id: JobId): boolean {
  const spec = (view.job(id) ?? view.array(id))?.spec;
  return (spec?.copiedFrom ?? spec?.follows ?? view.sweeps.get(id)?.attached?.copiedFrom) !== undefined;
}

function isBelow(path: string, folder: string): boolean {
  return path.startsWith(`${folder}/`);
}
