import { parseArgs } from "node:util";
import { startOnHosts } from "../hosts/mesh-on-hosts.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { percentile } from "./percentile.ts";
import { durationsMs, monotonicNs, RawLog, readRawLog } from "./raw-log.ts";

const NODES = 8;
const RANKS_PER_NODE = 2;
const ROUNDS_DEFAULT = 10;
const GOAL_S = 1;

/**
 * The time from the order to start to the first action of the last rank of an MPI job. The order follows when all nodes
 * are prepared. There are 8 hosts with separate networks on this machine, 2 ranks on each, started by the machine's own
 * mpirun.
 *
 *   --rounds N   how many jobs, one after the other (10)
 */
export async function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { rounds: { type: "string" } } });
  const rounds = Number(values.rounds ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const raw = new RawLog(rawFile);
  const { mesh, stop } = await startOnHosts(NODES, RANKS_PER_NODE);
  try {
    for (let round = 0; round < rounds; round += 1) {
      const id = await mesh.submit({
        name: "launch",
        nodeCount: NODES,
        slotsPerNode: RANKS_PER_NODE,
        customMpiSettings: { commandLine: "date +%s%3N", processCount: NODES * RANKS_PER_NODE },
      });
      const { startedAtMs } = await mesh.succeeded(id);
      const began = (await mesh.log(id)).trimEnd().split("\n").map(Number);
      if (began.length !== NODES * RANKS_PER_NODE) throw new Error(`${began.length} ranks have begun`);
      raw.add("ack", { round }, monotonicAt(startedAtMs));
      raw.add("start", { round }, monotonicAt(Math.max(...began)));
    }
  } finally {
    await stop();
    raw.close();
  }
  const times = durationsMs(readRawLog(rawFile), { from: "ack", to: "start", by: "round" });
  const seconds = (p: number): number => Math.round(percentile(times, p)) / 1_000;
  const what = `${NODES} nodes with ${RANKS_PER_NODE} ranks each, from prepared to the last rank running`;
  return {
    table: `${what}: p50 ${seconds(50)} s, max ${seconds(100)} s in ${times.length} rounds (goal: ${GOAL_S} s)`,
    result: { nodes: NODES, ranks: NODES * RANKS_PER_NODE, seconds: seconds(50) },
  };
}

/** Converts a time of the wall clock, in ms, to the clock of the events. */
function monotonicAt(epochMs: number): number {
  return monotonicNs() - Math.round((Date.now() - epochMs) * 1e6);
}
