import { defined, given } from "../../model/defined.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import { runsInPlace } from "../../model/job/in-place.ts";
import type { JobInput } from "../../model/job/inputs.ts";
import {
  isTerminal,
  type Attempt,
  type JobSpec,
  type JobSummary,
  type SpecSummary,
  type Submission,
} from "../../model/job/job.ts";
import { nodeTimeoutMs } from "../../model/job/pause.ts";
import type { ResultPart } from "../../model/job/results.ts";
import { isAllowedFailure } from "../array-outcome.ts";
import { hasResults } from "../components.ts";
import type { StateView } from "../state-view.ts";
import { isSave } from "../checkpoints.ts";
import { continuesFrom, findCut, listRepeated, listSources, type Source } from "./chains.ts";
import { describePartialInputs } from "./partial-inputs.ts";
import { mapReplacedRuns } from "./replaced-runs.ts";
import { jobOrTasks, resultParts } from "./results.ts";
import { hasLeftFiles } from "../../model/job/last-run.ts";

/** A job, or the tasks of an array or the trials of a sweep. */
interface Whole {
  readonly job: JobId;
  readonly sources: readonly Source[];
}

/**
 * The inputs of an attempt that is placed now: those of its chain in the order in which they ended, and then those of `inputsFrom`
 * that its dependencies do not lead to.
 */
export function locateInputs(
  view: StateView,
  reader: Submission & Pick<JobSummary, "steps">,
  now: number,
): Pick<Attempt, "inputs" | "chainCut"> {
  const { spec } = reader;
  if (runsInPlace(spec)) return {};
  const sources = listSources(view, reader)
    .filter(
      ({ job }) => job.id !== reader.id && hasResults(view, job) && (isTerminal(job.state) || job.reopened),
    )
    .toSorted((a, b) => findEnd(a.job) - findEnd(b.job) || a.job.id - b.job.id);
  const awaited = spec.inputsFrom ? listFollowed(view, reader, spec.follows) : [];
  const chained = new Set(awaited.flatMap(({ job }) => (hasResults(view, job) ? job.id : [])));
  const named = (spec.inputsFrom ?? [])
    .filter((job) => !jobOrTasks(view, job).some((id) => chained.has(id)))
    .map((job) => {
      const array = view.array(job);
      const repeated = array ? listRepeated(view, array.spec) : [];
      const others = sources.filter((one) => repeated.includes(one.job.spec.member?.array ?? one.job.id));
      return { job, ids: [...others.map((one) => one.job.id), ...jobOrTasks(view, job)] };
    });
  const taken = new Set(named.flatMap(({ ids }) => ids));
  // An array comes at the end of its first task, before which none of its dependants can have begun.
  const groups = Map.groupBy(
    sources.filter(({ job }) => !taken.has(job.id)),
    ({ job }) => findWhole(view, job),
  );
  const wholes = Array.from(groups, ([job, ofWhole]) => ({ job, sources: ofWhole }));
  const missed = findMissed(view, reader, wholes);
  const partial = spec.mergesInputs ? findPartial(view, reader, wholes, missed) : [];
  const resumed = new Map([
    ...sources.flatMap(({ job }) => listResumed(job)),
    ...(spec.mergesInputs && reader.steps ? listOwnSeries(view, reader) : []),
  ]);
  const findResumed = ({ job: id, sources: own }: Whole): JobInput["resumed"] => {
    const [first, ...others] = own.map(({ job }) => resumed.get(job.id));
    return spec.mergesInputs && others.every(Boolean) ? first : resumed.get(id);
  };
  // Without the newest files of its series, a singleton that has no save of its own would begin anew.
  // A node's loss excuses the files of the job that it has ended, so those of the last success are needed too.
  const series = reader.steps?.some(isSave)
    ? []
    : wholes.filter(({ job }) => continuesFrom(view, reader, job));
  const lastSuccess = series.findLast((whole) =>
    whole.sources.every(({ job }) => job.state.kind === "succeeded"),
  );
  const needed = [series.at(-1)?.job, lastSuccess?.job];
  const inherited = spec.mergesInputs ? wholes.flatMap((whole) => whole.sources.map(({ job }) => job)) : [];
  const reruns = mapReplacedRuns(view, inherited);
  const inputs = [
    ...wholes.map(({ job: id, sources: own }, nth) => ({
      ...toInput(view, spec, now, {
        job: id,
        ids: own.map(({ job }) => job.id),
        sources: needed.includes(id) ? own.map((source) => ({ ...source, isOptional: false })) : own,
        reruns,
      }),
      isInherited: true as const,
      ...defined({ resumed: findResumed({ job: id, sources: own }) }),
      ...(missed[nth]?.length && { missed: indexSet(missed[nth]) }),
      ...partial[nth],
    })),
    ...named.map((one) => toInput(view, spec, now, one)),
  ];
  return defined({ inputs: inputs.length === 0 ? undefined : inputs, chainCut: findCut(view, reader) });
}

/** The job whose checkpoint this one has restored, if any. */
function listResumed({ spec, history }: JobSummary): readonly [JobId, JobInput["resumed"]][] {
  return history.at(-1)?.resumedFromAt === undefined ? [] : listContinued(spec);
}

/** The jobs that the reader resumes, directly or through others. Its checkpoint has those of their saves that it wants. */
function listOwnSeries(view: StateView, { spec }: Submission): readonly [JobId, JobInput["resumed"]][] {
  const series = [...listContinued(spec)];
  for (const [id] of series) series.push(...(given(view.job(id), listResumed) ?? []));
  return series;
}

function listContinued({ follows = [] }: SpecSummary): readonly [JobId, JobInput["resumed"]][] {
  return follows.flatMap(({ job, resumesIn }) => (resumesIn ? [[job, resumesIn]] : []));
}

/** The sources that the job would have with only these links. */
function listFollowed(
  view: StateView,
  reader: Submission,
  follows: JobSpec["follows"] = [],
): readonly Source[] {
  return listSources(view, { ...reader, spec: { ...reader.spec, follows, inputsFrom: [] } });
}

/** Repeated tasks count among those of the first array. */
function findWhole(view: StateView, { id, spec }: JobSummary): JobId {
  return listRepeated(view, spec)[0] ?? spec.member?.array ?? spec.trial?.sweep ?? id;
}

/** For each of them, the positions of the earlier ones that are not in its chain. Optional ones do not count. */
function findMissed(
  view: StateView,
  reader: Submission,
  wholes: readonly Whole[],
): readonly (readonly number[])[] {
  const missed: (readonly number[])[] = [];
  const isOptional = ({ sources }: Whole): boolean => sources.every((source) => source.isOptional);
  for (const [nth, whole] of wholes.entries()) {
    const { id, spec } = (whole.sources[0] as Source).job;
    // A straight chain needs no walk for each job.
    const hasAll =
      missed.at(-1)?.length === 0 && spec.follows?.some(({ job }) => job === wholes[nth - 1]?.job);
    const earlier = hasAll || isOptional(whole) ? [] : wholes.slice(0, nth);
    const chain = earlier.length === 0 ? [] : listFollowed(view, reader, [{ job: id }]);
    const seen = new Set(chain.map(({ job }) => findWhole(view, job)));
    missed.push(earlier.flatMap((other, at) => (seen.has(other.job) || isOptional(other) ? [] : at)));
  }
  return missed;
}

/** For each of them, the earlier ones that its chain has only in part. */
function findPartial(
  view: StateView,
  reader: Submission,
  wholes: readonly Whole[],
  missed: readonly (readonly number[])[],
): readonly ReturnType<typeof describePartialInputs>[] {
  const jobs = wholes.map(({ sources }) => sources.map(({ job }) => job));
  const firstArray = jobs.findIndex(({ length }) => length > 1);
  let hasAll = true;
  return jobs.map(([first], nth) => {
    const { id, spec } = first as JobSummary;
    const isStraight =
      hasAll && spec.follows?.some(({ job, byTask }) => job === wholes[nth - 1]?.job && !byTask);
    const needsWalk = !isStraight && firstArray >= 0 && firstArray < nth;
    const chain = needsWalk ? listFollowed(view, reader, [{ job: id }]) : [];
    const got = new Set(chain.map(({ job }) => job.id));
    const partial = describePartialInputs(first as JobSummary, needsWalk ? jobs.slice(0, nth) : [], got);
    hasAll = missed[nth]?.length === 0 && (partial.gotByTask ?? partial.missedTasks) === undefined;
    return partial;
  });
}

/**
 * It has no parts if the results of any of these jobs are gone.
 *
 * @param sources only of an inherited input, like `reruns`
 */
function toInput(
  view: StateView,
  reader: JobSpec,
  now: number,
  {
    job,
    ids,
    sources = [],
    reruns,
  }: Partial<Whole> & { job: JobId; ids: readonly JobId[]; reruns?: ReadonlyMap<JobId, JobId> },
): JobInput {
  const inherited = new Map(sources.map((source) => [source.job.id, source]));
  // The files of a failed task may be half written.
  const delivering = dropRepeated(view, ids).filter((id) => id === job || !isAllowedFailure(view, id));
  const tasks = delivering.map((id) => {
    const { spec } = view.job(id) ?? {};
    const needsIndex = reader.mergesInputs ?? (spec?.member?.array !== job && spec?.items);
    const index = spec?.member && needsIndex && { index: spec.member.index };
    const isNamed = reader.inputsFrom?.some((one) => one === id || one === spec?.member?.array);
    const source = isNamed ? undefined : inherited.get(id);
    const hasFiles = (part: ResultPart): boolean =>
      part.job === id || given(view.job(part.job), hasLeftFiles) === true;
    return resultParts(view, id)
      .filter(hasFiles)
      .map((part) => ({
        ...dropLostHolders(view, { reader, now }, part, source),
        ...describeWriter(view.job(part.job)),
        ...index,
        ...defined({ rerunAs: reruns?.get(id) }),
      }));
  });
  const { code, copied, copiedFrom, items } = view.job(ids[0] ?? job)?.spec ?? {};
  const isOlder = copied !== undefined && copied.by === reader.copied?.by && copied.at <= reader.copied.at;
  const mayBeEdited =
    isOlder && copiedFrom === reader.copiedFrom && reader.code && code?.id !== reader.code.id;
  return {
    job,
    parts: tasks.some((parts) => parts.length === 0) ? [] : tasks.flat(),
    ...(mayBeEdited && {
      hasOlderUpload: true,
      ...(code === undefined ? { submittedAt: copied.at } : { uploadedAt: copied.at }),
      ...(reader.mergesInputs && defined({ editedUntil: reader.copied?.at })),
    }),
    ...(reader.mergesInputs && { numbersTables: true }),
    ...(items && { batch: items.batch }),
  };
}

export function describeWriter(
  job: JobSummary | undefined,
): Pick<JobInput["parts"][number], "writtenFrom" | "sidecar"> {
  const { resumedFromAt, startedAt } = job?.history.at(-1) ?? {};
  const hadFiles = (resumedFromAt ?? job?.spec.setup) !== undefined;
  const { main, name = "" } = job?.spec.component ?? {};
  return {
    ...(hadFiles && typeof startedAt === "number" && { writtenFrom: startedAt }),
    ...(main !== undefined && { sidecar: { main, name } }),
  };
}

/** Of the tasks with one index, keeps the newest. */
function dropRepeated(view: StateView, ids: readonly JobId[]): readonly JobId[] {
  const runs = Map.groupBy(ids, (id) => view.job(id)?.spec.member?.index ?? `job ${id}`);
  return Array.from(runs.values(), (same) => same.reduce((newest, id) => (id > newest ? id : newest)));
}

/**
 * A job waits for the holders of its inputs. So this leaves out those that are dead, and the lost ones if the job can do without
 * the part: the loss has ended its job, or it is optional and the reader's node timeout has passed.
 *
 * @param source undefined if `inputsFrom` names the job
 */
function dropLostHolders(
  { nodes, mesh }: StateView,
  { reader, now }: { readonly reader: JobSpec; readonly now: number },
  part: ResultPart,
  source?: Source,
): JobInput["parts"][number] {
  const isGone = (node: NodeId, lostBy: number): boolean => {
    const state = nodes.get(node)?.state;
    return state === undefined || (state.kind === "lost" && (state.dead || state.since <= lostBy));
  };
  const hasFailed = source !== undefined && source.job.state.kind !== "succeeded";
  const isEndedByLoss = hasFailed && isGone(part.node, findEnd(source.job));
  const isOptional = source?.isOptional === true || isEndedByLoss;
  const holders = part.holders.filter((name) => {
    const node = nodes.get(name);
    const waitMs = node && isOptional ? nodeTimeoutMs(reader, mesh?.nodeTimeoutMs, node) : Infinity;
    return !isGone(name, isEndedByLoss ? Infinity : now - waitMs);
  });
  return { ...part, holders, ...(isOptional && { isOptional }) };
}

function findEnd({ state }: JobSummary): number {
  return "endedAt" in state ? state.endedAt : Number.MAX_SAFE_INTEGER;
}
