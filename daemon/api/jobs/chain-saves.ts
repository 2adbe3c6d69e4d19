// A job that finds the saves of an earlier job in its checkpoint directory may be meant to continue that training, or to begin
// another stage. Its user has to say which. This is for new dependencies only, and so none of admission's `RULES`.
import type { Fault } from "../../../model/fault.ts";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import { isBatchScript } from "../../../model/job/batch-script.ts";
import { runsInPlace } from "../../../model/job/in-place.ts";
import { adviseOtherDirectory, locateSaves } from "../../../model/job/input-saves.ts";
import { isLive, needsEnd, type JobRecord, type JobSpec, type JobSummary } from "../../../model/job/job.ts";
import type { Link } from "../../../model/job/link.ts";
import { NEW_JOB } from "../../../scheduler/admission/awaited-folders.ts";
import type { Source } from "../../../scheduler/admission/input-faults.ts";
import { hasResults } from "../../../state/components.ts";
import { listSources, withChain } from "../../../state/files/chains.ts";
import { formatOf } from "../../../state/format.ts";
import { findFirst } from "../../../state/reruns.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { Store } from "../../state-store/store.ts";

interface NewJob extends Source {
  /** Its dependencies on jobs of the same submit. */
  readonly links?: readonly Link<Source>[];
}

/**
 * A fault if the job would get the files of a job with the same checkpoint directory, other than those of the run that it resumes.
 *
 * @param submitted the jobs of the same submit, with their links
 */
export async function checkChainSaves(
  store: Store,
  job: NewJob,
  user: string,
  submitted: readonly NewJob[] = [],
): Promise<readonly Fault[]> {
  const { spec } = job;
  const view = store.view();
  const continuesAnyway = spec.singleton === true || isBatchScript(spec);
  if (continuesAnyway || spec.checkpoint === undefined || spec.copiedFrom === undefined) return [];
  // Until then, `resumeFrom` cannot take the place of a dependency.
  if (spec.orderOnly || runsInPlace(spec) || formatOf(view) < 11) return [];
  const refuse = (name: string, resume = ""): readonly Fault[] => [
    {
      path: "checkpoint",
      found: `${spec.checkpoint?.path}, where the program would find the saves of job ${name}, and might take them for its own`,
      allowed: `another directory for a new stage; ${adviseOtherDirectory(spec)}${resume}`,
    },
  ];
  const linked = listLinked(job, submitted);
  const ofSubmit = linked.find(
    (one) => one.spec.copiedFrom === spec.copiedFrom && locateSaves(spec, one.spec) === "same",
  );
  if (ofSubmit !== undefined)
    return refuse(
      ofSubmit.spec.name,
      ". To continue its training, submit this job later, with --resume-from",
    );
  for (const source of listEarlier(view, spec, linked, user)) {
    const { member } = source.spec;
    const earlier = (member && view.array(member.array)) ?? (await store.wholeJob(source));
    if (!earlier || locateSaves(spec, earlier.spec) !== "same") continue;
    const isByTask = job.array !== null && member !== undefined;
    const isNamed = spec.after?.some((one) => one.job === source.id) === true;
    const name = member && (isByTask || !isNamed) ? String(member.array) : formatJobNumber(source);
    const fits = isByTask || (job.array === null && (member === undefined || isNamed));
    const isFree = (spec.trial ?? spec.items ?? spec.resumes ?? spec.resumeBucket) === undefined;
    const mayResume = fits && isFree && source.submittedBy === user && (isLive(source) || source.steps);
    return refuse(name, mayResume ? `. To continue its training, add --resume-from ${name}` : "");
  }
  return [];
}

/** The same for a rerun or an update. A stored job that has had such a directory before keeps its meaning. */
export async function checkNewChainSaves(
  store: Store,
  job: NewJob,
  user: string,
  before: JobSpec,
): Promise<readonly Fault[]> {
  const faults = await checkChainSaves(store, job, user);
  const isOld =
    faults.length > 0 && (await checkChainSaves(store, { ...job, spec: before }, user)).length > 0;
  // Neither `job rerun` nor `job update` takes that option.
  const reword = (fault: Fault): Fault => ({
    ...fault,
    allowed: fault.allowed.replace("add --resume-from", "submit a new job with --resume-from"),
  });
  return isOld ? [] : faults.map(reword);
}

/** A rerun cannot start from scratch if its chain brings the saves of the job that the original has resumed. So it resumes that again. */
export async function withSameResume(
  store: Store,
  job: NewJob,
  user: string,
  original: Pick<JobRecord, "id" | "spec">,
): Promise<JobSpec> {
  const { spec } = job;
  if (spec.resumes || spec.checkpoint?.path !== original.spec.checkpoint?.path) return spec;
  const view = store.view();
  let { resumes } = original.spec;
  // `job rerun --resume` has only continued an earlier run of the same job.
  while (resumes && findFirst(view, resumes.job) === findFirst(view, original.id)) {
    const earlier = view.job(resumes.job);
    resumes = earlier && (await store.wholeJob(earlier))?.spec.resumes;
  }
  if (!resumes || (await checkChainSaves(store, job, user)).length === 0) return spec;
  return { ...spec, resumes: { ...resumes, isAwaited: true } };
}

/** The jobs of the same submit that are in its chain. */
function listLinked(job: NewJob, submitted: readonly NewJob[]): readonly NewJob[] {
  if (job.links === undefined) return [];
  const bySpec = new Map(submitted.map((one) => [one.spec, one]));
  const all = new Set([job]);
  for (const { spec, links = [] } of all)
    for (const link of spec.orderOnly ? [] : links.filter(needsEnd))
      all.add(bySpec.get(link.source.spec) ?? link.source);
  return [...all].slice(1);
}

/** The queued and ended jobs whose files it would get, the newest first. One task or trial stands for all. */
function listEarlier(
  view: StateView,
  spec: JobSpec,
  linked: readonly NewJob[],
  submittedBy: string,
): readonly JobSummary[] {
  const chain = (one: JobSpec): JobSpec => withChain(view, { ...NEW_JOB, spec: one, submittedBy }).spec;
  const own = chain(spec);
  const list = (links: Pick<JobSpec, "follows" | "inputsFrom">): readonly JobSummary[] =>
    listSources(view, { submittedBy, spec: { ...own, ...links } }).map(({ job }) => job);
  const ofLinked = linked.flatMap(({ spec: one }) => [
    ...(chain(one).follows ?? []),
    ...(one.inputsFrom ?? []).map((job) => ({ job })),
  ]);
  const resumed = new Set(
    (spec.resumes ? list({ follows: [{ job: spec.resumes.job }], inputsFrom: [] }) : []).map(({ id }) => id),
  );
  const sources = list({ follows: [...(own.follows ?? []), ...ofLinked] }).filter(
    (one) => !resumed.has(one.id) && (isLive(one) || hasResults(view, one)),
  );
  const samples = new Map(
    sources.map((one) => [one.spec.member?.array ?? one.spec.trial?.sweep ?? one.id, one]),
  );
  return [...samples.values()].toSorted((a, b) => b.id - a.id);
}
