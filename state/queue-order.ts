import type { JobRecord, JobSummary } from "../model/job/job.ts";
import {
  LENDING_FACTOR,
  needOf,
  orderOf,
  ownerOf,
  ageingLimitMs,
  gpusNeeded,
  workOf,
  type Need,
} from "../model/queueing/need.ts";
import type { IndexedQueue } from "./indexes/order-index.ts";
import type { StateView } from "./state-view.ts";

/** Whether smaller jobs of its owner may go before the job. One with a deadline waits for none of them. */
export function letsSmallerGo({ mesh }: Pick<StateView, "mesh">, { spec }: Pick<JobRecord, "spec">): boolean {
  return orderOf(mesh, spec.pool) === "need" && spec.deadline === undefined;
}

/** What the job needs, if its pool goes by that; null where it does not, or where nothing is known. */
export function needIn(
  view: Pick<StateView, "mesh" | "durations">,
  job: Pick<JobSummary, "spec" | "submittedBy" | "gaveWay">,
): Need | null {
  if (orderOf(view.mesh, job.spec.pool) === "arrival") return null;
  return needOf(job, job.spec.maxRunSeconds === undefined ? view.durations.meanOf(job) : null);
}

/** The same, but an hour where nothing is known. */
export function guessedNeed(view: Pick<StateView, "mesh" | "durations">, job: JobRecord): Need {
  return needIn(view, job) ?? { runMs: 3_600_000, gpus: gpusNeeded(job.spec), from: "history" };
}

type QueueView = Pick<StateView, "mesh" | "indexedQueue" | "durations">;

/**
 * How much later (ms) a job stands in the queue because smaller jobs of the same user, workspace and priority go
 * first: it stands just behind the newest of them, but never later than its ageing limit allows. So no job of anybody else
 * waits longer for it.
 *
 * @param ageingFactor see `DEFAULT_AGEING_FACTOR`
 * @returns a function that is valid until the state changes
 */
export function needLags(view: QueueView, ageingFactor?: number): (job: JobRecord) => number {
  const { index, unindexed } = view.indexedQueue();
  /** For each owner and amount of work, since when the newest job is queued. */
  const owners = new Map<string, Map<number, number>>();
  /** Since when each owner's newest job is queued of which nothing is known. Only jobs that were preempted stand behind those. */
  const unknown = new Map<string, number>();
  for (const { jobs, newestFrom } of unindexed) {
    const [first] = jobs();
    if (first === undefined) continue;
    const need = needIn(view, first);
    const newestOfLine = newestFrom ?? first.queuedFrom;
    if (need === null) {
      unknown.set(ownerOf(first), Math.max(newestOfLine, unknown.get(ownerOf(first)) ?? 0));
      continue;
    }
    const steps = owners.get(ownerOf(first)) ?? new Map<number, number>();
    owners.set(ownerOf(first), steps);
    const work = workOf(need);
    steps.set(work, Math.max(newestOfLine, steps.get(work) ?? 0));
  }
  const standings = new Map<string, Standing>();
  return (job) => {
    const need = letsSmallerGo(view, job) ? needIn(view, job) : null;
    if (need === null) return 0;
    const owner = ownerOf(job);
    const standing = standings.get(owner) ?? new Standing(owner, index, owners.get(owner) ?? []);
    standings.set(owner, standing);
    if (standing.isEmpty) return 0;
    const untried =
      job.gaveWay === undefined ? 0 : Math.max(unknown.get(owner) ?? 0, index?.newestUnknown(owner) ?? 0);
    const behind = standing.behind(workOf(need), untried);
    return Math.max(0, Math.min(ageingDeadline(job, need, ageingFactor), behind) - job.queuedFrom);
  };
}

/** Until when (Unix ms) smaller jobs of its owner that come go before the job. */
export function ageingDeadline(
  { queuedFrom, gaveWay }: JobRecord,
  need: Need,
  ageingFactor?: number,
): number {
  return (gaveWay?.at ?? queuedFrom) + ageingLimitMs(need, ageingFactor);
}

/**
 * Its owner's jobs without a time limit that come before this time (Unix ms) may use a place that is kept for the job.
 * Null if none may: the job has a time limit or a deadline, or its pool goes by arrival.
 */
export function lendsUntil(view: Pick<StateView, "mesh" | "durations">, job: JobRecord): number | null {
  if (!letsSmallerGo(view, job) || job.spec.maxRunSeconds !== undefined) return null;
  return ageingDeadline(job, guessedNeed(view, job), LENDING_FACTOR);
}

/** Jobs that stand behind the same newer one go by their need: each step stands this much (ms) behind the one before. */
const STEP_MS = 1 / 1_024;

/** An owner's unindexed lines that need at most `work`. */
interface WorkTier {
  readonly work: number;
  /** How many different amounts of work they have that no indexed line has. */
  readonly distinct: number;
  /** Since when (Unix ms) their newest job is queued. */
  readonly newest: number;
}

/** Where the jobs of one owner stand, by what they need. */
class Standing {
  readonly isEmpty: boolean;
  readonly #owner: string;
  readonly #index: IndexedQueue["index"];
  readonly #steps: readonly WorkTier[];

  constructor(
    owner: string,
    index: IndexedQueue["index"],
    unindexed: Iterable<readonly [work: number, newest: number]>,
  ) {
    this.#owner = owner;
    this.#index = index;
    let [distinct, newest] = [0, 0];
    this.#steps = [...unindexed]
      .toSorted(([a], [b]) => a - b)
      .map(([work, since]) => {
        if (index?.needs(owner, (other) => other <= work)?.mostWork !== work) distinct++;
        newest = Math.max(newest, since);
        return { work, distinct, newest };
      });
    this.isEmpty = this.#steps.length === 0 && !index?.needs(owner, () => true);
  }

  /** Just after the newest job that needs less than this, and after `earliest` (Unix ms); about 0 if there is none. */
  behind(work: number, earliest: number): number {
    let [from, to] = [0, this.#steps.length];
    while (from < to) {
      const middle = Math.floor((from + to) / 2);
      if ((this.#steps[middle]?.work ?? Infinity) < work) from = middle + 1;
      else to = middle;
    }
    const unindexed = from > 0 ? this.#steps[from - 1] : null;
    const indexed = this.#index?.needs(this.#owner, (other) => other < work);
    const newest = Math.max(unindexed?.newest ?? 0, indexed?.newest ?? 0);
    const steps = (unindexed?.distinct ?? 0) + (indexed?.distinct ?? 0);
    return earliest > 0 ? Math.max(newest, earliest) + (steps + 1) * STEP_MS : newest + steps * STEP_MS;
  }
}
