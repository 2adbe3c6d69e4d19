import { parseArgs } from "node:util";
import { CUTS, NodeLoss, STALL } from "../hosts/node-loss.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { durationsMs, RawLog, readRawLog } from "./raw-log.ts";

const ROUNDS_DEFAULT = 30;

/**
 * Cuts the node of a running job off from the other hosts of a mesh of five. There are four kinds of cuts: in both
 * directions; in one; in both while the leader's host dies in the same second; and from the leader alone. It measures
 * the time from the cut to the first rank of the next attempt. It counts ranks of two attempts that lived at the same
 * time, and ranks that died although their node could reach the others. These jobs have a `nodeTimeout` of 0.
 * After every third cut, the node of a job with the default returns: it measures the time until the rank runs again.
 *
 *   --rounds N   how many cuts, of each kind in turn (30)
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { rounds: { type: "string" } } });
  const rounds = Number(values.rounds ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const raw = new RawLog(rawFile);
  const losses = await NodeLoss.start();
  try {
    for (let round = 0; round < rounds; round += 1) {
      const cut = CUTS[round % CUTS.length] ?? "both ways";
      const { cutAt, startedAt, overlaps, healthyKilled } = await losses.round(cut);
      raw.add("kill", { round, cut, overlaps, healthyKilled }, inNs(cutAt));
      if (startedAt !== null) raw.add("start", { round }, inNs(startedAt));
      if (round % 3 !== 0) continue;
      const { backAt, runsAt, attempts } = await losses.outage(round % 2 === 0 ? "both ways" : STALL);
      raw.add("back", { round, attempts }, inNs(backAt));
      raw.add("runs", { round }, inNs(runsAt));
    }
  } finally {
    await losses.stop();
    raw.close();
  }
  return metricsOf(rawFile);
}

/** The boot clock and the monotonic clock differ by the time that the machine slept, which is 0 during a benchmark. */
function inNs(seconds: number): number {
  return Math.round(seconds * 1e9);
}

function metricsOf(rawFile: string): BenchResult {
  const events = readRawLog(rawFile);
  const cuts = events.filter(({ event }) => event === "kill");
  const seconds = (times: readonly number[], p: number): number =>
    Math.round(percentile(times, p) / 100) / 10;
  const lines = CUTS.map((cut) => {
    const rounds = cuts.filter((event) => event["cut"] === cut).map(({ round }) => round);
    const times = durationsMs(
      events.filter(({ round }) => rounds.includes(round)),
      { from: "kill", to: "start", by: "round" },
    );
    const metrics =
      times.length === 0 ? "untouched" : `p50 ${seconds(times, 50)} s, max ${seconds(times, 100)} s`;
    return `${cut.padEnd(34)}${String(rounds.length).padStart(4)} cuts  ${metrics}`;
  });
  const times = durationsMs(events, { from: "kill", to: "start", by: "round" });
  const overlaps = cuts.reduce((sum, event) => sum + Number(event["overlaps"]), 0);
  const healthyKilled =
    cuts.filter((event) => event["healthyKilled"] === true).length +
    events.filter((event) => Number(event["attempts"]) > 1).length;
  const returns = durationsMs(events, { from: "back", to: "runs", by: "round" });
  const resumed = `From a node's return until its rank runs again: p50 ${seconds(returns, 50)} s, max ${seconds(returns, 100)} s`;
  const verdict = `${overlaps} overlaps of two attempts, ${healthyKilled} healthy ranks killed`;
  return {
    table: ["From the cut to the first rank of the next attempt:", ...lines, resumed, verdict].join("\n"),
    result: {
      rounds: cuts.length,
      p50S: seconds(times, 50),
      p99S: seconds(times, 99),
      returnMaxS: seconds(returns, 100),
      overlaps,
      healthyKilled,
    },
    failed: overlaps > 0 || healthyKilled > 0,
  };
}
