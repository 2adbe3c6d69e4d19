import { priorityPoints, type JobRecord } from "../model/job/job.ts";
import { lendingPatience, needOf, orderOf, patienceOf, sizeOf, workOf, type Need } from "../model/need.ts";
import type { StateView } from "./state-view.ts";

/** Whether smaller jobs of its owner may go before the job. One with a deadline waits for none of them. */
export function letsSmallerGo({ mesh }: Pick<StateView, "mesh">, { spec }: Pick<JobRecord, "spec">): boolean {
  return orderOf(mesh, spec.pool) === "need" && spec.deadline === undefined;
}

/** What the job needs, if its pool goes by that; null where it does not, or where nothing is known. */
export function needIn(
  view: Pick<StateView, "mesh" | "durations">,
  job: Pick<JobRecord, "spec" | "submittedBy" | "gaveWay">,
): Need | null {
  if (orderOf(view.mesh, job.spec.pool) === "arrival") return null;
  return needOf(job, job.spec.maxRunSeconds === undefined ? view.durations.meanOf(job) : null);
}

/** The same, but an hour where nothing is known. */
export function guessedNeed(view: Pick<StateView, "mesh" | "durations">, job: JobRecord): Need {
  return needIn(view, job) ?? { runMs: 3_600_000, gpus: sizeOf(job.spec), from: "history" };
}

type Lines = Pick<StateView, "mesh" | "queueLines" | "durations">;

/** The queued jobs of one person, workspace and priority that need the same. */
interface Step {
  readonly work: number;
  /** Since when (Unix ms) the newest of them is queued. */
  newest: number;
}

/**
 * How much later (ms) a job stands in the queue because smaller jobs of the same person, workspace and priority go
 * first: it stands just behind the newest of them, but never later than its patience allows. So no job of anybody else
 * waits longer for it.
 *
 * @param patience see `patienceDefault`
 * @returns a function that is valid until the state changes
 */
export function needLags(view: Lines, patience?: number): (job: JobRecord) => number {
  const owners = new Map<string, Map<number, Step>>();
  /** Since when each owner's newest job is queued of which nothing is known. Only jobs that gave way stand behind those. */
  const unknown = new Map<string, number>();
  for (const { jobs, newestFrom } of view.queueLines()) {
    const [first] = jobs();
    if (first === undefined) continue;
    const need = needIn(view, first);
    const newestOfLine = newestFrom ?? first.queuedFrom;
    if (need === null) {
      unknown.set(ownerOf(first), Math.max(newestOfLine, unknown.get(ownerOf(first)) ?? 0));
      continue;
    }
    const steps = owners.get(ownerOf(first)) ?? new Map<number, Step>();
    owners.set(ownerOf(first), steps);
    const work = workOf(need);
    const newest = Math.max(newestOfLine, steps.get(work)?.newest ?? 0);
    steps.set(work, { work, newest });
  }
  const standing = new Map([...owners].map(([owner, steps]) => [owner, new Standing(steps.values())]));
  return (job) => {
    const steps = standing.get(ownerOf(job));
    const need = steps === undefined || !letsSmallerGo(view, job) ? null : needIn(view, job);
    if (steps === undefined || need === null) return 0;
    const untried = job.gaveWay === undefined ? 0 : (unknown.get(ownerOf(job)) ?? 0);
    const behind = steps.behind(workOf(need), untried);
    return Math.max(0, Math.min(patientUntil(job, need, patience), behind) - job.queuedFrom);
  };
}

/** Until when (Unix ms) smaller jobs of its owner that come go before the job. */
export function patientUntil({ queuedFrom, gaveWay }: JobRecord, need: Need, patience?: number): number {
  return (gaveWay?.at ?? queuedFrom) + patienceOf(need, patience);
}

/**
 * Its owner's jobs without a time limit that come before this time (Unix ms) may use a place that is kept for the job.
 * Null if none may: the job has a time limit or a deadline, or its pool goes by arrival.
 */
export function lendsUntil(view: Pick<StateView, "mesh" | "durations">, job: JobRecord): number | null {
  if (!letsSmallerGo(view, job) || job.spec.maxRunSeconds !== undefined) return null;
  return patientUntil(job, guessedNeed(view, job), lendingPatience);
}

/** Jobs that stand behind the same newer one go by their need: each step stands this much (ms) behind the one before. */
const stepMs = 1 / 1_024;

/** Where the jobs of one owner stand, by what they need. */
class Standing {
  readonly #steps: readonly Step[];

  constructor(steps: Iterable<Step>) {
    this.#steps = [...steps].toSorted((a, b) => a.work - b.work);
    let newest = 0;
    for (const step of this.#steps) step.newest = newest = Math.max(newest, step.newest);
  }

  /** Just after the newest job that needs less than this, and after `earliest` (Unix ms); about 0 if there is none. */
  behind(work: number, earliest: number): number {
    let [from, to] = [0, this.#steps.length];
    while (from < to) {
      const middle = Math.floor((from + to) / 2);
      if ((this.#steps[middle]?.work ?? Infinity) < work) from = middle + 1;
      else to = middle;
    }
    const newest = this.#steps[from - 1]?.newest ?? 0;
    return earliest > 0 ? Math.max(newest, earliest) + (from + 1) * stepMs : newest + from * stepMs;
  }
}

/** Equal for the jobs among which smaller ones go first. */
export function ownerOf(job: JobRecord): string {
  const { spec, submittedBy } = job;
  let owner = ownersOfJobs.get(job);
  if (owner !== undefined) return owner;
  owner = `${spec.pool} ${spec.workspace} ${priorityPoints(spec.priority)} ${submittedBy}`;
  ownersOfJobs.set(job, owner);
  return owner;
}

/** Each cycle asks about the same records, which never change. */
const ownersOfJobs = new WeakMap<JobRecord, string>();
