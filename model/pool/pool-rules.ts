import { defined, given } from "../defined.ts";
import type { Fault } from "../fault.ts";
import { poolId, type PoolId } from "../ids.ts";
import { priorityPoints, type JobSpec, type Priority } from "../job/job.ts";
import { durationSeconds } from "../text/duration.ts";
import { describeProperties } from "../text/properties.ts";
import { span } from "../text/span.ts";
import type { PoolsSettings } from "./pool.ts";

/** Job properties as a job file writes them. */
export type JobDefaults = Readonly<Record<string, unknown>>;

export interface PoolLimits {
  /** The longest time limit of a job. */
  readonly timeSeconds?: number;
  /** The highest priority that users without the role operator may give. */
  readonly priority?: Priority;
  /** A job is cancelled when all its GPUs have been idle for so long. */
  readonly idleSeconds?: number;
}

/** `preemption: fair`: jobs of equal priority may preempt each other. */
export interface FairPreemption {
  readonly minRunSeconds: number;
}

export const MIN_RUN_SECONDS_DEFAULT = 1_800;

const DEFAULT_PREEMPTION: FairPreemption = { minRunSeconds: MIN_RUN_SECONDS_DEFAULT };

/** The `defaults`, `limits` and `preemption` of a pool file. */
export interface PoolRules {
  readonly defaults: JobDefaults;
  readonly limits: PoolLimits;
  readonly preemption?: FairPreemption;
}

export type Pools = { readonly pools?: PoolsSettings; readonly priorityPools?: readonly PoolId[] } | null;

export function poolRules(mesh: Pools, pool: string): PoolRules {
  return mesh?.pools?.[poolId(pool)]?.rules ?? { defaults: {}, limits: {} };
}

/** Undefined for a pool with `preemption: priority`. */
export function fairPreemptionOf(mesh: Pools, pool: PoolId): FairPreemption | undefined {
  const isFairByDefault = mesh?.priorityPools?.includes(pool) === false;
  return mesh?.pools?.[pool]?.rules?.preemption ?? (isFairByDefault ? DEFAULT_PREEMPTION : undefined);
}

/** Gives the defaults of the pool of this name. */
export type DefaultsLookup = (pool: string) => JobDefaults;

/** As with Slurm's MaxTime, the longest time is also the default. */
export function lookUpDefaults(mesh: Pools): DefaultsLookup {
  return (pool) => {
    const { defaults, limits } = poolRules(mesh, pool);
    return limits.timeSeconds === undefined ? defaults : { time: exactSpan(limits.timeSeconds), ...defaults };
  };
}

/** The limits of all pools in which the job may run. */
function listLimits(mesh: Pools, { pool, alternatives = [], sidecars = [] }: JobSpec) {
  return [...new Set([pool, ...[...alternatives, ...sidecars].map((one) => one.pool)])].map((name) => ({
    pool: name,
    ...poolRules(mesh, name).limits,
  }));
}

export function timeLimitFaults(mesh: Pools, spec: JobSpec): readonly Fault[] {
  const { maxRunSeconds = Infinity } = spec;
  return listLimits(mesh, spec).flatMap(({ pool, timeSeconds = Infinity }) =>
    maxRunSeconds <= timeSeconds
      ? []
      : {
          path: "time",
          found: maxRunSeconds === Infinity ? "no time limit" : exactSpan(maxRunSeconds),
          allowed: `at most ${exactSpan(timeSeconds)}, by limits.time of pool ${pool}`,
        },
  );
}

/** For a priority that a user without the role operator has given. */
export function priorityFaults(mesh: Pools, spec: JobSpec): readonly Fault[] {
  return listLimits(mesh, spec).flatMap(({ pool, priority = "high" }) =>
    priorityPoints(spec.priority) <= priorityPoints(priority)
      ? []
      : {
          path: "priority",
          found: String(spec.priority),
          allowed: `at most ${priority} for contributors, by limits.priority of pool ${pool}`,
        },
  );
}

/** A job without a time limit gets the longest that all of its pools allow. */
export function withLongestTime(mesh: Pools, spec: JobSpec): JobSpec {
  const timeSeconds = Math.min(...listLimits(mesh, spec).map((limits) => limits.timeSeconds ?? Infinity));
  if (timeSeconds === Infinity || spec.maxRunSeconds !== undefined) return spec;
  return {
    ...spec,
    maxRunSeconds: timeSeconds,
    fromPool: { ...spec.fromPool, time: exactSpan(timeSeconds) },
  };
}

/** As the pool file writes them. */
export function writeLimits({
  timeSeconds,
  priority,
  idleSeconds,
}: PoolLimits): Readonly<Record<string, unknown>> {
  return defined({ time: given(timeSeconds, exactSpan), priority, idle: given(idleSeconds, exactSpan) });
}

export function describeLimits(limits: PoolLimits): string {
  return describeProperties(writeLimits(limits));
}

export function exactSpan(seconds: number): string {
  const short = span(seconds * 1_000);
  return durationSeconds(short) === seconds ? short : `${seconds}s`;
}
