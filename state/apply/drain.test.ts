import { describe, expect, it } from "vitest";
import { nodeId, type JobId } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const onTwo = { nodeCount: 2, shape: { kind: "share", gpus: 1, slots: 1 } } as const;

function clusterOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

function move(cluster: TestCluster, job: JobId) {
  return cluster.apply({ kind: "moveGang", at: cluster.now, job, attempt: cluster.job(job).attempts });
}

describe("a drained node", () => {
  it("takes nothing new until it is resumed, not even what was planned before", () => {
    const cluster = clusterOf("dev1");
    const job = cluster.submit();
    const before = cluster.plan(job, "dev1");
    cluster.drain(["dev1"], { reason: "new fan" });
    expect(cluster.apply(before)).toMatchObject({ code: "stale", reason: "node dev1 is drained" });
    expect(cluster.apply(cluster.plan(job, "dev1"))).toMatchObject({ reason: "node dev1 is drained" });
    cluster.resume("dev1");
    expect(cluster.apply(before)).toMatchObject({ reason: "node dev1 has changed since the plan was made" });
    cluster.place(job, "dev1");
  });

  it("stays drained through a restart, the loss of the node and its return", () => {
    const cluster = clusterOf("dev1");
    cluster.drain(["dev1"], { forMs: 60_000, reason: "new fan" });
    const { drain } = cluster.node("dev1");
    cluster.register("dev1");
    cluster.expire("dev1");
    cluster.register("dev1", { bootId: "boot-2" });
    expect(cluster.node("dev1").drain).toEqual(drain);
    expect(drain).toMatchObject({ by: "alice", reason: "new fan" });
  });

  it("keeps the author and the reason when only the deadline changes", () => {
    const cluster = clusterOf("dev1");
    cluster.drain(["dev1"], { reason: "new fan" });
    const { drain: first } = cluster.node("dev1");
    const again = { kind: "drainNodes", at: 99, nodes: [nodeId("dev1")], by: "bob" } as const;
    cluster.must({ ...again, requestId: "again-1", reason: "", deadline: 5 });
    expect(cluster.node("dev1").drain).toEqual({ ...first, deadline: 5 });
    cluster.must({ ...again, requestId: "again-2", reason: "new disk", deadline: null });
    expect(cluster.node("dev1").drain).toEqual({ ...first, by: "bob", reason: "new disk", deadline: null });
  });

  it("is drained together with all other named nodes, or not at all; a repeated old request undoes nothing", () => {
    const cluster = clusterOf("dev1", "dev2");
    const drain = {
      kind: "drainNodes",
      at: 9,
      requestId: "drain-1",
      by: "bob",
      reason: "",
      deadline: null,
    } as const;
    const [dev1, dev2] = [nodeId("dev1"), nodeId("dev2")];
    expect(cluster.apply({ ...drain, nodes: [dev1, nodeId("dev9")] })).toMatchObject({
      code: "not-found",
      reason: "no node is named dev9",
    });
    cluster.must({ ...drain, nodes: [dev1, dev2] });
    cluster.resume("dev1", "dev2");
    cluster.must({ ...drain, nodes: [dev1, dev2] });
    expect([cluster.node("dev1").drain, cluster.node("dev2").drain]).toEqual([null, null]);
  });
});

describe("a gang with a part on a drained node", () => {
  it("finishes when there is no deadline", () => {
    const cluster = clusterOf("dev1", "dev2");
    const job = cluster.submit(onTwo);
    cluster.run(job, "dev1", "dev2");
    cluster.drain(["dev1"]);
    cluster.skip(1e9);
    expect(move(cluster, job)).toMatchObject({ code: "stale" });
    cluster.exit(job, "dev1");
    cluster.stop(job);
    expect(cluster.job(job).state.kind).toBe("succeeded");
  });

  it("is moved as a whole at the deadline, and nothing is counted against it", () => {
    const cluster = clusterOf("dev1", "dev2", "dev3");
    const job = cluster.submit(onTwo);
    cluster.run(job, "dev1", "dev2");
    cluster.drain(["dev1"], { forMs: 10_000, reason: "new fan" });
    expect(move(cluster, job)).toMatchObject({ code: "stale" });
    cluster.skip(10_000);
    expect(move(cluster, job)).toEqual({ kind: "applied" });
    expect(move(cluster, job)).toMatchObject({ code: "stale" });
    cluster.stop(job);
    expect(cluster.job(job)).toMatchObject({
      failures: 0,
      interruptions: 0,
      state: { kind: "queued", notBefore: null, because: "node dev1 is drained: new fan" },
    });
    cluster.run(job, "dev2", "dev3");
  });

  it("no longer starts there, but elsewhere", () => {
    const cluster = clusterOf("dev1", "dev2", "dev3");
    const job = cluster.submit(onTwo);
    cluster.place(job, "dev1", "dev2");
    cluster.prepare(job);
    cluster.drain(["dev1"]);
    expect(() => cluster.start(job)).toThrow("job 1 has to leave node dev1");
    expect(move(cluster, job)).toEqual({ kind: "applied" });
  });

  it("is not moved after its part there has ended for good", () => {
    const cluster = clusterOf("dev1", "dev2");
    const script = { interpreter: "python3", path: "train.py", arguments: "" };
    const toolkit = { kind: "pyTorch", script, processCount: 2, backend: "gloo" } as const;
    const job = cluster.submit({ ...onTwo, toolkit });
    cluster.run(job, "dev1", "dev2");
    cluster.exit(job, "dev1");
    cluster.stop(job, "dev1");
    cluster.drain(["dev1"], { forMs: 0 });
    expect(move(cluster, job)).toMatchObject({ reason: "job 1 has to leave none of its nodes now" });
  });
});
