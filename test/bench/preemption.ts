import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { simulate, type SimulatedEnd, type SimulatedJob } from "../../scheduler/simulate/simulate.ts";
import { testFacts, testSpec } from "../../state/testing/cluster.fixture.ts";
import type { PreemptionCost } from "../../state/planning/preemption-cost.ts";
import { sharedData } from "../machine.ts";
import { Random } from "../sim/random.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { RawLog, readRawLog, type RawEvent } from "./raw-log.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const GPUS_PER_NODE = 8;

interface Workload {
  readonly name: string;
  readonly nodes: number;
  readonly jobs: readonly SimulatedJob[];
}

/**
 * The cost of preempting a job: the lost work, as in the mesh, or the run time, as in schedulers that end the youngest
 * job.
 */
const PRICES = {
  lostWork: undefined,
  youngest: ({ job: { state } }: PreemptionCost, now: number): number =>
    state.kind === "running" ? now - state.startedAt : 0,
} as const;

/**
 * The work lost when urgent jobs preempt others. It compares victims chosen by lost work with victims chosen by age,
 * the youngest first. Whole workloads run through the scheduler in virtual time, with checkpoints and no notice.
 */
export function run({ rawFile }: BenchArguments): Promise<BenchResult> {
  const raw = new RawLog(rawFile);
  for (const [run, { name, nodes, jobs }] of [...generated(), ...muri()].entries()) {
    const machines = Array.from({ length: nodes }, (_, i) => testFacts(`n${String(i).padStart(3, "0")}`));
    for (const [by, price] of Object.entries(PRICES)) {
      const options = { token: () => "secret", ...(price === undefined ? {} : { price }) };
      for (const end of simulate(machines, jobs, options))
        raw.add("stop", { workload: name, run, by, ...metrics(end) });
    }
  }
  raw.close();
  return Promise.resolve(compare(rawFile));
}

function metrics({
  job,
  waitMs,
  preemptions,
  lostGpuSeconds,
}: SimulatedEnd): Readonly<Record<string, unknown>> {
  return { priority: job.spec.priority, waitMs, preemptions, lostGpuSeconds };
}

/**
 * Busy clusters: most jobs are small and short, one in five is urgent, and they save their work every 10 minutes to 4
 * hours.
 */
function generated(): readonly Workload[] {
  return Array.from({ length: 12 }, (_, seed) => {
    const random = new Random(String(seed));
    let submitAt = HOUR;
    const jobs = Array.from({ length: 2_000 }, (): SimulatedJob => {
      submitAt += Math.round(random.around(4 * MINUTE));
      return {
        submitAt,
        spec: specOf(random.pick([1, 1, 1, 2, 4, 8, 8, 16]), random.chance(0.2), random.chance(0.5)),
        runMs: Math.round(Math.exp(random.between(1, 5)) * 5 * MINUTE),
        checkpointEveryMs: Math.round(random.between(10, 240) * MINUTE),
      };
    });
    return { name: "generated", nodes: 16, jobs };
  });
}

/**
 * Two virtual clusters of Microsoft's Philly, as the Muri simulator replays them on 8 nodes. Small differences decide
 * which job waits for which. So each trace runs several times, with each job up to an hour later, and the small trace
 * more often.
 */
function muri(): readonly Workload[] {
  const folder = join(sharedData, "traces/muri");
  if (!existsSync(folder)) return [];
  const runs = [
    { name: "trace1", times: 4 },
    { name: "trace3", times: 36 },
  ].flatMap(({ name, times }) => Array.from({ length: times }, (_, seed) => ({ name, seed })));
  return runs.map(({ name, seed }) => {
    const random = new Random(String(seed));
    const [header = "", ...lines] = readFileSync(join(folder, `${name}.csv`), "utf8")
      .trim()
      .split(/\r?\n/);
    const columns = header.split(",");
    const jobs = lines.map((line): SimulatedJob => {
      const cells = line.split(",");
      const value = (column: string): number => Number(cells[columns.indexOf(column)]);
      const spec = specOf(value("num_gpu"), value("priority") === 1, value("job_id") % 2 === 0);
      const submitAt = HOUR + value("submit_time") + Math.round(random.between(0, HOUR));
      const runMs = value("duration");
      // Users ask for more time than they need.
      const maxRunSeconds = Math.ceil((2 * runMs) / 1_000);
      return { submitAt, spec: { ...spec, maxRunSeconds }, runMs, checkpointEveryMs: HOUR };
    });
    return { name: `muri ${name}`, nodes: 8, jobs };
  });
}

function specOf(gpus: number, isUrgent: boolean, savesOnNotice: boolean): SimulatedJob["spec"] {
  const nodeCount = Math.ceil(gpus / GPUS_PER_NODE);
  const shape = { kind: "share", gpus: Math.ceil(gpus / nodeCount), slots: 0 } as const;
  return testSpec({
    nodeCount,
    shape,
    priority: isUrgent ? "high" : "low",
    ...(savesOnNotice ? { savesOnNotice } : {}),
  });
}

function compare(rawFile: string): BenchResult {
  const events = readRawLog(rawFile);
  const lines = [
    "workload        lost GPU-hours: youngest first, least lost work    urgent jobs waited (mean, h)",
  ];
  const workloads = [...new Set(events.map(({ workload }) => String(workload)))];
  const result = Object.fromEntries(
    workloads.map((name) => {
      const own = events.filter(({ workload }) => workload === name);
      const [youngest, priced] = ["youngest", "lostWork"].map((by) =>
        totals(own.filter((event) => event["by"] === by)),
      );
      if (youngest === undefined || priced === undefined) throw new Error("both were measured");
      const lostRatio = Number((priced.lostGpuHours / youngest.lostGpuHours).toFixed(3));
      lines.push(
        `${name.padEnd(16)}${youngest.lostGpuHours.toFixed(0).padStart(12)} ${priced.lostGpuHours.toFixed(0).padStart(8)}` +
          ` (${(100 * (1 - lostRatio)).toFixed(0)} % less)   ${youngest.waitHours.toFixed(3)} ${priced.waitHours.toFixed(3)}` +
          `   ${priced.ended} ended, ${priced.preemptions} preemptions (${youngest.preemptions})`,
      );
      const waitRatio = Number((priced.waitHours / youngest.waitHours).toFixed(3));
      const waitRatioError = Number(errorOfRatio(waitsOfRuns(own)).toFixed(3));
      lines.push(
        `${" ".repeat(16)}urgent jobs waited ${waitRatio} ± ${waitRatioError} of the time (standard error)`,
      );
      return [name, { lostRatio, waitRatio, waitRatioError, ended: priced.ended }];
    }),
  );
  return { table: lines.join("\n"), result };
}

/** The waiting time of urgent jobs in each run: with victims chosen by lost work, and with the youngest first. */
function waitsOfRuns(events: readonly RawEvent[]): readonly (readonly [number, number])[] {
  const runs = Map.groupBy(events, ({ run }) => run);
  return [...runs.values()].map((own) => {
    const waitBy = (by: string): number => totals(own.filter((event) => event["by"] === by)).waitHours;
    return [waitBy("lostWork"), waitBy("youngest")];
  });
}

/**
 * The standard error of the sum of all first numbers divided by the sum of all second ones (Cochran, Sampling
 * Techniques, 6.3).
 */
function errorOfRatio(pairs: readonly (readonly [number, number])[]): number {
  const sums = pairs.reduce(([a, b], [x, y]) => [a + x, b + y], [0, 0]);
  const ratio = sums[0] / sums[1];
  const squares = pairs.reduce((sum, [x, y]) => sum + (x - ratio * y) ** 2, 0);
  const count = pairs.length;
  return Math.sqrt((squares * count) / (count - 1)) / sums[1];
}

function totals(events: readonly RawEvent[]): {
  readonly lostGpuHours: number;
  readonly waitHours: number;
  readonly preemptions: number;
  readonly ended: number;
} {
  const sum = (of: readonly RawEvent[], field: string): number =>
    of.reduce((total, event) => total + Number(event[field]), 0);
  const urgent = events.filter(({ priority }) => priority === "high");
  return {
    lostGpuHours: sum(events, "lostGpuSeconds") / 3_600,
    waitHours: sum(urgent, "waitMs") / HOUR / urgent.length,
    preemptions: sum(events, "preemptions"),
    ended: events.length,
  };
}
