import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { FAIR_PREEMPTION } from "../../scheduler/simulate/sharing/compare.ts";
import type { DurationRule, QueuePolicy } from "../../scheduler/simulate/queue/choices.ts";
import { simulateQueue } from "../../scheduler/simulate/queue/queue.ts";
import { readTrace } from "../../scheduler/simulate/traces/formats.ts";
import type { TraceJob } from "../../scheduler/simulate/traces/trace-job.ts";
import { sharedData } from "../machine.ts";
import { Random } from "../sim/random.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { RawLog, readRawLog, type RawEvent } from "./raw-log.ts";

const HOUR = 3_600_000;
export const cluster = Array.from({ length: 8 }, () => 8);
const seeds = Array.from({ length: 10 }, (_, nth) => 42 + nth);
const RUNS: readonly (readonly [policy: QueuePolicy, durations: DurationRule])[] = [
  ["srsf", "known"],
  ["tiresias", "unknown"],
  ["gpumesh", "known"],
  ["gpumesh", "limits"],
  ["gpumesh", "unknown"],
];

/**
 * How long the jobs of Muri's traces take on 64 GPUs, beside replicas of two known policies: SRSF knows how long each job
 * runs, and Tiresias does not. Other traces of that format may be named instead.
 *
 * `--quick` runs each trace once. Otherwise it runs ten times, with each job up to an hour later.
 * `--fair` gives the pool `preemption: fair`.
 */
export function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const isQuick = flags.includes("--quick");
  const pool = flags.includes("--fair") ? { preemption: FAIR_PREEMPTION } : {};
  const named = flags.filter((flag) => !flag.startsWith("--"));
  const raw = new RawLog(rawFile);
  for (const file of named.length > 0 ? named : givenTraces()) {
    const trace = basename(file, ".csv");
    const { jobs } = readTrace.muri(readFileSync(file, "utf8"));
    for (const seed of isQuick ? [0] : seeds) {
      console.error(`${trace}${isQuick ? "" : `, seed ${seed}`}`);
      const moved = isQuick ? jobs : delayed(jobs, seed);
      for (const [policy, durations] of RUNS)
        raw.add("stop", {
          trace,
          policy,
          durations,
          ...simulateQueue(moved, cluster, policy, durations, pool),
        });
    }
  }
  raw.close();
  return Promise.resolve(compare(readRawLog(rawFile)));
}

export function givenTraces(): readonly string[] {
  const folder = join(sharedData, "traces/muri");
  return readdirSync(folder)
    .filter((name) => name.startsWith("trace"))
    .map((name) => join(folder, name));
}

function delayed(jobs: readonly TraceJob[], seed: number): readonly TraceJob[] {
  const random = new Random(String(seed));
  return jobs
    .map((job) => ({ ...job, submitMs: job.submitMs + Math.round(random.between(0, HOUR)) }))
    .toSorted((a, b) => a.submitMs - b.submitMs);
}

function compare(events: readonly RawEvent[]): BenchResult {
  const lines = [
    "trace            mean / SRSF's       makespan / Tiresias'  mean / Tiresias'",
    "                 exact     limits    exact     limits     no limits",
  ];
  const result: Record<string, object> = {};
  for (const [trace, own] of Map.groupBy(events, (event) => String(event["trace"]))) {
    const ratio = (field: string, durations: DurationRule, other: QueuePolicy): number => {
      const mine = own.filter((event) => event["policy"] === "gpumesh" && event["durations"] === durations);
      const theirs = own.filter((event) => event["policy"] === other);
      return Number((sumOf(mine, field) / sumOf(theirs, field)).toFixed(3));
    };
    const meanToSrsf = {
      known: ratio("avgJctS", "known", "srsf"),
      limits: ratio("avgJctS", "limits", "srsf"),
    };
    const makespanToTiresias = {
      known: ratio("makespanS", "known", "tiresias"),
      limits: ratio("makespanS", "limits", "tiresias"),
    };
    const unknownToTiresias = ratio("avgJctS", "unknown", "tiresias");
    const cells = [...Object.values(meanToSrsf), ...Object.values(makespanToTiresias), unknownToTiresias];
    lines.push(`${trace.padEnd(17)}${cells.map((cell) => cell.toFixed(3).padEnd(10)).join("")}`);
    result[trace] = { meanToSrsf, makespanToTiresias, unknownToTiresias };
  }
  return { table: lines.join("\n"), result };
}

function sumOf(events: readonly RawEvent[], field: string): number {
  return events.reduce((sum, event) => sum + Number(event[field]), 0);
}
