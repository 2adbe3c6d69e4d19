import { describe, expect, it } from "vitest";
import type { ApplyResult } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import { canonicalState } from "../digest.ts";
import { recordsOf, restoreState } from "../records.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

function clusterOf(...names: readonly string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

function remove(cluster: TestCluster, name: string): ApplyResult {
  const requestId = `remove-${cluster.log.length}`;
  return cluster.apply({ kind: "removeNode", at: cluster.now, requestId, node: nodeId(name), by: "ann" });
}

/** Empties the node first, as the leader does. */
function forget(cluster: TestCluster, name: string): ApplyResult {
  cluster.apply({ kind: "noteCopies", at: cluster.now, changes: [], emptied: nodeId(name) });
  return cluster.apply({ kind: "forgetNode", at: cluster.now, node: nodeId(name) });
}

describe("removing a node", () => {
  it("moves its jobs, and forgets it only once nothing of them runs there", () => {
    const cluster = clusterOf("n1", "n2");
    const job = cluster.submit();
    cluster.run(job, "n2");
    expect(remove(cluster, "n2")).toEqual({ kind: "applied" });
    expect(forget(cluster, "n2")).toMatchObject({ code: "stale", reason: "job 1 may still run on node n2" });
    cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
    expect(forget(cluster, "n2")).toMatchObject({ code: "stale" });
    cluster.stop(job);
    expect(forget(cluster, "n2")).toEqual({ kind: "applied" });
    expect([...cluster.state.nodes.keys()]).toEqual(["n1"]);
    expect(cluster.job(job).history[0]).toMatchObject({
      nodes: ["n2"],
      outcome: { reason: "node n2 is drained: it leaves the mesh" },
    });
    cluster.run(job, "n1");
  });

  it("never gives its number again, and its name only to a new join", () => {
    const cluster = clusterOf("n1", "n2", "n3");
    remove(cluster, "n3");
    expect(() => cluster.register("n3")).not.toThrow();
    forget(cluster, "n3");
    const { facts } = clusterOf("n3").node("n3");
    if (facts === null) throw new Error("n3 has registered");
    expect(cluster.apply({ kind: "registerNode", at: cluster.now, facts })).toMatchObject({
      code: "not-found",
    });
    cluster.register("n3");
    expect(cluster.node("n3")).toMatchObject({ number: 4, drain: null });
    expect(cluster.state.mesh?.removed).toMatchObject({ names: ["n3"] });
  });

  it("waits until no node relies on it as a witness", () => {
    const cluster = clusterOf("n1", "n2");
    const change = (generation: number, ...members: string[]): void => {
      cluster.must({ kind: "changeWitnesses", at: cluster.now, generation, members: members.map(nodeId) });
    };
    const retire = (generation: number, ...reliedOnBy: string[]): ApplyResult => {
      const sessions = reliedOnBy.map((name) => cluster.node(name).session);
      return cluster.apply({
        kind: "retireWitnesses",
        at: cluster.now,
        generation,
        reliedOnBy: sessions,
      });
    };
    change(1, "n1", "n2");
    retire(1, "n1", "n2");
    const job = cluster.submit();
    cluster.run(job, "n2");
    remove(cluster, "n2");
    change(2, "n1");
    expect(retire(2, "n1")).toMatchObject({ code: "stale" });
    cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
    cluster.stop(job);
    expect(forget(cluster, "n2")).toMatchObject({ reason: "node n2 is still a witness" });
    expect(retire(2, "n1")).toEqual({ kind: "applied" });
    expect(forget(cluster, "n2")).toEqual({ kind: "applied" });
  });

  it("is refused for the last node that is ready, and for one that is unknown", () => {
    const cluster = clusterOf("n1", "n2");
    cluster.expire("n2");
    expect(remove(cluster, "n1")).toMatchObject({
      code: "impossible",
      reason: expect.stringContaining("cannot remove n1: no other node is ready"),
    });
    expect(remove(cluster, "n9")).toMatchObject({ code: "not-found" });
    expect(forget(cluster, "n2")).toMatchObject({ code: "stale" });
  });

  it("cannot be undone by users who resume or promote the node", () => {
    const cluster = clusterOf("n1", "n2");
    remove(cluster, "n2");
    expect(() => cluster.resume("n2")).toThrow("is leaving the mesh for good");
    const vote = {
      kind: "setVote",
      at: 1,
      requestId: "vote",
      node: nodeId("n2"),
      vote: "preferred",
    } as const;
    expect(cluster.apply(vote)).toMatchObject({ code: "impossible" });
  });

  it("leaves a state that its records restore", () => {
    const cluster = clusterOf("n1", "n2", "n3");
    remove(cluster, "n2");
    forget(cluster, "n2");
    const restored = restoreState(recordsOf(cluster.state), cluster.state.version);
    expect(canonicalState(restored)).toBe(canonicalState(cluster.state));
    expect(restored.mesh?.removed).toEqual({ numbers: [{ first: 2, last: 2, step: 1 }], names: ["n2"] });
  });
});
