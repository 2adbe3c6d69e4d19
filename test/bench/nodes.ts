import { execFileSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { untilOrThrow } from "../harness/test-daemon.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { Crowd } from "./nodes/crowd.ts";
import { ownTicks, residentMb, TICKS_PER_SECOND } from "./process-use.ts";

const REST_MS = 10_000;
const OUTAGE_MS = 20_000;
const NEW_NODES = 100;
/** While the mesh is being filled. The new nodes all come at once. */
const JOINS_AT_ONCE = 20;
/** What takes longer counts as not done. */
const WAIT_MS_MAX = 30_000;

/**
 * Plays nodes against three real daemons, over the real protocol. With a quarter, half and all of the nodes, it measures
 * the leader at rest, lets 100 more join, and kills the leader. Fails if a lease has run out, or if the lead has changed at
 * any other time.
 *
 *   --nodes N   2,000 by default
 *   --switch    instead, drops all packets for 20 s, and measures the return. It needs a network of its own:
 *               unshare --net npm run bench -- nodes --switch --nodes 1000
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({
    args: [...flags],
    options: { nodes: { type: "string", default: "2000" }, switch: { type: "boolean" } },
  });
  const nodes = Number(values.nodes);
  if (!Number.isInteger(nodes) || nodes < 4)
    throw new Error(`--nodes wants a whole number from 4 on: ${values.nodes}`);
  if (values.switch) {
    if (Object.keys(networkInterfaces()).length > 0)
      throw new Error("--switch cuts the network: run it under unshare --net");
    execFileSync("ip", ["link", "set", "lo", "up"]);
  }
  const mesh = await TestMesh.start({ daemons: 3 });
  const crowd = await Crowd.of(mesh);
  try {
    return await (values.switch ? measureDeadSwitch(crowd, nodes) : measure(mesh, crowd, nodes));
  } finally {
    crowd.stop();
    await mesh.stop();
  }
}

async function measure(mesh: TestMesh, crowd: Crowd, nodes: number): Promise<BenchResult> {
  const rows = [];
  for (const count of [Math.floor(nodes / 4), Math.floor(nodes / 2), nodes]) {
    console.error(`filling the mesh to ${count} nodes`);
    await crowd.growTo(count, JOINS_AT_ONCE);
    rows.push(await measureAt(mesh, crowd, count));
    console.error(JSON.stringify(rows.at(-1)));
  }
  const seconds = (value: number | null): string =>
    value === null ? `over ${WAIT_MS_MAX / 1_000}` : `${value}`;
  const lines = rows.map(
    (row) =>
      `${row.nodes} nodes: leader at rest ${row.cores} cores, ${row.memoryMb} MB; ${NEW_NODES} more join in ${seconds(row.joinS)} s; ` +
      `all held ${seconds(row.heldAgainS)} s after a kill; ${row.leasesEnded} leases ended; ${row.otherLeaders} other leaders`,
  );
  const failed = rows.some((row) => row.leasesEnded > 0 || row.otherLeaders > 0);
  return { table: lines.join("\n"), result: { rows }, failed };
}

async function measureDeadSwitch(crowd: Crowd, nodes: number): Promise<BenchResult> {
  await crowd.growTo(nodes, JOINS_AT_ONCE);
  await sleep(REST_MS);
  crowd.stopPacing();
  execFileSync("iptables", ["-A", "INPUT", "-j", "DROP"]);
  await sleep(OUTAGE_MS);
  execFileSync("iptables", ["-D", "INPUT", "-j", "DROP"]);
  const begunMs = performance.now();
  const away = (): number => crowd.nodes.filter(({ isBack }) => !isBack).length;
  const lost = away();
  await untilOrThrow(
    () => away() === 0,
    6 * OUTAGE_MS,
    () => `${away()} nodes to return`,
  );
  const backS = Math.round((performance.now() - begunMs) / 1_000);
  return {
    table: `${lost} of ${nodes} nodes were cut off; all are back ${backS} s after the switch`,
    result: { nodes, lost, backS },
  };
}

type Row = Record<"nodes" | "cores" | "memoryMb" | "leasesEnded" | "otherLeaders", number> &
  Record<"joinS" | "heldAgainS", number | null>;

async function measureAt(mesh: TestMesh, crowd: Crowd, nodes: number): Promise<Row> {
  const leads = (): number => mesh.logs().match(/leading in term/g)?.length ?? 0;
  const [leader, leadsBefore] = [await mesh.leader(), leads()];
  await sleep(REST_MS / 2);
  const ticks = ownTicks(leader.pid);
  await sleep(REST_MS);
  const cores = Number(((ownTicks(leader.pid) - ticks) / TICKS_PER_SECOND / (REST_MS / 1_000)).toFixed(2));
  const memoryMb = Math.round(residentMb(leader.pid));
  const joinS = await secondsOf(crowd.growTo(nodes + NEW_NODES, NEW_NODES));
  await sleep(REST_MS / 2);
  for (const daemon of mesh.daemons)
    if (daemon.hasEnded) throw new Error(`${daemon.name} has ended:\n${daemon.log().slice(-4_000)}`);
  const term = Math.max(...crowd.nodes.map((node) => node.term));
  await leader.kill();
  const areHeld = (): boolean => crowd.nodes.every((node) => node.term > term);
  const heldAgainS = await secondsOf(untilOrThrow(areHeld, WAIT_MS_MAX, () => "all nodes to be held"));
  await leader.start();
  await sleep(REST_MS / 2);
  const leasesEnded = crowd.nodes.filter(({ hasLostLease }) => hasLostLease).length;
  return { nodes, cores, memoryMb, joinS, heldAgainS, leasesEnded, otherLeaders: leads() - leadsBefore - 1 };
}

/** Null if the work fails or takes too long. */
async function secondsOf(work: Promise<void>): Promise<number | null> {
  const begunMs = performance.now();
  const done = work.then(
    () => Math.round((performance.now() - begunMs) / 100) / 10,
    () => null,
  );
  return Promise.race([done, sleep(WAIT_MS_MAX, null, { ref: false })]);
}
