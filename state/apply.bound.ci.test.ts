import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Command } from "../model/command.ts";
import type { JobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import { apply } from "./apply.ts";
import { recordsOf, restoreRecord } from "./records.ts";
import { NEW_TASK_RECORDS_MAX } from "./skipped-tasks.ts";
import { createState } from "./state.ts";
import type { TestCluster } from "./testing/cluster.fixture.ts";
import { bringUp, COMMAND_KINDS, drawCommands } from "./testing/history.fixture.ts";

/** Such as the answer, an account, and the components of a new job. */
const OTHER_NEW_RECORDS_MAX = 20;

/** Few records that stand for many tasks. The first array has a task that runs, one that has failed, and one that is ending. */
function buildChain(arrays: number, tasks: number): { cluster: TestCluster; first: JobId } {
  const cluster = bringUp();
  const [node = ""] = cluster.state.nodes.keys();
  const first = cluster.submitArray(tasks, null, { maxFailures: 1 });
  for (const index of [0, 1]) {
    cluster.run(memberId(first, index), node);
    cluster.exit(memberId(first, index), node, 3);
    if (index === 0) cluster.stop(memberId(first, index));
  }
  cluster.run(memberId(first, 2), node);
  for (let [nth, job] = [1, first]; nth < arrays; nth++)
    job = cluster.submitArray(tasks, null, { after: [{ rule: "aftercorr", job }] });
  return { cluster, first };
}

/** Applies the command to a copy of the state, and counts the records that it writes. */
function countWrites({ state: original }: TestCluster, command: Command): number {
  const written = new Set<string>();
  const state = createState((key) => written.add(key));
  for (const record of recordsOf(original)) restoreRecord(state, record);
  written.clear();
  apply(state, command, original.version + 1);
  return written.size;
}

it("lets no command write more than the stored records and a fixed number of new ones", async () => {
  const { cluster, first } = buildChain(4, NEW_TASK_RECORDS_MAX);
  const bound = [...recordsOf(cluster.state)].length + NEW_TASK_RECORDS_MAX + OTHER_NEW_RECORDS_MAX;
  const pick = fc.nat({ max: 999 });
  const picks = await fc.sample(fc.record({ a: pick, b: pick, c: pick, d: pick }), { numRuns: 10, seed: 1 });
  const steps = COMMAND_KINDS.flatMap((kind) => picks.map((one) => ({ kind, ...one })));
  const [node = ""] = cluster.state.nodes.keys();
  const ofWholeChain: Command[] = [
    { kind: "cancelJob", at: cluster.now, requestId: "cancel", job: first, by: "alice" },
    cluster.report(memberId(first, 1), node, { kind: "stopped", exits: [] }),
  ];
  for (const command of ofWholeChain)
    expect(countWrites(cluster, command)).toBeGreaterThan(NEW_TASK_RECORDS_MAX / 2);
  const over = [...ofWholeChain, ...drawCommands(cluster, steps)].filter(
    (command) => countWrites(cluster, command) > bound,
  );
  expect(over.map(({ kind }) => kind)).toEqual([]);
});
