import { priorityPoints, type JobRecord } from "../model/job/job.ts";
import { needOf, orderOf, patienceOf, workOf, type Need } from "../model/need.ts";
import type { StateView } from "./state-view.ts";

/** Whether smaller jobs of its owner may go before the job. One with a deadline waits for none of them. */
export function letsSmallerGo({ mesh }: Pick<StateView, "mesh">, { spec }: Pick<JobRecord, "spec">): boolean {
  return orderOf(mesh, spec.pool) === "need" && spec.deadline === undefined;
}

/** What the job needs, if its pool goes by that; null where it does not, or where nothing is known. */
export function needIn(
  view: Pick<StateView, "mesh" | "durations">,
  job: Pick<JobRecord, "spec" | "submittedBy">,
): Need | null {
  if (orderOf(view.mesh, job.spec.pool) === "arrival") return null;
  return needOf(job.spec, job.spec.maxRunSeconds === undefined ? view.durations.meanOf(job) : null);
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
  for (const { jobs, newestFrom } of view.queueLines()) {
    const [first] = jobs();
    const need = first === undefined ? null : needIn(view, first);
    if (first === undefined || need === null) continue;
    const steps = owners.get(ownerOf(first)) ?? new Map<number, Step>();
    owners.set(ownerOf(first), steps);
    const work = workOf(need);
    const newest = Math.max(newestFrom ?? first.queuedFrom, steps.get(work)?.newest ?? 0);
    steps.set(work, { work, newest });
  }
  const standing = new Map([...owners].map(([owner, steps]) => [owner, new Standing(steps.values())]));
  return (job) => {
    const steps = standing.get(ownerOf(job));
    const need = steps === undefined || !letsSmallerGo(view, job) ? null : needIn(view, job);
    if (steps === undefined || need === null) return 0;
    return Math.max(0, Math.min(patienceOf(need, patience), steps.behind(workOf(need)) - job.queuedFrom));
  };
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

  /** Just after the newest job that needs less than this (Unix ms); 0 if there is none. */
  behind(work: number): number {
    let [from, to] = [0, this.#steps.length];
    while (from < to) {
      const middle = Math.floor((from + to) / 2);
      if ((this.#steps[middle]?.work ?? Infinity) < work) from = middle + 1;
      else to = middle;
    }
    const step = this.#steps[from - 1];
    return step === undefined ? 0 : step.newest + from * stepMs;
  }
}

/** Equal for the jobs among which smaller ones go first. */
export function ownerOf({ spec, submittedBy }: JobRecord): string {
  return `${spec.pool} ${spec.workspace} ${priorityPoints(spec.priority)} ${submittedBy}`;
}
