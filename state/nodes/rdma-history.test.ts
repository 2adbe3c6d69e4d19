import { expect, it } from "vitest";
import { conditionOf } from "../../model/node/node-condition.ts";
import { isReady } from "../../model/node/node.ts";
import type { RdmaPort } from "../../model/node/rdma.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const port = (name: string, other: Partial<RdmaPort> = {}): RdmaPort => ({
  name,
  kind: "InfiniBand",
  rateGbps: 400,
  up: true,
  ...other,
});
const ALL = [port("a:1"), port("b:1"), port("eth:1", { kind: "RoCE" })];

function nodeWithPorts() {
  const cluster = new TestCluster();
  cluster.register("a");
  const first = cluster.node("a").facts!;
  const report = (rdma: readonly RdmaPort[], bootId = first.bootId) => {
    const facts = { ...first, bootId, inventory: { ...first.inventory, rdma } };
    cluster.must({ kind: "registerNode", at: cluster.now, facts });
    return cluster.node("a");
  };
  return { cluster, report, healthy: report(ALL) };
}

it.each([
  [[port("a:1"), port("b:1", { up: false })], "1 of 2 ports are up, with 400 of 800 Gbit/s"],
  [[port("a:1"), port("b:1", { rateGbps: 100 })], "2 of 2 ports are up, with 500 of 800 Gbit/s"],
  [[], "0 of 2 ports are up"],
])("takes a node out, across boots, until its ports recover: %#", (ports, reason) => {
  const { report, healthy } = nodeWithPorts();
  expect(report(ports).placeable).toBeGreaterThan(healthy.placeable);
  expect(conditionOf(report(ports, "boot-2"), false)).toMatchObject({
    state: "unhealthy",
    reason: expect.stringContaining(reason),
  });
  expect(isReady(report(ALL, "boot-2"))).toBe(true);
});

it("ignores new names, unused ports and the loss of a slower kind", () => {
  expect(isReady(nodeWithPorts().report([port("x:1"), port("y:1"), port("z:1", { up: false })]))).toBe(true);
});

it("expects the lower count once an operator has cleared the node", () => {
  const { cluster, report } = nodeWithPorts();
  const { id } = report([port("a:1")]);
  cluster.must({
    kind: "clearNodes",
    at: cluster.now,
    nodes: [id],
    requestId: "1",
    by: "ada",
    reason: "sold",
  });
  expect(isReady(report([port("a:1")]))).toBe(true);
  expect(isReady(report([]))).toBe(false);
});
