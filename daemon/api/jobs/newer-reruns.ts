// A rerun starts from the files of the same jobs as the original. If one of these has run again since, its user may want
// either run, and has to name one.
import { status } from "@grpc/grpc-js";
import { defined } from "../../../model/defined.ts";
import type { JobId } from "../../../model/ids.ts";
import { contains, indexesOf, type IndexSet } from "../../../model/index-set.ts";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import { followsByTask, listOwnDependencies, memberId } from "../../../model/job/job-array.ts";
import { needsEnd, type Dependency, type JobSpec } from "../../../model/job/job.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { findSubmitter } from "../../../state/change-target.ts";
import { hasResults } from "../../../state/components.ts";
import { endOf } from "../../../state/dependencies.ts";
import { listJobs, listRepeated, listSources } from "../../../state/files/chains.ts";
import { findFirst, findNewestRun, listCounterparts, listReruns } from "../../../state/reruns.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { Store } from "../../state-store/store.ts";
import { loadResumed } from "./admit.ts";
import { checkMayResume } from "./resume-from.ts";

interface AskedRerun {
  readonly original: { readonly id: JobId; readonly spec: JobSpec };
  /** The new job, once it follows the reruns of the jobs that have not met its dependencies. */
  readonly spec: JobSpec;
  readonly submittedBy: string;
  /** Its tasks, if it is an array. */
  readonly indexes: IndexSet | undefined;
  /** The properties that the user has set. */
  readonly changed: ReadonlySet<string>;
  /** The user has removed its dependencies before naming new ones. */
  readonly replacesChain: boolean;
  /** It resumes the original, or repeats its failed tasks, so the same files are meant. */
  readonly isContinued: boolean;
}

interface Outdated {
  readonly dependency: Dependency;
  /** The jobs or arrays with the newer runs, the oldest first. */
  readonly reruns: readonly JobId[];
  readonly isInput: boolean;
}

/** The new job with the runs that its user has named. Throws a CallError if the user has yet to choose. */
export async function chooseRuns(store: Store, user: Principal, rerun: AskedRerun): Promise<JobSpec> {
  const view = store.view();
  const asked = { ...rerun, spec: withoutReplacedChain(rerun) };
  const spec = withoutRepeatedTasks(view, asked);
  const why =
    (asked.isContinued ? null : (whyMustChooseChain(view, asked) ?? whyMustChooseRun(view, asked))) ??
    whyRunsAreMixed(view, { ...asked, spec });
  if (why !== null)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${nameJob(view, asked.original.id)} was not rerun: ${why}`,
    );
  return withAwaitedRun(store, user, spec);
}

/** A job that has yet to resume another takes the checkpoint of the run that it now waits for. */
async function withAwaitedRun(store: Store, user: Principal, spec: JobSpec): Promise<JobSpec> {
  const { resumes } = spec;
  if (!resumes?.isAwaited) return spec;
  const view = store.view();
  const isAlike = (id: JobId): boolean =>
    isSameWork(view, id, resumes.job) &&
    (view.array(id) === undefined) === (view.array(resumes.job) === undefined);
  const { job = resumes.job } = spec.after?.findLast((one) => needsEnd(one) && isAlike(one.job)) ?? {};
  const source = await loadResumed(store, { ...spec, resumes: { ...resumes, job } });
  const submittedBy = findSubmitter(view, job);
  if (source && submittedBy) await checkMayResume(store, { id: job, spec: source, submittedBy }, user);
  return { ...spec, resumes: { ...resumes, job, first: source?.resumes?.first ?? job } };
}

function withoutReplacedChain(asked: AskedRerun): JobSpec {
  const { spec, replacesChain } = asked;
  if (!replacesChain || listNamed(asked).length === 0) return spec;
  const follows = spec.follows?.filter(({ isContinued }) => isContinued);
  return defined({ ...spec, follows: follows?.length ? follows : undefined });
}

/** Null unless a job that the user has named, and that is no rerun, may be meant either to replace earlier jobs or to join them. */
function whyMustChooseChain(view: StateView, asked: AskedRerun): string | null {
  const { original, spec } = asked;
  const named = listNamed(asked);
  const known = [...(original.spec.follows ?? []), ...(original.spec.after ?? [])];
  const added = named.find(
    (id) => !known.some(({ job }) => isSameWork(view, job, id)) && listFiles(view, asked, id).length > 0,
  );
  if (added === undefined) return null;
  const wanted = [...named, ...(spec.inputsFrom ?? []), ...(spec.resumes ? [spec.resumes.job] : [])];
  const chosen = new Set(wanted.flatMap((id) => listFiles(view, asked, id)));
  const left = (spec.follows ?? []).filter(
    ({ job, isContinued, isOptional }) =>
      !isContinued &&
      !isOptional &&
      endOf(view, job) !== "open" &&
      !wanted.some((id) => isSameWork(view, id, job)) &&
      listFiles(view, asked, job).some((id) => !chosen.has(id)),
  );
  if (left.length === 0) return null;
  const own = listOwnDependencies(spec);
  const alone = JSON.stringify(own.map(({ rule, job }) => (rule === "afterok" ? job : `${rule}:${job}`)));
  const both = [...own, ...left.map((link) => toDependency(view, link))].map((one) => formatAfter(view, one));
  const [old, newer] = [left.map(({ job }) => nameJob(view, job)).join(" and "), nameJob(view, added)];
  return `it started from the files of job ${old}, and job ${newer} is no rerun of that. For the files of job ${newer} in their place, give --set after=null --set 'after=${alone}'; for the files of both, give ${both.join(" ")}`;
}

/** The jobs whose files the new job would get by waiting for this one. */
function listFiles(view: StateView, { spec, submittedBy }: AskedRerun, job: JobId): readonly JobId[] {
  return listSources(view, { submittedBy, spec: { ...spec, follows: [{ job }], inputsFrom: [] } })
    .filter((source) => mayLeaveFiles(view, source.job.id))
    .map((source) => source.job.id);
}

function toDependency(view: StateView, { job, byTask }: NonNullable<JobSpec["follows"]>[number]): Dependency {
  return { rule: byTask ? "aftercorr" : endOf(view, job) === "succeeded" ? "afterok" : "after", job };
}

function formatAfter(view: StateView, { rule, job }: Dependency): string {
  return `--after ${rule === "afterok" ? "" : `${rule}:`}${nameJob(view, job)}`;
}

/** Null unless the user has to choose between two runs of an earlier job. */
function whyMustChooseRun(view: StateView, asked: AskedRerun): string | null {
  const outdated = listOutdated(view, asked);
  const [first] = outdated;
  if (first === undefined) return null;
  const [old, newer] = [nameJob(view, first.dependency.job), first.reruns.map((id) => nameJob(view, id))];
  const partial = outdated.find((one) => isPartial(view, one, asked.indexes));
  const useNew = partial
    ? `first repeat all its tasks, with gpumesh job rerun ${partial.dependency.job}`
    : `add ${adviseOptions(view, asked.spec, outdated, ({ reruns }) => reruns)}`;
  const useOld = adviseOptions(view, asked.spec, outdated, ({ dependency }) => [dependency.job]);
  return `it waited for job ${old}, which has since been rerun as ${newer.join(" and ")}. To use the new run, ${useNew}; to keep the old one, add ${useOld}`;
}

/** Why the job would get the files of an old run beside those of the rerun that its user has named; null if it would not. */
function whyRunsAreMixed(view: StateView, asked: AskedRerun): string | null {
  const { spec, changed } = asked;
  const named = [...listNamed(asked), ...((changed.has("inputsFrom") && spec.inputsFrom) || [])];
  const links = [
    ...(spec.follows ?? []).filter((link) => !link.isContinued),
    ...(spec.after ?? []).filter(needsEnd),
  ];
  const reruns = named.filter((id) => (view.job(id) ?? view.array(id))?.spec.rerunOf !== undefined);
  if (reruns.length === 0) return null;
  const chosen = new Set(
    named
      .filter((id) => reruns.some((one) => isSameWork(view, one, id)))
      .flatMap((id) => listFiles(view, asked, id)),
  );
  for (const { job } of links)
    for (const old of listFiles(view, asked, job)) {
      const rerun = reruns.find((one) => one > old && hasRepeated(view, one, old));
      // With `aftercorr`, the link stays for the tasks that were not repeated.
      if (rerun === undefined || chosen.has(old) || isSameWork(view, job, old)) continue;
      const [through, older, newer] = [job, old, rerun].map((id) => nameJob(view, id));
      return `job ${through} would bring the files of job ${older} beside those of its rerun ${newer}. First run gpumesh job rerun ${through} --after ${newer}; to get the files of both, add --after ${older}`;
    }
  return null;
}

/** The job without the files of the tasks that have run again in the arrays which its user has named. */
function withoutRepeatedTasks(view: StateView, asked: AskedRerun): JobSpec {
  const { spec, indexes } = asked;
  const named = listNamed(asked);
  const follows = spec.follows?.flatMap((link) => {
    const reruns = named.filter((id) => id > link.job && isSameWork(view, id, link.job));
    if (link.isContinued || reruns.length === 0) return link;
    const tasks = listAwaited(view, { rule: link.byTask ? "aftercorr" : "afterok", job: link.job }, indexes);
    const left = tasks.filter((task) => !reruns.some((rerun) => hasRepeated(view, rerun, task)));
    if (left.length === tasks.length || (link.byTask && left.length > 0)) return link;
    return left.filter((job) => mayLeaveFiles(view, job)).map((job) => ({ job }));
  });
  return defined({ ...spec, follows: follows?.length ? follows : undefined });
}

/** The reruns of the job that are newer than `since`, and have succeeded or still may, the newest first. */
function listLaterReruns(view: StateView, id: JobId, user: string, since: JobId): readonly JobId[] {
  return listReruns(view, id, user).filter((rerun) => {
    const isRemoved = (view.job(rerun) ?? view.array(rerun))?.removed !== undefined;
    return rerun > since && !isRemoved && ["open", "succeeded"].includes(endOf(view, rerun) ?? "");
  });
}

function listOutdated(view: StateView, asked: AskedRerun): readonly Outdated[] {
  const { original, spec, submittedBy, indexes, changed } = asked;
  const known = new Map<JobId, readonly JobId[]>();
  const findReruns = (dependency: Dependency): readonly JobId[] => {
    const { job } = dependency;
    const later = known.getOrInsertComputed(view.job(job)?.spec.member?.array ?? job, () =>
      listLaterReruns(view, job, submittedBy, original.id),
    );
    const runs = (later.length === 0 ? [] : listAwaited(view, dependency, indexes)).flatMap((id) => {
      const run = findNewestRun(view, id, later);
      return run === id ? [] : ((view.array(job) && view.job(run)?.spec.member?.array) ?? run);
    });
    return [...new Set(runs)].toSorted((a, b) => a - b);
  };
  const awaited = listOwnDependencies(original.spec).filter(needsEnd);
  const links = (spec.orderOnly ? [] : (spec.follows ?? []))
    .filter(({ isContinued, isOptional }) => !isContinued && !isOptional)
    .map((link) => awaited.find((one) => one.job === link.job) ?? toDependency(view, link));
  const resumed = spec.resumes?.isAwaited && spec.resumes.job;
  if (resumed && !links.some(({ job }) => job === resumed))
    links.push({ rule: indexes ? "aftercorr" : "after", job: resumed });
  // A job that gets no files from these, as on a shared disk, has only to come after them.
  const forOrder = changed.has("after") ? [] : awaited.filter((one) => !links.includes(one));
  const named = listNamed(asked);
  const isChosen = ({ job }: Dependency): boolean =>
    named.includes(job) ||
    listOwnDependencies(spec).some(
      (one) => needsEnd(one) && one.job !== job && isSameWork(view, one.job, job),
    );
  const inputs = (changed.has("inputsFrom") ? [] : (spec.inputsFrom ?? [])).map((job): Dependency => ({
    rule: followsByTask(spec, job) ? "aftercorr" : "afterok",
    job,
  }));
  return [...[...links, ...forOrder].filter((one) => !isChosen(one)), ...inputs].flatMap((dependency) => {
    const reruns = findReruns(dependency).filter(
      (rerun) => !forOrder.includes(dependency) || endOf(view, rerun) === "open",
    );
    return reruns.length === 0 ? [] : { dependency, reruns, isInput: inputs.includes(dependency) };
  });
}

/** `aftercorr` and `inputsFrom` follow one array, which must have all the tasks. */
function isPartial(
  view: StateView,
  { dependency, reruns, isInput }: Outdated,
  indexes: IndexSet = [],
): boolean {
  const [rerun, ...others] = reruns;
  const isByTask = dependency.rule === "aftercorr";
  if (rerun === undefined || !(isByTask || isInput)) return false;
  if (others.length > 0) return true;
  return isByTask
    ? indexesOf(indexes).some((index) => !contains(view.array(rerun)?.indexes ?? [], index))
    : listJobs(view, dependency.job).some((task) => !hasRepeated(view, rerun, task));
}

/** Each option replaces its whole list, so the job's other dependencies and inputs are named too. */
function adviseOptions(
  view: StateView,
  spec: JobSpec,
  outdated: readonly Outdated[],
  choose: (one: Outdated) => readonly JobId[],
): string {
  const awaited = outdated.filter(({ isInput, dependency }) => !isInput || dependency.rule === "aftercorr");
  const others = listOwnDependencies(spec).filter(
    ({ job }) => !awaited.some((one) => one.dependency.job === job),
  );
  const chosen = awaited.flatMap((one) =>
    choose(one).map((job): Dependency => {
      const { rule } = one.dependency;
      // The rerun has not failed, and may never do so.
      return { rule: rule === "afternotok" && job !== one.dependency.job ? "after" : rule, job };
    }),
  );
  const after = (awaited.length === 0 ? [] : [...others, ...chosen]).map((one) => formatAfter(view, one));
  const byInput = new Map(
    outdated.filter(({ isInput }) => isInput).map((one) => [one.dependency.job, choose(one)]),
  );
  const inputs = (byInput.size === 0 ? [] : (spec.inputsFrom ?? []))
    .flatMap((job) => byInput.get(job) ?? job)
    .map((job) => `--inputs-from ${nameJob(view, job)}`);
  return [...after, ...inputs].join(" ");
}

/** The jobs whose end the user has named with `--after`. */
function listNamed({ spec, changed }: AskedRerun): readonly JobId[] {
  return changed.has("after")
    ? listOwnDependencies(spec)
        .filter(needsEnd)
        .map(({ job }) => job)
    : [];
}

function listAwaited(view: StateView, dependency: Dependency, indexes?: IndexSet): readonly JobId[] {
  return listCounterparts(view, dependency, indexes) ?? listJobs(view, dependency.job).toArray();
}

function isSameWork(view: StateView, one: JobId, other: JobId): boolean {
  return findFirst(view, one) === findFirst(view, other);
}

/** Whether the rerun has a run of this job or task. The array of `--failed` brings the other tasks along. */
function hasRepeated(view: StateView, rerun: JobId, id: JobId): boolean {
  if (!isSameWork(view, rerun, id)) return false;
  const [array, index] = [view.array(rerun), view.job(id)?.spec.member?.index];
  if (array === undefined || index === undefined) return view.job(rerun)?.spec.member?.index === index;
  return [rerun, ...listRepeated(view, array.spec)].some(
    (one) => view.job(memberId(one, index))?.spec.member?.array === one,
  );
}

function mayLeaveFiles(view: StateView, id: JobId): boolean {
  const job = view.job(id);
  return job !== undefined && (endOf(view, id) === "open" || hasResults(view, job));
}

function nameJob(view: StateView, id: JobId): string {
  return formatJobNumber(view.job(id) ?? { id, spec: {} });
}
