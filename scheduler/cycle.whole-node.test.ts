import { expect, it } from "vitest";
import { plan } from "./cycle.fixture.ts";
import { explainWait } from "./explain/wait.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const whole = { shape: { kind: "wholeNode", gpusAtLeast: 0 } } as const;

function gpusGiven(cluster: TestCluster): readonly number[] {
  return plan(cluster).flatMap((command) =>
    command.kind === "placeGang" ? command.parts.map(({ gpus }) => gpus.length) : [],
  );
}

it.each([
  ["1 of 8 GPUs is not healthy", { sick: [3] }],
  ["8 of 8 GPUs are used by others", { foreign: [0, 1, 2, 3, 4, 5, 6, 7] }],
  ["1 of 8 GPUs is quarantined", { quarantined: [0] }],
  ["8 GPUs are missing", { gpus: 0, bootId: "boot-2" }],
])("a job that takes whole nodes waits while %s", (reason, machine) => {
  const cluster = new TestCluster();
  cluster.register("a");
  cluster.register("a", machine);
  const job = cluster.submit(whole);
  expect(gpusGiven(cluster)).toEqual([]);
  expect(explainWait(cluster.state, job, cluster.now)).toMatchObject({
    nodes: [{ reason: expect.stringContaining(reason) }],
  });
  cluster.register("a");
  expect(gpusGiven(cluster)).toEqual([8]);
});

it("a node with a GPU less is whole again once an operator has cleared it", () => {
  const cluster = new TestCluster();
  cluster.register("a");
  cluster.register("a", { gpus: 7, bootId: "boot-2" });
  cluster.submit(whole);
  expect(gpusGiven(cluster)).toEqual([]);
  const nodes = [cluster.node("a").id];
  cluster.must({ kind: "clearNodes", at: cluster.now, nodes, requestId: "r", by: "ada", reason: "removed" });
  expect(gpusGiven(cluster)).toEqual([7]);
});

it("the waiting job neither preempts nor holds up jobs on the remaining GPUs", () => {
  const cluster = new TestCluster();
  cluster.register("a", { sick: [7] });
  const small = { shape: { kind: "share", gpus: 1, slots: 0 }, priority: "low" } as const;
  cluster.run(cluster.submit(small), "a");
  cluster.submit({ ...whole, priority: "high" });
  const next = cluster.submit(small);
  expect(plan(cluster)).toMatchObject([{ kind: "placeGang", job: next }]);
});
