// A job that runs again never drops a dependency that was not met. It follows the newest rerun of the job that it waited for.
import { defined, given } from "../model/defined.ts";
import type { JobId } from "../model/ids.ts";
import { contains, indexesOf, indexesOutside, type IndexSet } from "../model/index-set.ts";
import { adviseRerun } from "../model/job/advised-commands.ts";
import { memberId } from "../model/job/job-array.ts";
import type { Dependency, JobSpec, Submission } from "../model/job/job.ts";
import { isAllowedFailure } from "./array-outcome.ts";
import { endOf, whyUnmet } from "./dependencies.ts";
import { listJobs, listRepeated } from "./files/chains.ts";
import type { StateView } from "./state-view.ts";

type Asked = Pick<Submission, "spec" | "submittedBy">;

/** A dependency that no rerun can meet so far. */
export interface Unmet {
  readonly dependency: Dependency;
  readonly why: string;
  /** It makes the rerun that is missing; absent if none would help. */
  readonly command?: string;
}

/**
 * The job with reruns in place of the jobs that have not met its dependencies: in `after`, in `inputsFrom` and in its chain.
 *
 * @param indexes its tasks, if it is an array
 */
export function followReruns(view: StateView, asked: Asked, indexes?: IndexSet): JobSpec | Unmet {
  let { spec } = asked;
  for (const dependency of spec.after ?? []) {
    if (isMeetable(view, dependency, indexes)) continue;
    const sources = findReruns(view, asked, dependency, indexes);
    if ("why" in sources) return sources;
    spec = withSources(view, spec, dependency, sources);
  }
  const { after = [], follows } = spec;
  const kept = follows?.filter(
    (link) => link.isContinued || !after.some(({ job }) => replaces(view, job, link.job)),
  );
  return defined({ ...spec, follows: kept?.length ? kept : undefined });
}

/** Whether the dependency holds or still may, for all these tasks. */
export function isMeetable(view: StateView, dependency: Dependency, indexes?: IndexSet): boolean {
  const { rule, job } = dependency;
  if (rule !== "aftercorr") return whyUnmet(view, dependency) === null;
  const awaited = listCounterparts(view, dependency, indexes) ?? [job];
  return awaited.every((id) => whyUnmet(view, { rule: "afterok", job: id }) === null);
}

/** Null unless the dependency is `aftercorr` and each task has one. */
export function listCounterparts(
  view: StateView,
  { rule, job }: Dependency,
  indexes: IndexSet = [],
): readonly JobId[] | null {
  const theirs = view.array(job)?.indexes;
  if (rule !== "aftercorr" || !theirs || !indexesOutside(indexes, [theirs]).next().done) return null;
  return Array.from(indexesOf(indexes), (index) => memberId(job, index));
}

/** The jobs or arrays that have the newest runs of the awaited jobs, the oldest first. */
function findReruns(
  view: StateView,
  asked: Asked,
  dependency: Dependency,
  indexes: IndexSet = [],
): readonly JobId[] | Unmet {
  const { job } = dependency;
  const rule = dependency.rule === "aftercorr" ? "afterok" : dependency.rule;
  const refuse = (id: JobId): Unmet => {
    const why = whyUnmet(view, { rule, job: id }) ?? "";
    return defined({
      dependency,
      why,
      command: rule === "afternotok" ? undefined : adviseRerunOfFailed(view, id),
    });
  };
  if (view.sweeps.has(job)) return refuse(job);
  const array = view.array(job);
  const awaited = listCounterparts(view, dependency, indexes) ?? listJobs(view, job).toArray();
  const reruns = listReruns(view, job, asked.submittedBy);
  const runs = awaited.map((id) => findNewestRun(view, id, reruns));
  const toSource = (run: JobId): JobId => (array && view.job(run)?.spec.member?.array) ?? run;
  const all = [...new Set(runs.map(toSource))].toSorted((a, b) => a - b);
  // The whole array decides whether the failures of a task are allowed.
  const toDeciding = (run: JobId): JobId =>
    dependency.rule === "afterok" && (view.job(run)?.failedItems || isAllowedFailure(view, run))
      ? toSource(run)
      : run;
  // One task that fails is enough for `afternotok`.
  const deciding = rule === "afternotok" ? all.slice(-1) : runs.map(toDeciding);
  const unmet = deciding.find((id) => whyUnmet(view, { rule, job: id }) !== null);
  if (unmet !== undefined) return refuse(endOf(view, toSource(unmet)) === "open" ? unmet : toSource(unmet));
  const isByTask =
    dependency.rule === "aftercorr" &&
    indexesOf(indexes).some((index) => contains(array?.indexes ?? [], index));
  // The array of `--failed` brings the files of the other tasks along.
  const repeated = new Set(
    all.flatMap((id) => given(view.array(id), ({ spec }) => listRepeated(view, spec)) ?? []),
  );
  const sources = all.filter((id) => isByTask || !repeated.has(id) || endOf(view, id) === "open");
  if (sources.length === 1 || !(isByTask || asked.spec.inputsFrom?.includes(job))) return sources;
  const why = `the newest runs of the tasks of ${job} are in the arrays ${sources.join(" and ")}, but ${isByTask ? "aftercorr follows one array, unless you rerun each task alone" : "an input is one array"}`;
  return { dependency, why, command: `gpumesh job rerun ${job}` };
}

/** The later reruns of the same first job or array, by its user or by this one, the newest first. */
export function listReruns(view: StateView, id: JobId, user: string): readonly JobId[] {
  const whole = view.job(id)?.spec.member?.array ?? id;
  const users = [user, (view.job(id) ?? view.array(id))?.submittedBy];
  const first = findFirst(view, id);
  const reruns: JobId[] = [];
  for (const other of view.jobNumbers()) {
    if (other <= whole) break;
    const { spec, submittedBy } = view.jobs.get(other) ?? view.array(other) ?? {};
    if (spec?.rerunOf === first && spec.member === undefined && users.includes(submittedBy))
      reruns.push(other);
  }
  return reruns;
}

export function findFirst(view: StateView, id: JobId): JobId {
  const spec = (view.job(id) ?? view.array(id))?.spec;
  return spec?.rerunOf ?? spec?.member?.array ?? id;
}

export function findNewestRun(view: StateView, id: JobId, reruns: readonly JobId[]): JobId {
  const { member, trial } = view.job(id)?.spec ?? {};
  if (trial !== undefined) return view.trialsOf(trial.sweep).get(trial.index)?.id ?? id;
  if (member === undefined) return reruns[0] ?? id;
  const array = reruns.find((other) => contains(view.array(other)?.indexes ?? [], member.index));
  return array === undefined ? id : memberId(array, member.index);
}

/** A source that has failed only in tasks which have run again is not awaited, but its files count. */
function withSources(view: StateView, spec: JobSpec, old: Dependency, sources: readonly JobId[]): JobSpec {
  const rule = old.rule === "aftercorr" ? "afterok" : old.rule;
  const isAwaited = (job: JobId): boolean => sources.length === 1 || whyUnmet(view, { rule, job }) === null;
  const awaited = sources
    .filter(isAwaited)
    .map((job) => defined({ rule: old.rule, job, member: view.job(job)?.spec.member }));
  const others = sources.filter((job) => !isAwaited(job)).map((job) => ({ job }));
  return defined({
    ...spec,
    after: spec.after?.flatMap((one) => (one === old ? awaited : one)),
    inputsFrom: spec.inputsFrom?.flatMap((id) => (id === old.job ? sources : id)),
    follows: [...(spec.follows ?? []).filter((link) => link.isContinued || link.job !== old.job), ...others],
  });
}

/** Whether the later job or array has run all of the earlier one again. */
function replaces(view: StateView, later: JobId, earlier: JobId): boolean {
  if (later <= earlier || findFirst(view, later) !== findFirst(view, earlier)) return false;
  const listIndexes = (id: JobId) =>
    new Set(listJobs(view, id).map((one) => view.job(one)?.spec.member?.index));
  return listIndexes(earlier).isSubsetOf(listIndexes(later));
}

/** The command that repeats what has not succeeded, such that dependencies follow it. */
export function adviseRerunOfFailed(view: StateView, id: JobId): string {
  const { member, trial } = view.job(id)?.spec ?? {};
  if (trial !== undefined || view.sweeps.has(id))
    return `gpumesh sweep resubmit-failed ${trial?.sweep ?? id}`;
  if (member !== undefined) return adviseRerun({ id, spec: { member } });
  const array = view.array(id);
  const counts = array && view.memberCounts(array);
  const isPartial = array?.tally?.failed || counts?.has("failed") || counts?.has("cancelled");
  return `gpumesh job rerun ${id}${isPartial ? " --failed" : ""}`;
}
