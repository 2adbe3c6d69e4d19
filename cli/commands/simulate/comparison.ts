import { span } from "../../../model/text/span.ts";
import { simulateSharing, type SharingPolicy } from "../../../scheduler/simulate/sharing/compare.ts";
import {
  isWideByNodes,
  measureRecorded,
  SHARING_ROWS,
  WIDE_GPUS,
  type Delays,
  type SharingMetrics,
} from "../../../scheduler/simulate/sharing/metrics.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../../scheduler/simulate/queue/choices.ts";
import { splitEarlyJobs } from "../../../scheduler/simulate/sharing/period.ts";
import { EXEMPT_MS } from "../../../scheduler/simulate/sharing/slurm.ts";
import { assumeResumable, buildWorkload, COSTS } from "../../../scheduler/simulate/sharing/workload.ts";
import type { Cluster } from "../../../scheduler/simulate/traces/cluster.ts";
import type { TraceJob } from "../../../scheduler/simulate/traces/trace-job.ts";
import { table } from "../../output/table.ts";

/** A trace without and with `preemption: fair`, and under Slurm's rules. */
export interface Comparison {
  readonly off: SharingMetrics;
  readonly fair: SharingMetrics;
  readonly slurm: SharingMetrics;
  readonly slurmQos: SharingMetrics;
  /** The real delays; null if the trace has none. */
  readonly recorded: Delays | null;
  /** Idle GPUs count in it. `from` and `until` are dates, or times after the first submission if the trace has no dates. */
  readonly period: { readonly from: string; readonly until: string; readonly seconds: number };
  /** Jobs from before the period that hold GPUs in it. Their delays do not count. */
  readonly earlyJobs: number;
  /** The early jobs that had ended when the period began, and are left out. */
  readonly endedJobs: number;
  readonly tooLargeJobs: number;
  /** Those that fit into the cluster. */
  readonly jobs: number;
  readonly users: number;
  readonly resumableJobs: number;
  /** Null if the trace says which jobs are resumable. */
  readonly assumedResumablePercent: number | null;
  /** Whether wide jobs are those with several nodes, because all have many GPUs. */
  readonly wideByNodes: boolean;
}

interface CompareOptions {
  /** Replaces what the trace says. */
  readonly resumablePercent?: number | undefined;
  /** The date of the first submission, in Unix ms; absent if the trace has no dates. */
  readonly originMs?: number | undefined;
  /** Whether the trace is an export that also has the older jobs that waited or ran at its start. */
  readonly hasEarlyJobs?: boolean;
  readonly onProgress?: (run: string, ended: number, jobs: number) => void;
}

export function compare(
  jobs: readonly TraceJob[],
  cluster: Cluster,
  options: CompareOptions = {},
): Comparison {
  const { resumablePercent, originMs, hasEarlyJobs = false, onProgress } = options;
  const isRecorded = jobs.every(({ saves }) => saves !== undefined);
  const assumed = resumablePercent ?? (isRecorded ? null : ASSUMED_RESUMABLE_PERCENT);
  const { startMs, early, later } = hasEarlyJobs
    ? splitEarlyJobs(jobs)
    : { startMs: 0, early: [], later: jobs };
  // Each group has its own draw, so that an early job does not change which of the others are resumable.
  const drawn = [early, later].flatMap((group) =>
    assumed === null ? group : assumeResumable(group, assumed),
  );
  const workload = buildWorkload(drawn, cluster);
  const { tasks, period } = workload;
  const run = (policy: SharingPolicy, title: string): SharingMetrics =>
    simulateSharing(workload, policy, (ended) => onProgress?.(title, ended, tasks.length));
  return {
    off: run("off", "1 of 4, without preemption"),
    fair: run("fair", "2 of 4, preemption: fair"),
    slurm: run("slurm", "3 of 4, Slurm's rules"),
    slurmQos: run("slurmQos", "4 of 4, Slurm with QOS"),
    recorded: measureRecorded(workload),
    period: {
      from: describeTime(startMs + period.fromMs, originMs),
      until: describeTime(startMs + period.untilMs, originMs),
      seconds: Math.round((period.untilMs - period.fromMs) / 1_000),
    },
    earlyJobs: tasks.filter(({ job }) => job.isWarm === true).length,
    endedJobs: jobs.length - drawn.length,
    tooLargeJobs: drawn.length - tasks.length,
    jobs: tasks.length,
    users: new Set(tasks.map(({ job }) => job.user)).size,
    resumableJobs: tasks.filter(({ hasCheckpoint }) => hasCheckpoint).length,
    assumedResumablePercent: assumed,
    wideByNodes: isWideByNodes(workload),
  };
}

/** The table, and below it what it assumes. */
export function describeComparison(comparison: Comparison): string {
  const { off, fair, slurm, slurmQos, recorded, period, earlyJobs, endedJobs } = comparison;
  const { jobs, users, resumableJobs, assumedResumablePercent, wideByNodes } = comparison;
  const columns = new Map<string, Partial<SharingMetrics>>([
    ["PREEMPTION: FAIR", fair],
    ["WITHOUT", off],
    ["SLURM'S RULES", slurm],
    ["SLURM WITH QOS", slurmQos],
  ]);
  if (recorded !== null) columns.set("RECORDED", recorded);
  const rows = SHARING_ROWS.map(([metric, title]) => {
    const digits = metric === "idle" || metric === "lost" ? 2 : 1;
    return [title, ...columns.values().map((metrics) => metrics[metric]?.toFixed(digits) ?? "")];
  });
  const resumable =
    assumedResumablePercent === null
      ? "The trace says which jobs are resumable. To assume a share instead: --resumable PERCENT"
      : `Assumed: ${assumedResumablePercent} % of the jobs are resumable (--resumable). Half of them save on SIGTERM, the others every ${span(COSTS.saveEveryMs)}.`;
  return [
    table(["METRIC", ...columns.keys()], rows),
    `Period: ${period.from} to ${period.until} (${span(period.seconds * 1_000)}).`,
    ...(earlyJobs === 0
      ? []
      : [`Jobs from before the period: ${earlyJobs}. They hold GPUs, but their delays do not count.`]),
    ...(endedJobs === 0 ? [] : [`Jobs that ended before the period, and are left out: ${endedJobs}.`]),
    `Jobs: ${jobs}. Resumable: ${resumableJobs}. Users: ${users}.`,
    resumable,
    `With QOS, a resumable job is preempted after ${span(EXEMPT_MS)}, for one that cannot resume or has a higher priority.`,
    `A save on SIGTERM takes ${COSTS.saveMs / 1_000} s, and a restart ${COSTS.restartMs / 1_000} s.`,
    `Delay is the time from submit to end, less the run time. Wide jobs have ${wideByNodes ? "several nodes" : `${WIDE_GPUS} GPUs or more`}.\n`,
  ].join("\n");
}

/** A date has no zone, because sacct prints none. */
function describeTime(ms: number, originMs: number | undefined): string {
  return originMs === undefined ? span(ms) : new Date(originMs + ms).toISOString().replace(/\.\d+Z$/, "");
}
