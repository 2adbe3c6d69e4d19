import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Entry } from "../../daemon/raft/consensus/entry.ts";
import { LevelLog } from "../../daemon/raft/log/level-log.ts";
import { PROPOSAL_ID_BYTES } from "../../daemon/raft/proposals.ts";
import { MemoryNetwork } from "../../daemon/raft/testing/memory-transport.ts";
import { RaftStore } from "../../daemon/state-store/raft-store.ts";
import { createFrozenState } from "../../migration/frozen.ts";
import { FORMAT } from "../../model/format.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";

const JOBS = 100_000;
const ENTRIES = 10_000;
const GOAL_S = 60;
const RECORDS_PER_WRITE = 4_096;

/**
 * How long a voter takes from its start until it leads, if it has the records of 100,000 jobs of an earlier release, and
 * 10,000 entries that it has not applied yet.
 *
 *   --format N   the format of the mesh (8)
 */
export async function run({ flags }: BenchArguments): Promise<BenchResult> {
  const { values } = parseArgs({ args: [...flags], options: { format: { type: "string", default: "8" } } });
  const format = Number(values.format);
  using folder = mkdtempDisposableSync(join(tmpdir(), "gm-migration-"));
  await writeLog(folder.path, format);

  const began = performance.now();
  const store = await RaftStore.start({
    id: 1,
    meshId: "mesh",
    folder: folder.path,
    transport: new MemoryNetwork().join(1),
    bootstrap: null,
    onFatal: (error) => {
      throw error;
    },
  });
  await new Promise<void>((done) => store.onLeadership(({ leads }) => leads && done()));
  const seconds = Number(((performance.now() - began) / 1_000).toFixed(1));
  const { mesh, jobs } = store.view();
  const succeeded = jobs.values().reduce((sum, { state }) => sum + Number(state.kind === "succeeded"), 0);
  await store.stop();
  return {
    table: `${ENTRIES} entries of format ${format} over ${succeeded} jobs reach format ${mesh?.format} in ${seconds} s (goal: ${GOAL_S} s)`,
    result: { format, entries: ENTRIES, jobs: succeeded, seconds },
    failed: seconds > GOAL_S || succeeded < JOBS || mesh?.format !== FORMAT,
  };
}

async function writeLog(folder: string, format: number): Promise<void> {
  const commands = generateCommands(format);
  const state = createFrozenState();
  const records = new Map<string, Uint8Array>();
  let index = 0;
  while (!records.has(`job/${JOBS + 1}`)) {
    const result = state.apply({ index: ++index, data: commands.next().value });
    if (result.kind === "refused") throw new Error(result.reason);
    for (const { key, value } of state.takeChanges())
      if (value === null) records.delete(key);
      else records.set(key, value);
  }
  const entries = Array.from({ length: ENTRIES }, (_, nth): Entry => {
    const data = Buffer.concat([Buffer.alloc(PROPOSAL_ID_BYTES), commands.next().value]);
    return { index: index + 1 + nth, term: 1, type: "EntryNormal", data };
  });

  const log = await LevelLog.open(folder, { onFatal: () => undefined });
  const staged = log.stage();
  const all = Array.from(records, ([key, value]) => ({ key, value }));
  for (let at = 0; at < all.length; at += RECORDS_PER_WRITE)
    await staged.put(all.slice(at, at + RECORDS_PER_WRITE));
  const confState = { voters: [1], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  await log.append({
    entries,
    hardState: { term: 1, vote: 0, commit: index + ENTRIES },
    applied: null,
    compactTo: null,
    install: { point: { index, term: 1, confState }, staged },
  });
  await log.close();
}

/** A mesh of one node, and then one job after another, each from its submit to its success. */
function* generateCommands(format: number): Generator<Buffer, never> {
  const cluster = new TestCluster();
  cluster.register("n1", { format });
  const setUp = [...cluster.log];
  const first = cluster.submit();
  cluster.run(first, "n1");
  cluster.exit(first, "n1");
  cluster.stop(first);
  const ofJob = cluster.log.slice(setUp.length);
  const placing = 1 + ofJob.findIndex(({ kind }) => kind === "placeGang");

  for (const command of setUp) yield Buffer.from(JSON.stringify({ ...command, format: undefined }));
  for (let job = 1, index = setUp.length; ; job++, index += ofJob.length)
    for (const command of ofJob) {
      const own = {
        job,
        requestId: `job-${job}`,
        fence: { epoch: 0, index: index + placing },
        at: command.at + job * 10_000,
      };
      yield Buffer.from(JSON.stringify({ ...command, ...own }));
    }
}
