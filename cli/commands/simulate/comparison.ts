import { span } from "../../../scheduler/model/text/span.ts";
import { simulateSharing } from "../../../scheduler/simulate/sharing/compare.ts";
import {
  isWideByNodes,
  SHARING_ROWS,
  WIDE_GPUS,
  type SharingMetrics,
} from "../../../scheduler/simulate/sharing/metrics.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../../scheduler/simulate/queue/choices.ts";
import { assumeResumable, buildWorkload, COSTS } from "../../../scheduler/simulate/sharing/workload.ts";
import type { Cluster } from "../../../scheduler/simulate/traces/cluster.ts";
import type { TraceJob } from "../../../scheduler/simulate/traces/trace-job.ts";
import { table } from "../../output/table.ts";

/** A trace without and with `preemption: fair`, and under Slurm's rules. */
export interface Comparison {
  readonly off: SharingMetrics;
  readonly fair: SharingMetrics;
  readonly slurm: SharingMetrics;
  /** Those that fit into the cluster. */
  readonly jobs: number;
  readonly users: number;
  readonly resumableJobs: number;
  /** Null if the trace says which jobs are resumable. */
  readonly assumedResumablePercent: number | null;
  /** Whether wide jobs are those with several nodes, because all have many GPUs. */
  readonly wideByNodes: boolean;
}

/** @param resumablePercent replaces what the trace says */
export function compare(jobs: readonly TraceJob[], cluster: Cluster, resumablePercent?: number): Comparison {
  const isRecorded = jobs.every(({ saves }) => saves !== undefined);
  const assumed = resumablePercent ?? (isRecorded ? null : ASSUMED_RESUMABLE_PERCENT);
  const workload = buildWorkload(assumed === null ? jobs : assumeResumable(jobs, assumed), cluster);
  const { tasks } = workload;
  return {
    off: simulateSharing(workload, "off"),
    fair: simulateSharing(workload, "fair"),
    slurm: simulateSharing(workload, "slurm"),
    jobs: tasks.length,
    users: new Set(tasks.map(({ job }) => job.user)).size,
    resumableJobs: tasks.filter(({ hasCheckpoint }) => hasCheckpoint).length,
    assumedResumablePercent: assumed,
    wideByNodes: isWideByNodes(workload),
  };
}

/** The table, and below it what it assumes. */
export function describeComparison(comparison: Comparison): string {
  const { off, fair, slurm, jobs, users, resumableJobs, assumedResumablePercent, wideByNodes } = comparison;
  const rows = SHARING_ROWS.map(([metric, title]) => {
    const digits = metric === "idle" || metric === "lost" ? 2 : 1;
    return [title, ...[fair, off, slurm].map((metrics) => metrics[metric]?.toFixed(digits) ?? "")];
  });
  const resumable =
    assumedResumablePercent === null
      ? "The trace says which jobs are resumable. To assume a share instead: --resumable PERCENT"
      : `Assumed: ${assumedResumablePercent} % of the jobs are resumable (--resumable). Half of them save on SIGTERM, the others every ${span(COSTS.saveEveryMs)}.`;
  return [
    table(["METRIC", "PREEMPTION: FAIR", "WITHOUT", "SLURM'S RULES"], rows),
    `Jobs: ${jobs}. Resumable: ${resumableJobs}. Users: ${users}.`,
    resumable,
    `A save on SIGTERM takes ${COSTS.saveMs / 1_000} s, and a restart ${COSTS.restartMs / 1_000} s.`,
    `Delay is the time from submit to end, less the run time. Wide jobs have ${wideByNodes ? "several nodes" : `${WIDE_GPUS} GPUs or more`}.\n`,
  ].join("\n");
}
