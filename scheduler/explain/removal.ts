import { indexesOf } from "../../model/index-set.ts";
import type { JobId } from "../../model/ids.ts";
import { memberId, type JobArray } from "../../model/job/job-array.ts";
import type { JobSummary } from "../../model/job/job.ts";
import { whyNeeded, whyNotRemovable } from "../../state/apply/job-removal.ts";
import { nodesWithLogs } from "../../state/artifacts/catalogue.ts";
import { namedNodes } from "../../state/artifacts/holders.ts";
import { neededInputs } from "../../state/files/results.ts";
import type { StateView } from "../../state/state-view.ts";
import { isSidecar } from "../../model/job/components.ts";

export interface EndedJobs {
  /** Jobs, arrays and sweeps; if empty, all. */
  readonly ids: readonly JobId[];
  /** Unix ms. */
  readonly endedBefore: number;
  /** If empty, all. */
  readonly states: readonly string[];
}

/**
 * What `removeJobs` would still remove of these, with the members of arrays and the trials of sweeps. A whole array or
 * sweep comes after all that belongs to it. Returns a refusal if one that is named has not ended, or is still an input.
 */
export function removableJobs(
  view: StateView,
  { ids, endedBefore, states }: EndedJobs,
): { readonly jobs: readonly JobId[] } | NonNullable<ReturnType<typeof whyNotRemovable>> {
  const needed = neededInputs(view);
  const fits = ({ id, spec, state, removed }: JobSummary): boolean =>
    !isSidecar({ spec }) &&
    !needed.has(id) &&
    removed === undefined &&
    "endedAt" in state &&
    state.endedAt < endedBefore &&
    (states.length === 0 || states.includes(state.kind));
  if (ids.length === 0) {
    const jobs = [...view.jobs.values()].filter(fits).map(({ id }) => id);
    return { jobs: [...jobs, ...wholesLeft(view, new Set(jobs))] };
  }
  const found = new Set<JobId>();
  for (const id of ids) {
    const refusal = whyNotRemovable(view, id) ?? whyNeeded(needed, id);
    if (refusal !== null) return refusal;
    for (const job of belongingTo(view, id)) if (fits(job)) found.add(job.id);
  }
  return { jobs: [...found, ...wholesLeft(view, found, new Set(ids))] };
}

function* belongingTo(view: StateView, id: JobId): Iterable<JobSummary> {
  const array = view.array(id);
  const own = view.jobs.get(id);
  if (array !== undefined) yield* apart(view, array);
  else if (own !== undefined) yield own;
  // A trial may have had several jobs.
  else for (const job of view.jobs.values()) if (job.spec.trial?.sweep === id) yield job;
}

function* apart(view: StateView, { id, indexes }: JobArray): Iterable<JobSummary> {
  for (const index of indexesOf(indexes)) {
    const member = view.jobs.get(memberId(id, index));
    if (member !== undefined) yield member;
  }
}

/** The arrays and sweeps of which nothing is left once these jobs are removed. */
function wholesLeft(
  view: StateView,
  jobs: ReadonlySet<JobId>,
  among: ReadonlySet<JobId> = wholesOf(view, jobs),
): readonly JobId[] {
  const isGone = ({ id, removed }: JobSummary): boolean => removed !== undefined || jobs.has(id);
  return [...among].filter((id) => {
    const whole = view.array(id) ?? view.sweeps.get(id);
    if (whole === undefined || whole.removed !== undefined || whyNotRemovable(view, id) !== null)
      return false;
    const members = "together" in whole ? apart(view, whole) : view.trialsOf(id).values();
    return [...members].every(isGone);
  });
}

/** The arrays and sweeps to which any of the jobs belongs. */
function wholesOf(view: StateView, jobs: ReadonlySet<JobId>): ReadonlySet<JobId> {
  const wholes = new Set<JobId>();
  for (const id of jobs) {
    const { member, trial } = view.jobs.get(id)?.spec ?? {};
    const whole = member?.array ?? trial?.sweep;
    if (whole !== undefined) wholes.add(whole);
  }
  return wholes;
}

/** The members that may hold files of these jobs. */
export function nodesOf(view: StateView, jobs: readonly JobSummary[]): readonly string[] {
  const nodes = jobs.flatMap((job) => [
    ...nodesWithLogs(job),
    ...(view.files.copied.get(job.id)?.parts.flatMap(({ holders }) => holders) ?? []),
    ...(job.steps ?? []).flatMap(({ parts }) => parts.flatMap((part) => namedNodes(view, part))),
  ]);
  return [...new Set(nodes)].filter((node) => view.nodes.has(node)).toSorted();
}
