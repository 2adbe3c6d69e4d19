import { expect, it } from "vitest";
import type { NodeFault } from "../../model/node/node.ts";
import { TestCluster, testFacts } from "../../state/testing/cluster.fixture.ts";
import { drainFor } from "./evictions.ts";

const drainOf = (cluster: TestCluster): ReturnType<typeof drainFor> =>
  drainFor(cluster.state, cluster.node("n1"), cluster.now);

/** The node's daemon tells of these notices, and of no others. */
function deliver(
  cluster: TestCluster,
  ...notices: readonly (readonly [kind: string, endsAt: number])[]
): void {
  const faults = notices.map(([kind, endsAt]): NodeFault => {
    const notice = { id: kind, endsAt };
    return { kind, reason: `its ${kind}`, since: cluster.now, stopsJobs: true, notice };
  });
  cluster.must({ kind: "registerNode", at: cluster.now, facts: { ...testFacts("n1"), faults } });
}

function withJob(): TestCluster {
  const cluster = new TestCluster();
  cluster.register("n1");
  cluster.run(cluster.submit(), "n1");
  return cluster;
}

it("a node is drained while its cloud is about to end it, and then takes jobs again", () => {
  const cluster = withJob();
  expect(drainOf(cluster)).toBeNull();
  const endsAt = cluster.now + 900_000;
  deliver(cluster, ["reboot", endsAt]);
  const drain = drainOf(cluster);
  expect(drain).toEqual({ by: "gpumesh", reason: "its reboot", deadline: endsAt - 36_000 });
  const drained = { kind: "drainNodes", nodes: [cluster.node("n1").id] } as const;
  if (drain === null || drain === "resume") throw new Error("it is not drained");
  cluster.must({ ...drained, at: cluster.now, requestId: "1", ...drain });
  expect(drainOf(cluster)).toBeNull();
  deliver(cluster, ["reboot", endsAt], ["eviction", cluster.now + 30_000]);
  expect(drainOf(cluster)).toMatchObject({ reason: "its eviction", deadline: cluster.now });
  deliver(cluster);
  expect(drainOf(cluster)).toBe("resume");
});

it("a node that operators have drained is theirs, but its jobs leave in time", () => {
  const cluster = withJob();
  cluster.drain(["n1"], { reason: "new disk" });
  deliver(cluster, ["eviction", cluster.now + 30_000]);
  expect(drainOf(cluster)).toEqual({ by: "alice", reason: "new disk", deadline: cluster.now });
  deliver(cluster);
  expect(drainOf(cluster)).toBeNull();
});
