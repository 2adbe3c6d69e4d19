import { poolId } from "../../model/ids.ts";
import { dayOf, sumOf, type JobSum } from "../../model/job/day-sums.ts";
import { sumGoodput } from "../../model/metrics/goodput.ts";
import type { JobSummary } from "../../model/job/job.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { listAllIdleTime } from "../../state/cloud/idle-cost.ts";
import { spentInAttempt } from "../../state/fair-share.ts";
import { goodputUntil } from "../../state/goodput.ts";
import type { StateView } from "../../state/state-view.ts";
import { sumGpuTimes, type GpuTime } from "../../model/job/gpu-time.ts";

/** By what use can be added up. The days, weeks and months are those of UTC; a week begins on Monday. */
export const USAGE_WORDS = ["user", "workspace", "pool", "name", "day", "week", "month"] as const;
export type UsageWord = (typeof USAGE_WORDS)[number];

export interface UsageLine extends Pick<
  JobSum,
  "jobs" | "succeeded" | "gpuSeconds" | "slotSeconds" | "gpuTime" | "goodput"
> {
  /** In the order in which they were asked for. Empty where the sums of removed jobs do not tell. */
  readonly by: readonly string[];
  /** Of pools' machines. Only in lines by pool or time. */
  readonly idleMachineHours?: number;
  readonly idleMachineCost?: number;
}

/**
 * What jobs have used since a day. A job counts on the day on which it ended, also once it is removed. One that has not ended
 * counts today. Sorted by what was asked for.
 *
 * @param since Unix ms
 * @param counts which workspaces count; default: all
 * @param sampled the GPU times of a job's parts that have not stopped
 */
export function usageBy(
  view: StateView,
  words: readonly UsageWord[],
  {
    since,
    now,
    counts = () => true,
    sampled = () => [],
  }: {
    readonly since: number;
    readonly now: number;
    readonly counts?: (workspace: string) => boolean;
    readonly sampled?: (job: JobSummary) => readonly GpuTime[];
  },
): readonly UsageLine[] {
  const lines = new Map<string, UsageLine>();
  const first = dayOf(since);
  const lineFor = (by: readonly string[]): UsageLine =>
    lines.get(JSON.stringify(by)) ?? { by, jobs: 0, succeeded: 0, gpuSeconds: 0, slotSeconds: 0 };
  const add = (day: number, sum: JobSum): void => {
    if (day < first || !counts(sum.workspace)) return;
    const by = words.map((word) => valueOf(word, day, sum));
    const known = lineFor(by);
    lines.set(JSON.stringify(by), {
      by,
      jobs: known.jobs + sum.jobs,
      succeeded: known.succeeded + sum.succeeded,
      gpuSeconds: known.gpuSeconds + sum.gpuSeconds,
      slotSeconds: known.slotSeconds + sum.slotSeconds,
      ...sumGpuTimes(known.gpuTime, sum.gpuTime),
      ...sumGoodput(known.goodput, sum.goodput),
    });
  };
  for (const { day, sums } of view.days.values()) for (const sum of sums) add(day, sum);
  for (const job of view.jobs.values()) {
    if (job.removed !== undefined) continue;
    if ("endedAt" in job.state) add(dayOf(job.state.endedAt), sumOf(job));
    else if (job.attempts > 0)
      add(dayOf(now), {
        ...usedSoFar(view, job, now),
        ...sumGpuTimes(job.gpuTime, ...sampled(job)),
      });
  }
  const isByJob = words.some((word) => ["user", "workspace", "name"].includes(word));
  for (const [day, { pool, hours, cost }] of isByJob ? [] : listAllIdleTime(view, now)) {
    if (day < first || !counts(view.cloud.plans.get(poolId(pool))?.workspace ?? "")) continue;
    const by = words.map((word) => valueOf(word, day, { pool }));
    const { idleMachineHours = 0, idleMachineCost = 0, ...line } = lineFor(by);
    lines.set(JSON.stringify(by), {
      ...line,
      idleMachineHours: idleMachineHours + hours,
      idleMachineCost: idleMachineCost + cost,
    });
  }
  return [...lines].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, line]) => line);
}

function valueOf(word: UsageWord, day: number, sum: Partial<JobSum>): string {
  if (word === "week") return dateOf(day - ((day + DAYS_FROM_MONDAY) % 7));
  if (word === "month") return dateOf(day).slice(0, "2026-05".length);
  return word === "day" ? dateOf(day) : (sum[word] ?? "");
}

/** Day 0, the first of 1970, was a Thursday. */
const DAYS_FROM_MONDAY = 3;

function dateOf(day: number): string {
  return formatInstant(day * 86_400_000).slice(0, "2026-05-04".length);
}

function usedSoFar(view: StateView, job: JobSummary, now: number): JobSum {
  const { runSeconds = 0, gpuSeconds = 0, slotSeconds = 0, evictions = 0 } = job.used ?? {};
  const spent = spentInAttempt(job, now);
  return sumOf({
    ...job,
    used: {
      runSeconds,
      gpuSeconds: gpuSeconds + spent.gpuSeconds,
      slotSeconds: slotSeconds + spent.slotSeconds,
      evictions,
      ...goodputUntil(view, job, now),
    },
  });
}
