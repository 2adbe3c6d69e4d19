import { beforeEach, expect, it } from "vitest";
import { nodeId, poolId, type JobId } from "../../model/ids.ts";
import { EXPORT_KIND } from "../../model/job/export.ts";
import { logsOnNodes } from "../../state/artifacts/catalogue.ts";
import { dueResults } from "../../state/artifacts/plan.fixture.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { testPlan } from "../../state/testing/machines.fixture.ts";
import { autoscale } from "./autoscale.ts";

const pool = poolId("gpus");
let cluster: TestCluster;
let first: string;
let second: string;
beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("n1");
  cluster.must({ kind: "createPool", at: cluster.now, requestId: "create", plan: testPlan() });
  [first, second] = [addMachine(), addMachine()];
});

function addMachine(): string {
  cluster.must({ kind: "askMachine", at: cluster.now, pool, spot: false });
  const name = [...cluster.state.cloud.machines.keys()].at(-1) ?? "";
  cluster.register(name, { pool });
  return name;
}

/** The machines that are left after several idle times. */
function survivors(): readonly string[] {
  for (let round = 0; round < 5; round += 1) {
    for (const command of autoscale(cluster.state, cluster.now)) cluster.must(command);
    cluster.skip(testPlan().idleSeconds * 1_000);
  }
  return [...cluster.state.cloud.machines.values()].flatMap(({ name, state }) =>
    state.kind === "unwanted" ? [] : name,
  );
}

function checkpointOn(...nodes: readonly string[]): JobId {
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
  cluster.run(job, "n1");
  const step = { name: "1", at: cluster.now, attempt: 1, parts: [{ id: "0".repeat(64), bytes: 1, nodes }] };
  cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  return job;
}

it("keeps idle machines that hold a checkpoint, until a node that stays has a copy", () => {
  checkpointOn(first, second);
  expect(survivors()).toEqual([first, second]);
  const changes = [{ id: "0".repeat(64), node: nodeId("n1"), isThere: true }];
  cluster.must({ kind: "noteCopies", at: cluster.now, changes });
  expect(survivors()).toEqual([]);
});

it("does not count the copy on a lost node", () => {
  cluster.register("n2");
  checkpointOn("n2", second);
  cluster.expire("n2");
  expect(survivors()).toEqual([second]);
});

it("keeps a machine whose unreadable results no copy has", () => {
  cluster.register("n1");
  for (const name of [first, second]) cluster.register(name, { pool });
  for (const name of [first, second]) {
    const job = cluster.submit({ pool });
    cluster.run(job, name);
    cluster.exit(job, name);
    cluster.stop(job, name);
    const part = { job, attempt: 1, node: nodeId(name), holders: [nodeId("n1")] };
    const note = { kind: "noteResultCopy", at: cluster.now } as const;
    if (name === first) cluster.must({ ...note, part: { ...part, hasUnreadable: true } });
    cluster.must({ ...note, part });
  }
  copyLogs();
  expect(survivors()).toEqual([first]);
  cluster.skip(365 * 86_400_000);
  expect(survivors()).toEqual([first]);
});

it("keeps the machine with a job's inputs until a node that stays has a copy", () => {
  const train = cluster.submit({ pool });
  cluster.run(train, first);
  cluster.exit(train, first);
  cluster.stop(train, first);
  cluster.submit({ inputsFrom: [train] });
  expect(dueResults(cluster)).toMatchObject([{ targets: ["n1", second] }]);
  expect(survivors()).toEqual([first]);

  const part = { job: train, attempt: 1, node: nodeId(first), holders: [nodeId("n1")] };
  cluster.must({ kind: "noteResultCopy", at: cluster.now, part });
  expect(survivors()).toEqual([]);
});

function cancelledOn(node: string) {
  const job = cluster.submit({ pool });
  cluster.run(job, node);
  cluster.cancel(job);
  cluster.stop(job, node);
  return { job, attempt: 1, node: nodeId(node) };
}

it.each([
  ["moved", { holders: [nodeId("n1")] }],
  ["declared lost", { holders: [], lost: { reason: "too large" } }],
])("keeps an idle machine until the files of any ended attempt are %s", (_, outcome) => {
  const part = cancelledOn(first);
  expect(survivors()).toEqual([first]);
  expect(dueResults(cluster)).toMatchObject([{ part, targets: ["n1"] }]);
  cluster.must({ kind: "noteResultCopy", at: cluster.now, part: { ...part, ...outcome } });
  copyLogs();
  expect(dueResults(cluster)).toEqual([]);
  expect(autoscale(cluster.state, cluster.now)).toMatchObject([{ kind: "giveUpMachine", machine: first }]);
});

it.each([false, true])("deletes a pool without moving its files only if told so: %s", (atOnce) => {
  cancelledOn(first);
  cluster.must({ kind: "deletePool", at: cluster.now, requestId: "delete", pool, atOnce });
  expect(survivors()).toEqual(atOnce ? [] : [first]);
});

it("keeps a lost machine only if it has the last copy of a data set", () => {
  cluster.register("n1");
  for (const name of [first, second]) cluster.register(name, { pool });
  const content = { id: "0".repeat(64), bytes: 1, files: 1, nodes: [first] };
  cluster.must({ kind: "setDataSet", at: cluster.now, requestId: "put", name: "set", content, by: "ann" });
  for (const name of [first, second]) cluster.expire(name);
  expect(survivors()).toEqual([first]);
});

it.each([false, true])(
  "lets no lost machine count on one that goes with it, unless told so: %s",
  (atOnce) => {
    cluster.register("n1");
    for (const name of [first, second]) cluster.register(name, { pool });
    const content = { id: "0".repeat(64), bytes: 1, files: 1, nodes: [first, second] };
    cluster.must({ kind: "setDataSet", at: cluster.now, requestId: "put", name: "set", content, by: "ann" });
    cluster.expire(second);
    cluster.must({ kind: "deletePool", at: cluster.now, requestId: "delete", pool, atOnce });
    expect(survivors()).toEqual(atOnce ? [] : [first, second]);
  },
);

it("drains the rented machines of a deleted pool, and lets their jobs finish", () => {
  cluster.register("own", { pool });
  cluster.run(cluster.submit({ pool }), first);
  cluster.must({ kind: "deletePool", at: cluster.now, requestId: "delete", pool, atOnce: false });
  expect(survivors()).toEqual([first]);
  const drains = [first, "own"].map((name) => cluster.state.nodes.get(nodeId(name))?.drain);
  expect(drains).toMatchObject([{ reason: "its pool is being deleted", deadline: null }, null]);
});

it.each([false, true])("keeps a deleted pool's only exporter, unless told so: %s", (atOnce) => {
  cluster.register("n1");
  cluster.register(second, { pool });
  cluster.register(first, { pool, volumes: [{ kind: EXPORT_KIND }] });
  const bucket = { path: "/export", kind: "s3", source: "models" } as const;
  const job = cluster.submit({ export: { bucket, everySeconds: 0, merge: false } });
  cluster.run(job, "n1");
  cluster.exit(job, "n1");
  cluster.stop(job, "n1");
  cluster.must({ kind: "deletePool", at: cluster.now, requestId: "delete", pool, atOnce });
  expect(survivors()).toEqual(atOnce ? [] : [first]);
});

function copyLogs(): void {
  const logs = logsOnNodes(cluster.state, [nodeId(first), nodeId(second)]);
  const changes = Array.from(logs, ({ id }) => ({ id, node: nodeId("n1"), isThere: true }));
  cluster.must({ kind: "noteCopies", at: cluster.now, changes });
}
