import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { bestSaveIntervalMs, type Past } from "../../model/job/save-interval.ts";
import { readSpotTrace, type SpotTrace } from "../../scheduler/simulate/testing/spot/availability.ts";
import type { Market } from "../../scheduler/simulate/testing/spot/pool.ts";
import { keptMs } from "../../scheduler/simulate/testing/spot/saving.ts";
import { neededMs, runOnSpot, type SpotPolicy } from "../../scheduler/simulate/testing/spot/spot-run.ts";
import { describeFault, TraceFault } from "../../scheduler/simulate/traces/trace-fault.ts";
import { sharedData } from "../machine.ts";
import { Random } from "../sim/random.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { RawLog, readRawLog, type RawEvent } from "./raw-log.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

const JOB = { nodes: 4, workMs: 4 * HOUR, beginMs: 2 * MINUTE, saveMs: MINUTE, everyMs: 15 * MINUTE };
/** The deadline, as a multiple of what the job needs without interruptions. */
const DEADLINES = [1.1, 1.5, 2.5];
const POLICIES: readonly SpotPolicy[] = ["prefer", "greedy", "never"];
/** What a spot machine costs, where a dedicated one costs 1. */
const SPOT_PRICE = 0.3;
/** From 2 minutes to 9 hours, and never. */
const fixedIntervals = [...Array.from({ length: 60 }, (_, nth) => 2 * MINUTE * 1.1 ** nth), Infinity];

/**
 * How long a job works between two saves: as `gpumesh job show` says from time to time, by the same formula if it knew
 * from the beginning how often it will lose its nodes, or always the same time.
 */
type Saves = "advised" | "informed" | "fixed";

/**
 * Runs jobs of four nodes on spot machines that come and go as in traces of real clouds, with the decisions of the mesh
 * in virtual time. It compares how often `job show` says to save with the best fixed interval, and `spot: prefer` with
 * the greedy policy. Other traces of these formats may be named instead.
 *
 * Each trace runs from 12 places in it, or with `--quick` from 4.
 */
export function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const count = flags.includes("--quick") ? 4 : 12;
  const named = flags.filter((flag) => !flag.startsWith("--"));
  const raw = new RawLog(rawFile);
  for (const file of named.length > 0 ? named : givenTraces()) {
    const trace = readTrace(file);
    const name = basename(file).replace(/\.\w+$/, "");
    const markets = Array.from({ length: count }, (_, nth) => (): Market => {
      const random = new Random(String(nth));
      return { trace, from: (trace.lengthMs * nth) / count, pick: (end) => random.below(end) };
    });
    measureSaves(raw, name, markets);
    measurePolicies(raw, name, markets);
  }
  raw.close();
  return Promise.resolve(compare(readRawLog(rawFile)));
}

/** Parcae's windows of an hour are the same for each of its models, and Bamboo's scaled files repeat others. */
function givenTraces(): readonly string[] {
  const files = ["bamboo/doc/data/aws-*.csv", "parcae/aws/traces/p3.csv", "parcae/aws/traces/bert/*.txt"];
  return files
    .flatMap((pattern) => globSync(join(sharedData, "spot", pattern)).toSorted())
    .filter((file) => !file.endsWith("_scaled.csv"));
}

function readTrace(file: string): SpotTrace {
  try {
    return readSpotTrace(readFileSync(file, "utf8"));
  } catch (fault) {
    throw fault instanceof TraceFault ? new Error(describeFault(file, fault)) : fault;
  }
}

/**
 * What jobs keep of their work with each way to choose the time between two saves. When a job has its nodes does not
 * depend on its saves, so one run tells for all of them.
 */
function measureSaves(raw: RawLog, trace: string, markets: readonly (() => Market)[]): void {
  const endless = { ...JOB, workMs: Infinity, everyMs: Infinity };
  const runs = markets.map((market) => {
    const untilMs = Math.max(24 * HOUR, market().trace.lengthMs);
    return runOnSpot({ market: market(), job: endless, policy: "only", deadlineMs: Infinity, untilMs }).stays;
  });
  const stays = runs.flat();
  const ranMs = stays.reduce((sum, { from, to }) => sum + to - from, 0);
  const informedMs = bestSaveIntervalMs(JOB.saveMs, { evictions: stays.length - runs.length, ranMs });
  const add = (saves: Saves, everyMs: (past: Past) => number): void => {
    const kept = runs.reduce((sum, one) => sum + keptMs(one, JOB, everyMs), 0);
    raw.add("stop", { trace, saves, keptHours: kept / HOUR });
  };
  add("advised", (past) => bestSaveIntervalMs(JOB.saveMs, past));
  add("informed", () => informedMs);
  for (const everyMs of fixedIntervals) add("fixed", () => everyMs);
}

function measurePolicies(raw: RawLog, trace: string, markets: readonly (() => Market)[]): void {
  for (const deadline of DEADLINES)
    for (const [nth, market] of markets.entries())
      for (const policy of POLICIES) {
        const deadlineMs = deadline * neededMs(JOB);
        const { tookMs, heldMs } = runOnSpot({
          market: market(),
          job: JOB,
          policy,
          deadlineMs,
          untilMs: 3 * deadlineMs,
        });
        const cost = (heldMs.dedicated + SPOT_PRICE * heldMs.spot) / HOUR;
        raw.add("stop", { trace, deadline, nth, policy, met: tookMs !== null && tookMs <= deadlineMs, cost });
      }
}

interface Metrics {
  readonly goodputRatio: number;
  readonly misses: number;
  readonly costRatio: number;
}

function compare(events: readonly RawEvent[]): BenchResult {
  const lines = [
    `${"".padEnd(40)}goodput / best fixed            cost / greedy's, by deadline`,
    `${"trace".padEnd(40)}advised informed        misses  ${DEADLINES.map((deadline) => cell(`x${deadline}`)).join("")}`,
  ];
  const traces: Record<string, Metrics> = {};
  for (const [trace, own] of Map.groupBy(events, (event) => String(event["trace"]))) {
    const best = mostKept(own, "fixed");
    const [advised = 0, informed = 0] = (["advised", "informed"] as const).map(
      (saves) => mostKept(own, saves) / best,
    );
    const costs = DEADLINES.map((deadline) => {
      const runs = own.filter((event) => event["deadline"] === deadline);
      return costOf(runs, "prefer") / costOf(runs, "greedy");
    });
    const misses = metBy(own, "never").difference(metBy(own, "prefer")).size;
    traces[trace] = {
      goodputRatio: rounded(advised),
      misses,
      costRatio: rounded(Math.max(...costs)),
    };
    const cells = [
      advised.toFixed(3),
      informed.toFixed(3),
      "",
      String(misses),
      ...costs.map((cost) => cost.toFixed(3)),
    ];
    lines.push(
      `${trace.replace("aws-spot-instances-", "").slice(0, 38).padEnd(40)}${cells.map(cell).join("")}`,
    );
  }
  const all = Object.values(traces);
  const worst: Metrics = {
    goodputRatio: Math.min(...all.map(({ goodputRatio }) => goodputRatio)),
    misses: Math.max(...all.map(({ misses }) => misses)),
    costRatio: Math.max(...all.map(({ costRatio }) => costRatio)),
  };
  return { table: lines.join("\n"), result: { ...worst, traces }, failed: worst.misses > 0 };
}

function mostKept(events: readonly RawEvent[], saves: Saves): number {
  return Math.max(
    ...events.filter((event) => event["saves"] === saves).map((event) => Number(event["keptHours"])),
  );
}

function costOf(runs: readonly RawEvent[], policy: SpotPolicy): number {
  return runs.filter((run) => run["policy"] === policy).reduce((sum, { cost }) => sum + Number(cost), 0);
}

/** The runs that met their deadline. */
function metBy(events: readonly RawEvent[], policy: SpotPolicy): ReadonlySet<string> {
  const met = events.filter((event) => event["policy"] === policy && event["met"] === true);
  return new Set(met.map(({ deadline, nth }) => `${deadline} ${nth}`));
}

function cell(text: string): string {
  return text.padEnd(8);
}

function rounded(ratio: number): number {
  return Number(ratio.toFixed(3));
}
