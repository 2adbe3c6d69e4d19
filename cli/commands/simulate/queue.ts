import { existsSync } from "node:fs";
import { InvalidArgumentError, Option, type Command } from "commander";
import {
  ASSUMED_RESUMABLE_PERCENT,
  DURATION_RULES,
  QUEUE_POLICIES,
  TRACE_FORMATS,
  type DurationRule,
  type QueuePolicy,
  type TraceFormat,
} from "../../../scheduler/simulate/queue/choices.ts";
import type { QueueMetrics } from "../../../scheduler/simulate/queue/metrics.ts";
import type { Cluster } from "../../../scheduler/simulate/traces/cluster.ts";
import { note, present, type Bind, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { StatusLine } from "../../output/status-line.ts";
import { facts } from "../../output/table.ts";
import { span } from "../../output/times.ts";
import { readInput } from "./input.ts";

interface Flags {
  readonly trace: string;
  readonly format: TraceFormat;
  readonly cluster: string;
  readonly policy?: QueuePolicy;
  readonly durations?: DurationRule;
  readonly resumable?: number;
}

const DATED_FORMATS: ReadonlySet<TraceFormat> = new Set(["sacct", "gpumesh"]);

/** `gpumesh simulate queue` */
export function addQueueVerb(group: Command, bind: Bind): void {
  const queue = group
    .command("queue")
    .description("compare a trace's delays with fair preemption, without it, and under Slurm's rules")
    .requiredOption("--trace <file>", "the recorded jobs")
    .addOption(
      new Option(
        "--format <format>",
        "muri: a table of Muri's simulator; philly: cluster_job_log; swf: Standard Workload Format; gpumesh: what job list --output json prints; sacct: what sacct -P prints; teams: a table with submit_s, run_s, nodes, gpus_per_node and user",
      )
        .choices(TRACE_FORMATS)
        .makeOptionMandatory(),
    )
    .requiredOption("--cluster <file|NxG>", "8x4 for eight machines with four GPUs each, or a table of them")
    .addOption(
      new Option(
        "--resumable <percent>",
        `the share of jobs that resume from a checkpoint (default: as in a mesh's history, otherwise ${ASSUMED_RESUMABLE_PERCENT})`,
      )
        .argParser(parsePercent)
        .conflicts(["policy", "durations"]),
    )
    .addOption(
      new Option(
        "--policy <policy>",
        "run only this policy: gpumesh, gpumesh in the order of arrival, or a known one",
      ).choices(QUEUE_POLICIES),
    )
    .addOption(
      new Option(
        "--durations <rule>",
        "run only one policy, which knows this of how long a job runs: exactly that, its time limit (or twice its duration; the default), or nothing",
      ).choices(DURATION_RULES),
    );
  bind<Flags>(queue, async (cli, options) => {
    const { simulateQueue } = await import("../../../scheduler/simulate/queue/queue.ts");
    const { readTraceAs } = await import("../../../scheduler/simulate/traces/formats.ts");
    const { compare, describeComparison } = await import("./comparison.ts");
    const cluster = await clusterOf(options.cluster);
    if (!cluster.some((gpus) => gpus > 0)) note(cli, `${options.cluster} has no machine with GPUs`);
    const { jobs, withoutRun, remark, originMs } = await readInput(options.trace, (text) =>
      readTraceAs(options.format, text),
    );
    if (remark !== undefined) note(cli, remark);
    if (jobs.length === 0) throw new CliError(`${options.trace} has no job that ran on GPUs`, EXIT.failed);
    if (withoutRun > 0) note(cli, `left out: ${countJobs(withoutRun)} that never ran on GPUs`);
    const { policy = "gpumesh", durations = "limits" } = options;
    const status = new StatusLine(cli);
    const onProgress = (run: string, ended: number, all: number): void =>
      status.update(() => `simulating ${run}: ${ended} of ${countJobs(all)} ended`);
    const runPolicy = (): QueueMetrics => {
      const onEnded = (ended: number): void => onProgress(`policy ${policy}`, ended, jobs.length);
      const metrics = simulateQueue(jobs, cluster, policy, durations, { onEnded });
      status.end();
      return metrics;
    };
    if (options.policy !== undefined || options.durations !== undefined) {
      const metrics = runPolicy();
      noteTooLarge(cli, metrics.jobs - metrics.finished);
      await present(cli, options, { policy, ...metrics }, (width) => describe(policy, metrics, width));
      return EXIT.ok;
    }
    const comparison = compare(jobs, cluster, {
      resumablePercent: options.resumable,
      originMs: DATED_FORMATS.has(options.format) ? originMs : undefined,
      hasEarlyJobs: options.format === "sacct",
      onProgress,
    });
    status.end();
    noteTooLarge(cli, comparison.tooLargeJobs);
    // Scripts read the metrics of the default policy, which only the JSON has.
    const metrics = options.output === "json" ? runPolicy() : {};
    await present(cli, options, { policy, ...metrics, comparison }, () => describeComparison(comparison));
    return EXIT.ok;
  });
}

function parsePercent(text: string): number {
  const percent = /^\d+%?$/.test(text) ? Number.parseInt(text, 10) : NaN;
  if (percent <= 100) return percent;
  throw new InvalidArgumentError("Give a whole percentage from 0 to 100, such as 60.");
}

function noteTooLarge(cli: Cli, count: number): void {
  if (count > 0) note(cli, `${countJobs(count)} ${count === 1 ? "is" : "are"} too large for this cluster`);
}

function countJobs(count: number): string {
  return count === 1 ? "1 job" : `${count} jobs`;
}

async function clusterOf(text: string): Promise<Cluster> {
  const { MACHINES_MAX, parseClusterSize, readCluster } =
    await import("../../../scheduler/simulate/traces/cluster.ts");
  const sized = parseClusterSize(text);
  if (sized !== null) return sized;
  if (text === "-" || existsSync(text)) return readInput(text, readCluster);
  const size = `8x4 for 8 machines (1 to ${MACHINES_MAX}) with 4 GPUs each (1 to 9999)`;
  throw new CliError(
    `--cluster ${JSON.stringify(text)}: give a size, such as ${size}, or a file that exists`,
    EXIT.usage,
  );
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
