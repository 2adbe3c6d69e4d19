import { secondsOf, type Spent } from "../queueing/account.ts";
import { NO_GOODPUT, sumGoodput, type Goodput } from "../metrics/goodput.ts";
import type { JobSummary, NodeShape } from "./job.ts";
import { sumGpuTimes, type GpuTime } from "./gpu-time.ts";
import { isSidecar } from "./components.ts";

/** What the attempts of a job have used together. */
export interface Used extends Spent {
  /** From the start of the ranks to their end. */
  readonly runSeconds: number;
  /** How often the job lost its nodes before it was done: it was preempted, moved, or interrupted. */
  readonly evictions: number;
  readonly goodput?: Goodput;
}

/** Sums over removed jobs that are alike and ended on the same day. */
export interface JobSum extends Used {
  /** Empty in the sum of those for which a day has no place. */
  readonly user: string;
  readonly workspace: string;
  readonly pool: string;
  readonly name: string;
  readonly nodeCount: number;
  readonly shape: NodeShape | null;
  readonly jobs: number;
  readonly succeeded: number;
  readonly gpuTime?: GpuTime;
}

/** What removed jobs have used, by the day (UTC) on which they ended. */
export interface DaySums {
  /** In whole days since 1970. */
  readonly day: number;
  readonly sums: readonly JobSum[];
  readonly idle?: readonly IdleSum[];
}

/** The time for which a pool's machines were paid and had no job, with their boot and deletion. */
export interface IdleSum {
  readonly pool: string;
  readonly hours: number;
  readonly cost: number;
}

export function withIdleSum({ idle = [], ...day }: DaySums, { pool, hours, cost }: IdleSum): DaySums {
  const known = idle.find((one) => one.pool === pool);
  const sum = { pool, hours: hours + (known?.hours ?? 0), cost: cost + (known?.cost ?? 0) };
  return { ...day, idle: [...idle.filter((one) => one !== known), sum] };
}

/** A day has at most this many sums. Further jobs are counted together, in one more. */
export const SUMS_OF_DAY_MAX = 100;
/** Ten years. Then the oldest day goes. */
export const DAYS_MAX = 3_650;

const DAY_MS = 86_400_000;

export function dayOf(unixMs: number): number {
  return Math.floor(unixMs / DAY_MS);
}

/** The sums with one more job. */
export function withJob({ sums, ...day }: DaySums, job: JobSummary): DaySums {
  const one = sumOf(job);
  const place = sums.findIndex((sum) => isAlike(sum, one));
  if (place < 0 && sums.length < SUMS_OF_DAY_MAX) return { ...day, sums: [...sums, one] };
  const blank = { user: "", workspace: "", pool: "", name: "", nodeCount: 0, shape: null };
  const others = { ...one, ...blank };
  const rest = place < 0 ? sums.findIndex((sum) => isAlike(sum, others)) : place;
  const known = sums[rest];
  return known === undefined
    ? { ...day, sums: [...sums, others] }
    : { ...day, sums: sums.with(rest, added(known, one)) };
}

/** What one job adds to the sums. */
export function sumOf({ spec, submittedBy, state, history, used, gpuTime, preemptions }: JobSummary): JobSum {
  const { workspace, pool, name, nodeCount, shape } = spec;
  const { startedAt = null, endedAt = 0 } = history.at(-1) ?? {};
  const runSeconds = secondsOf(endedAt - (startedAt ?? endedAt));
  // A job that ended before the mesh counted what each one uses: its last attempt, because a voter may have no other one
  // in memory.
  const [gpus, slots] = shape.kind === "share" ? [shape.gpus, shape.slots] : [shape.gpusAtLeast, 0];
  const estimate: Used = {
    runSeconds,
    gpuSeconds: gpus * nodeCount * runSeconds,
    slotSeconds: slots * nodeCount * runSeconds,
    evictions: preemptions,
  };
  const sum = {
    user: submittedBy,
    workspace,
    pool,
    name,
    nodeCount,
    shape,
    jobs: 1,
    succeeded: state.kind === "succeeded" ? 1 : 0,
    ...(used ?? estimate),
    ...(gpuTime && { gpuTime }),
  };
  return isSidecar({ spec }) ? keepResources(sum) : sum;
}

/** A sidecar adds its resources and their cost. The main component counts the job, and its times. */
function keepResources({ goodput, ...sum }: JobSum): JobSum {
  const costs = goodput && { goodput: { ...NO_GOODPUT, cost: goodput.cost, usefulCost: goodput.usefulCost } };
  return { ...sum, jobs: 0, succeeded: 0, runSeconds: 0, evictions: 0, ...costs };
}

function isAlike(a: JobSum, b: JobSum): boolean {
  return (
    a.user === b.user &&
    a.name === b.name &&
    a.workspace === b.workspace &&
    a.pool === b.pool &&
    a.nodeCount === b.nodeCount &&
    JSON.stringify(a.shape) === JSON.stringify(b.shape)
  );
}

function added(a: JobSum, b: JobSum): JobSum {
  return {
    ...a,
    jobs: a.jobs + b.jobs,
    succeeded: a.succeeded + b.succeeded,
    runSeconds: a.runSeconds + b.runSeconds,
    gpuSeconds: a.gpuSeconds + b.gpuSeconds,
    slotSeconds: a.slotSeconds + b.slotSeconds,
    evictions: a.evictions + b.evictions,
    ...sumGpuTimes(a.gpuTime, b.gpuTime),
    ...sumGoodput(a.goodput, b.goodput),
  };
}
