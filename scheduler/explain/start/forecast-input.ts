import type { PoolId } from "../../../model/ids.ts";
import { thousandthsEach, WHOLE_GPU } from "../../../model/job/gpu-part.ts";
import { priorityPoints, type JobRecord, type JobSummary, isLive } from "../../../model/job/job.ts";
import { ownerOf } from "../../../model/queueing/need.ts";
import { standsSince } from "../../../model/queueing/queue-position.ts";
import { isPreemptibleBy, isLessUrgent } from "../../../state/preemption.ts";
import { backfillsFor } from "../../../state/protection.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { Load } from "./forecast-sample.ts";
import { listComponents } from "../../../model/job/components.ts";
import { penaltiesAt, lagsAt } from "../../../state/queue-order.ts";
import { totalMs } from "../../../model/queueing/penalty.ts";

/** A job whose run time is not certain. Times are in ms from now. */
export interface Expected extends Omit<Load, "runMs"> {
  readonly limitMs: number;
  /** For how long it has run. */
  readonly ranMs: number;
}

/** What the start of a queued job depends on, and what the past says of that. */
export interface ForecastInput {
  readonly own: Expected;
  readonly freeGpus: number;
  readonly running: readonly Expected[];
  /** Those that go before it, or may still do so. */
  readonly waiting: readonly Expected[];
  /** The pool's earlier jobs of the same priority, the oldest first. */
  readonly came: readonly (Expected & { readonly at: number })[];
  /** Which part of their time limits the newest jobs of the pool have used that succeeded. */
  readonly usedOfLimits: readonly number[];
}

/** So many of the newest jobs are the past. */
const PAST_JOBS_MAX = 2_000;
/** With more jobs that run or may go first, an answer would hold up the leader. */
export const JOBS_MAX = 2_000;

/**
 * Null if the mesh makes machines for the pool, if the queue is too long, or if a job that runs or may go first has no time limit. What jobs like it took before
 * does not say enough: on one of Muri's traces only one start in six was then within the interval for nine in ten.
 *
 * @param now Unix ms
 */
export function forecastInputOf(view: StateView, job: JobRecord, now: number): ForecastInput | null {
  const { pool } = job.spec;
  if (view.cloud.plans.has(pool)) return null;
  const isOfPool = ({ spec }: JobSummary): boolean => spec.pool === pool;
  const [penaltyOf, lagOf] = [penaltiesAt(view, now), lagsAt(view, now)];
  const points = priorityPoints(job.spec.priority);
  // The numbers of jobs, in 1,024ths of a ms, decide a tie.
  const placeOf = (one: JobSummary): number =>
    standsSince(one) -
    standsSince(job) +
    job.queuedFrom -
    now +
    (isLive(one) && one.state.kind === "queued" ? lagOf(one) : totalMs(penaltyOf(one))) +
    (one.id - job.id) / 1_024;
  const place = placeOf(job);
  const mayGoFirst = (one: JobRecord): boolean =>
    one.id !== job.id &&
    isOfPool(one) &&
    (ownerOf(one) === ownerOf(job) || placeOf(one) <= place || isLessUrgent(job, one));
  // The job preempts the other ones as soon as that frees enough.
  const isInTheWay = (one: JobRecord): boolean =>
    isOfPool(one) && !backfillsFor(one, job) && !isPreemptibleBy(one, job);
  const running = Iterator.from(view.activeJobs()).filter(isInTheWay).take(JOBS_MAX).toArray();
  const waiting = Iterator.from(view.queuedJobs()).filter(mayGoFirst).take(JOBS_MAX).toArray();
  if (running.length + waiting.length >= JOBS_MAX || ![...running, ...waiting].every(hasLimit)) return null;
  // The sketch of the queue knows one size for each job.
  if (
    Iterator.from(view.queuedJobs()).some(
      ({ spec }) => spec.sidecars !== undefined && listComponents(spec).some((one) => one.pool === pool),
    )
  )
    return null;

  const { all, gpusOf } = sizesIn(view, pool);
  const expected = (one: JobSummary): Expected => ({
    gpus: gpusOf(one),
    standsSince: placeOf(one),
    limitMs: (one.spec.maxRunSeconds ?? 0) * 1_000,
    ranMs: one.state.kind === "running" ? now - one.state.startedAt : 0,
  });
  const past = [...view.jobNumbers().take(PAST_JOBS_MAX)]
    .flatMap((id) => view.jobs.get(id) ?? [])
    .filter((one) => isOfPool(one) && hasLimit(one))
    .toReversed();
  const came = past
    .filter((one) => priorityPoints(one.spec.priority) === points)
    .map((one) => ({ ...expected(one), ranMs: 0, at: one.queuedFrom - now }));
  return {
    own: expected(job),
    freeGpus: running.reduce((free, one) => free - gpusOf(one), all),
    running: running.map(expected),
    waiting: waiting.map((one) => ({
      ...expected(one),
      ...(isLessUrgent(job, one) && { standsSince: Math.min(placeOf(one), place - 1) }),
    })),
    came,
    usedOfLimits: past.flatMap(({ state, used, spec }) =>
      state.kind === "succeeded" && used !== undefined ? used.runSeconds / (spec.maxRunSeconds ?? 1) : [],
    ),
  };
}

function hasLimit({ spec }: JobSummary): boolean {
  return spec.maxRunSeconds !== undefined;
}

/** The size of a pool, and how much of it a job takes: in GPUs, or in slots where the pool has no GPUs. */
function sizesIn(
  view: StateView,
  pool: PoolId,
): { readonly all: number; readonly gpusOf: (job: JobSummary) => number } {
  const { gpus, slots } = view.poolSize(pool);
  const all = gpus || slots;
  const nodes = view.nodes
    .values()
    .filter(({ facts, state }) => facts?.pool === pool && state.kind === "ready");
  const ofNode = all / Math.max(1, nodes.toArray().length);
  const gpusOf = ({ spec: { nodeCount, shape } }: JobSummary): number => {
    const each =
      shape.kind === "wholeNode"
        ? ofNode
        : Math.max((shape.gpus * thousandthsEach(shape)) / WHOLE_GPU, (shape.slots * all) / slots);
    // In 1,024ths, so that sums are exact.
    return Math.floor(1_024 * nodeCount * each) / 1_024;
  };
  return { all, gpusOf };
}
