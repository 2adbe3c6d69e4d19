import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { untilOrThrow } from "../cluster/test-daemon.ts";
import { TestMesh } from "../cluster/test-mesh.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { Crowd } from "./nodes/crowd.ts";
import { ownTicks, residentMb, ticksPerSecond } from "./process-use.ts";

const restMs = 10_000;
const newcomers = 100;
/** While the mesh is being filled. The newcomers all come at once. */
const joinsAtOnce = 8;
const heldMsMax = 120_000;

/**
 * Plays nodes against three real daemons, over the real protocol. Measures the leader at rest with a quarter, half and
 * all of the nodes. Then 100 more join, and then the leader is killed. Fails if a lease has run out, or if the lead has
 * changed at any other time.
 *
 *   --nodes N   2,000 by default
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { nodes: { type: "string", default: "2000" } } });
  const nodes = Number(values.nodes);
  if (!Number.isInteger(nodes) || nodes < 4)
    throw new Error(`--nodes wants a whole number from 4 on: ${values.nodes}`);
  const mesh = await TestMesh.start({ daemons: 3 });
  const crowd = await Crowd.of(mesh);
  try {
    return await measure(mesh, crowd, nodes);
  } finally {
    crowd.stop();
    await mesh.stop();
  }
}

async function measure(mesh: TestMesh, crowd: Crowd, nodes: number): Promise<BenchResult> {
  const leader = await mesh.leader();
  const leads = (): number => mesh.logs().match(/leading in term/g)?.length ?? 0;
  const leadsBefore = leads();
  const atRest = [];
  for (const count of [Math.floor(nodes / 4), Math.floor(nodes / 2), nodes]) {
    console.error(
      `${count} nodes have joined, after ${await secondsOf(() => crowd.growTo(count, joinsAtOnce))} s more`,
    );
    await sleep(restMs / 2);
    const ticks = ownTicks(leader.pid);
    await sleep(restMs);
    const cores = (ownTicks(leader.pid) - ticks) / ticksPerSecond / (restMs / 1_000);
    atRest.push({
      nodes: count,
      cores: Number(cores.toFixed(2)),
      memoryMb: Math.round(residentMb(leader.pid)),
    });
  }
  const joinS = await secondsOf(() => crowd.growTo(nodes + newcomers, newcomers));
  await sleep(restMs / 2);
  const term = Math.max(...crowd.nodes.map((node) => node.term));
  const heldAgainS = await secondsOf(async () => {
    await leader.kill();
    const areHeld = (): boolean => crowd.nodes.every((node) => node.term > term);
    await untilOrThrow(areHeld, heldMsMax, () => "the next leader to hold all nodes");
  });
  await sleep(restMs);
  const leasesEnded = crowd.nodes.filter(({ hasLostLease }) => hasLostLease).length;
  const otherChangesOfLeader = leads() - leadsBefore - 1;
  const table = [
    ...atRest.map((row) => `leader at rest with ${row.nodes} nodes: ${row.cores} cores, ${row.memoryMb} MB`),
    `${newcomers} more join at once: ${joinS} s`,
    `leader killed, until the next one holds all: ${heldAgainS} s`,
    `leases that ran out: ${leasesEnded}; other changes of leader: ${otherChangesOfLeader}`,
  ];
  return {
    table: table.join("\n"),
    result: { atRest, joinS, heldAgainS, leasesEnded, otherChangesOfLeader },
    failed: leasesEnded > 0 || otherChangesOfLeader > 0,
  };
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const begunMs = performance.now();
  await work();
  return Math.round((performance.now() - begunMs) / 100) / 10;
}
