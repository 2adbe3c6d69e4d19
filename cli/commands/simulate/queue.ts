import { Option, type Command } from "commander";
import {
  DURATION_RULES,
  QUEUE_POLICIES,
  TRACE_FORMATS,
  type DurationRule,
  type QueuePolicy,
  type TraceFormat,
} from "../../../scheduler/simulate/queue/choices.ts";
import type { QueueMetrics } from "../../../scheduler/simulate/queue/metrics.ts";
import type { Cluster } from "../../../scheduler/simulate/traces/cluster.ts";
import { note, present, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { facts } from "../../output/table.ts";
import { span } from "../../output/times.ts";
import { readInput } from "./input.ts";

interface Flags {
  readonly trace: string;
  readonly format: TraceFormat;
  readonly cluster: string;
  readonly policy: QueuePolicy;
  readonly durations: DurationRule;
}

/** `gpumesh simulate queue` */
export function addQueueVerb(group: Command, bind: Bind): void {
  const queue = group
    .command("queue")
    .description("how long the jobs of a trace wait and take under a policy")
    .requiredOption("--trace <file>", "the recorded jobs")
    .addOption(
      new Option(
        "--format <format>",
        "muri: a table of Muri's simulator; philly: cluster_job_log; swf: Standard Workload Format; gpumesh: what job list --output json prints",
      )
        .choices(TRACE_FORMATS)
        .makeOptionMandatory(),
    )
    .requiredOption("--cluster <file|NxG>", "8x4 for eight machines with four GPUs each, or a table of them")
    .addOption(
      new Option("--policy <policy>", "gpumesh, gpumesh in the order of arrival, or a known policy")
        .choices(QUEUE_POLICIES)
        .default("gpumesh"),
    )
    .addOption(
      new Option(
        "--durations <rule>",
        "what the policy knows of how long a job runs: exactly that, its time limit (or twice its duration), or nothing",
      )
        .choices(DURATION_RULES)
        .default("limits"),
    );
  bind<Flags>(queue, async (cli, options) => {
    const { simulateQueue } = await import("../../../scheduler/simulate/queue/queue.ts");
    const { readTrace } = await import("../../../scheduler/simulate/traces/formats.ts");
    const cluster = await clusterOf(options.cluster);
    const { jobs, withoutRun } = await readInput(options.trace, readTrace[options.format]);
    if (jobs.length === 0) throw new CliError(`${options.trace} has no job that ran on GPUs`, EXIT.failed);
    if (withoutRun > 0) note(cli, `left out: ${withoutRun} jobs that never ran on GPUs`);
    const { policy } = options;
    const metrics = simulateQueue(jobs, cluster, policy, options.durations);
    if (metrics.finished < metrics.jobs)
      note(cli, `${metrics.jobs - metrics.finished} jobs are too large for this cluster`);
    await present(cli, options, { policy, ...metrics }, (width) => describe(policy, metrics, width));
    return EXIT.ok;
  });
}

async function clusterOf(text: string): Promise<Cluster> {
  const { parseClusterSize, readCluster } = await import("../../../scheduler/simulate/traces/cluster.ts");
  return parseClusterSize(text) ?? readInput(text, readCluster);
}

function describe(policy: QueuePolicy, metrics: QueueMetrics, width: number): string {
  const time = (seconds: number): string => span(seconds * 1_000);
  return facts(
    [
      ["policy", policy],
      ["jobs", `${metrics.finished} of ${metrics.jobs} finished`],
      [
        "from submit to end",
        `${time(metrics.avgJctS)} on average, 99 of 100 within ${time(metrics.p99JctS)}`,
      ],
      ["wait for the start", `${time(metrics.avgWaitS)} on average`],
      ["all done after", time(metrics.makespanS)],
      [
        "fairness",
        `${metrics.jain} of 1; the worst job took ${metrics.worstFtf} times its fair share of time`,
      ],
      ["lost to restarts", `${Math.round(metrics.lostGpuS / 3_600)} GPU-hours`],
    ],
    width,
  );
}
