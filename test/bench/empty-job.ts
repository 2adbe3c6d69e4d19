import { parseArgs } from "node:util";
import type { TestMesh } from "../harness/test-mesh.ts";
import { BASELINE, sideBySide } from "../release/side-by-side.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { ticksOf, TICKS_PER_SECOND } from "./process-use.ts";

const VOTERS = 3;
const JOBS_PER_ROUND = 30;
const GOAL = 1.1;
const MESH = {
  daemons: VOTERS + 1,
  slots: 2,
  spot: (number: number) => number > VOTERS,
  pool: (number: number) => (number > VOTERS ? "default" : "voters"),
};

/**
 * The CPU time of a job that runs `true`, in this checkout and in a release. Each has a mesh of three voters and one
 * node that does not vote and runs the jobs. The meshes take turns, after one round each to warm up. The time is that
 * of all daemons and their children.
 *
 *   --rounds N   how many arrays of 30 jobs each mesh runs (5)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { rounds: { type: "string", default: "5" } } });
  const rounds = Number(values.rounds);
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error(`--rounds wants a whole number above 0: ${values.rounds}`);
  const sums = { released: 0, present: 0 };
  await sideBySide(MESH, async (released, present) => {
    for (const mesh of [released, present]) await runRound(mesh);
    for (let round = 0; round < rounds; round++) {
      sums.released += await runRound(released);
      sums.present += await runRound(present);
    }
  });
  const releasedMs = Math.round(sums.released / rounds);
  const presentMs = Math.round(sums.present / rounds);
  const ratio = Number((presentMs / releasedMs).toFixed(2));
  return {
    table: `CPU time of an empty job: ${presentMs} ms, and ${releasedMs} ms in ${BASELINE}; ratio ${ratio} (goal: ${GOAL})`,
    result: { jobs: rounds * JOBS_PER_ROUND, presentMs, releasedMs, ratio },
  };
}

/** Returns the CPU time (ms) per job. */
async function runRound(mesh: TestMesh): Promise<number> {
  const ticks = (): number => mesh.daemons.reduce((sum, { pid }) => sum + ticksOf(pid), 0);
  const before = ticks();
  const array = await mesh.submit({
    array: `1-${JOBS_PER_ROUND}`,
    slotsPerNode: 1,
    customToolkitSettings: { commandLine: "true" },
  });
  await mesh.succeeded(array);
  return ((ticks() - before) * 1_000) / TICKS_PER_SECOND / JOBS_PER_ROUND;
}
