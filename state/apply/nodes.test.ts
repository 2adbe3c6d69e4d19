import { describe, expect, it } from "vitest";
import { nodeId, session } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { testFacts, TestCluster } from "../testing/cluster.fixture.ts";

const twoNodes = {
  nodeCount: 2,
  toolkit: { kind: "customMpi", commandLine: "train", processCount: 2 },
} as const;

function clusterOfTwo(): TestCluster {
  const cluster = new TestCluster();
  cluster.register("dev1");
  cluster.register("dev2");
  return cluster;
}

function runningOnTwo(spec: Partial<JobSpec> = {}): TestCluster {
  const cluster = clusterOfTwo();
  cluster.run(cluster.submit({ ...twoNodes, ...spec }), "dev1", "dev2");
  return cluster;
}

describe("registerNode", () => {
  it("refuses a node that was never admitted", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const stranger = cluster.apply({ kind: "registerNode", at: 9, facts: testFacts("dev9") });
    expect(stranger).toMatchObject({ kind: "refused", code: "not-found" });
  });

  it("opens a session at its raft index, and keeps it through a daemon restart", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const first = cluster.node("dev1");
    expect(first).toMatchObject({ session: cluster.state.version, placeable: 1, state: { kind: "ready" } });
    cluster.register("dev1");
    expect(cluster.node("dev1")).toEqual(first);
  });

  it.each([
    ["fewer slots", { slots: 8 }, 1],
    ["a sick GPU", { sick: [3] }, 1],
    ["a GPU in use by others", { foreign: [3] }, 1],
    ["another pool", { pool: "big" }, 1],
    ["another label", { labels: ["zone=a"] }, 1],
    ["nothing", {}, 0],
    ["nothing but the links of its GPUs", { links: [[0, 1]] }, 0],
  ])("raises placeable in a session if placements depend on the change: %s", (_what, change, raised) => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const before = cluster.node("dev1");
    cluster.register("dev1", change);
    const after = cluster.node("dev1");
    expect(after.session).toBe(before.session);
    expect(after.placeable).toBe(before.placeable + raised);
    expect(after.facts).toEqual(testFacts("dev1", change));
  });

  it("does not touch a running job when its daemon restarts", () => {
    const cluster = runningOnTwo();
    const before = cluster.job(1);
    cluster.register("dev2");
    expect(cluster.job(1)).toBe(before);
  });

  it("takes a new boot id as proof that everything of the old session is dead", () => {
    const cluster = runningOnTwo();
    cluster.register("dev2", { bootId: "boot-2" });
    expect(cluster.job(1).state).toMatchObject({
      kind: "terminating",
      outcome: {
        kind: "retry",
        cause: { kind: "interruption", inARow: 1 },
        reason: "node dev2 was lost: the machine was rebooted",
      },
    });
    expect(cluster.node("dev2")).toMatchObject({ session: cluster.state.version, placeable: 2 });
    cluster.stop(cluster.job(1).id, "dev1");
    expect(cluster.job(1).state).toMatchObject({ kind: "queued" });
  });

  it("gives a lost node a new session", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    cluster.expire("dev1");
    cluster.register("dev1");
    expect(cluster.node("dev1")).toMatchObject({ session: cluster.state.version, state: { kind: "ready" } });
  });
});

describe("expireNode", () => {
  it("loses the node's part, and ends the whole gang for another attempt that costs no retry", () => {
    const cluster = runningOnTwo();
    cluster.lose("dev1", "no renewal for 6.5 s");
    expect(cluster.node("dev1").state).toMatchObject({ kind: "lost", reason: "no renewal for 6.5 s" });
    expect(cluster.job(1).state).toMatchObject({
      kind: "terminating",
      outcome: {
        kind: "retry",
        cause: { kind: "interruption", inARow: 1 },
        reason: "node dev1 was lost: no renewal for 6.5 s, and it did not return within 1 s more",
      },
    });
  });

  it("keeps every GPU of the gang until the last part is stopped", () => {
    const cluster = runningOnTwo();
    cluster.lose("dev1");
    expect(cluster.state.allocationsOf(nodeId("dev1"))).toHaveLength(1);
    cluster.stop(cluster.job(1).id, "dev2");
    expect(cluster.state.allocationsOf(nodeId("dev1"))).toHaveLength(0);
    expect(cluster.job(1)).toMatchObject({
      attempts: 1,
      failures: 0,
      state: {
        kind: "queued",
        because: "node dev1 was lost: no renewal for 6.5 s, and it did not return within 1 s more",
      },
      history: [{ number: 1, nodes: ["dev1", "dev2"] }],
    });
  });

  it("keeps the outcome of a job that was already ending", () => {
    const cluster = runningOnTwo();
    const job = cluster.job(1).id;
    cluster.cancel(job);
    cluster.lose("dev2");
    cluster.stop(job, "dev1");
    expect(cluster.job(1).state.kind).toBe("cancelled");
  });

  it("does not change a part that had stopped before", () => {
    const cluster = runningOnTwo();
    const job = cluster.job(1).id;
    cluster.cancel(job);
    cluster.stop(job, "dev2");
    cluster.expire("dev2");
    expect(cluster.attempt(job).parts.map((part) => part.progress.kind)).toEqual(["started", "stopped"]);
  });

  it("fails a job with that rule once all of it is proven gone", () => {
    const cluster = runningOnTwo({ onNodeLost: "fail", maxRetries: 5 });
    cluster.lose("dev1", "silent");
    expect(cluster.job(1).state.kind).toBe("terminating");
    cluster.stop(cluster.job(1).id, "dev2");
    expect(cluster.job(1).state).toMatchObject({
      kind: "failed",
      exitCode: 125,
      reason: "node dev1 was lost: silent, and it did not return within 1 s more",
    });
  });

  it("moves a gang that had not started elsewhere, whatever its rule", () => {
    for (const onNodeLost of ["wait", "fail"] as const) {
      const cluster = clusterOfTwo();
      const job = cluster.submit({ ...twoNodes, onNodeLost });
      cluster.place(job, "dev1", "dev2");
      cluster.prepare(job);
      cluster.expire("dev1");
      cluster.stop(job, "dev2");
      expect(cluster.job(job).state.kind).toBe("queued");
    }
  });

  it("is stale for another session, and for a node that is already lost", () => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const expire = { kind: "expireNode", at: 9, node: nodeId("dev1"), reason: "silent" } as const;
    const old = session(cluster.node("dev1").session - 1);
    expect(cluster.apply({ ...expire, session: old })).toMatchObject({ kind: "refused", code: "stale" });
    cluster.expire("dev1");
    expect(cluster.apply({ ...expire, session: cluster.node("dev1").session })).toMatchObject({
      code: "stale",
    });
  });
});

describe("a node that is out of touch with the leader", () => {
  function silent(): TestCluster {
    const cluster = runningOnTwo();
    const { session } = cluster.node("dev1");
    const note = { kind: "noteSilence", at: cluster.now, node: nodeId("dev1"), session } as const;
    cluster.must({ ...note, reason: "not heard" });
    return cluster;
  }
  const confirm = { kind: "confirmDead", at: 9, requestId: "request-1", by: "alice" } as const;

  it("keeps its session and its ranks, and is back to normal once it registers again", () => {
    const cluster = silent();
    const { session } = cluster.node("dev1");
    expect(cluster.node("dev1").state).toMatchObject({ kind: "ready", silence: { reason: "not heard" } });
    expect(cluster.job(1).state.kind).toBe("running");
    cluster.register("dev1");
    expect(cluster.node("dev1")).toMatchObject({ session, state: { kind: "ready", silence: null } });
  });

  it("is lost when somebody confirms that it is dead, once for each request", () => {
    const cluster = silent();
    cluster.must({ ...confirm, node: nodeId("dev1") });
    expect(cluster.node("dev1").state).toMatchObject({ dead: true, reason: "confirmed dead by alice" });
    expect(cluster.job(1).state.kind).toBe("terminating");
    cluster.register("dev1");
    cluster.must({ ...confirm, node: nodeId("dev1") });
    expect(cluster.node("dev1").state.kind).toBe("ready");
  });

  it("cannot be confirmed dead while it is in touch", () => {
    const cluster = runningOnTwo();
    const refusal = cluster.apply({ ...confirm, node: nodeId("dev1") });
    expect(refusal).toMatchObject({ code: "impossible", reason: expect.stringContaining("drain it") });
    expect(cluster.apply({ ...confirm, node: nodeId("dev9") })).toMatchObject({ code: "not-found" });
  });
});

describe("a job that waits for a lost node", () => {
  function lostMeanwhile(): TestCluster {
    const cluster = runningOnTwo({ onNodeLost: "wait" });
    cluster.expire("dev2", "silent");
    return cluster;
  }

  it("goes on running, and keeps its resources", () => {
    const cluster = lostMeanwhile();
    expect(cluster.node("dev2").state.kind).toBe("lost");
    expect(cluster.job(1).state.kind).toBe("running");
    expect(cluster.state.allocationsOf(nodeId("dev2"))).toHaveLength(1);
  });

  it("goes on when the node is back on the same boot, and accepts its reports in the new session", () => {
    const cluster = lostMeanwhile();
    cluster.register("dev2");
    const { session: opened } = cluster.node("dev2");
    expect(cluster.attempt(cluster.job(1).id).parts[1]).toMatchObject({
      session: opened,
      progress: { kind: "started" },
    });
    cluster.exit(cluster.job(1).id, "dev1");
    cluster.stop(cluster.job(1).id);
    expect(cluster.job(1)).toMatchObject({ attempts: 1, state: { kind: "succeeded" } });
  });

  it("is tried again once a new boot id proves that the machine was rebooted", () => {
    const cluster = lostMeanwhile();
    cluster.register("dev2", { bootId: "boot-2" });
    cluster.stop(cluster.job(1).id, "dev1");
    expect(cluster.job(1).state).toMatchObject({
      kind: "queued",
      because: "node dev2 was lost: the machine was rebooted",
    });
  });

  it("does not end before the lost node has answered, even if it was cancelled", () => {
    const cluster = lostMeanwhile();
    cluster.cancel(cluster.job(1).id);
    cluster.stop(cluster.job(1).id, "dev1");
    expect(cluster.job(1).state.kind).toBe("terminating");
    cluster.register("dev2");
    cluster.stop(cluster.job(1).id, "dev2");
    expect(cluster.job(1).state.kind).toBe("cancelled");
  });
});
