import { describe, expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { explainWait, NODES_LISTED_MAX } from "./wait.ts";
import type { WaitReason } from "./wait-reason.ts";

const eight: Partial<JobSpec> = { shape: { kind: "share", gpus: 8, slots: 0 } };

function cluster(...names: string[]): TestCluster {
  const made = new TestCluster();
  for (const name of names) made.register(name);
  return made;
}

function explain(on: TestCluster, spec: Partial<JobSpec>): WaitReason & { kind: "resources" } {
  const reason = explainWait(on.state, on.submit(spec), on.now);
  if (reason?.kind !== "resources") throw new Error("it does not wait for resources");
  return reason;
}

describe("a queued job", () => {
  it("says what it needs, how many nodes fit, and why each other node does not", () => {
    const c = cluster("dev1", "dev2", "dev3");
    c.run(c.submit({ ...eight, priority: "high" }), "dev1");
    const lostAt = c.now;
    c.expire("dev2", "no renewal for 6.5 s");
    const since = `${new Date(lostAt).toISOString().slice(0, 19)}Z`;
    expect(explain(c, { ...eight, nodeCount: 2 })).toEqual({
      kind: "resources",
      summary:
        "needs 2 nodes with 8 free GPUs each; 1 of 3 nodes fits now: dev1: 8 of 8 GPUs are held by job 1 (alice, high); " +
        `dev2: lost since ${since}: no renewal for 6.5 s`,
      needed: { nodes: 2, gpusPerNode: 8, slotsPerNode: 0, wholeNodes: false },
      available: 1,
      nodes: [
        { node: "dev1", fits: false, reason: "8 of 8 GPUs are held by job 1 (alice, high)" },
        { node: "dev2", fits: false, reason: `lost since ${since}: no renewal for 6.5 s` },
        { node: "dev3", fits: true, reason: "fits" },
      ],
      because: null,
    });
  });

  it.each<[string, Partial<JobSpec>, string]>([
    ["too few GPUs in the node", { shape: { kind: "share", gpus: 9, slots: 0 } }, "has 8 GPUs"],
    ["sick GPUs", eight, "1 of 8 GPUs is not healthy"],
    [
      "held GPUs",
      { shape: { kind: "share", gpus: 7, slots: 1 } },
      "1 of 7 GPUs is held by job 1 (alice, normal)",
    ],
    [
      "held slots",
      { shape: { kind: "share", gpus: 0, slots: 14 } },
      "3 of 16 CPU slots are held by job 1 (alice, normal)",
    ],
    [
      "held GPUs and slots",
      { shape: { kind: "share", gpus: 7, slots: 16 } },
      "1 of 7 GPUs is held by job 1 (alice, normal); 3 of 16 CPU slots are held by job 1 (alice, normal)",
    ],
    [
      "too few slots in the node",
      { shape: { kind: "share", gpus: 0, slots: 17 } },
      "3 of 16 CPU slots are held",
    ],
    [
      "a node in use",
      { shape: { kind: "wholeNode", gpusAtLeast: 0 } },
      "part of the node is held by job 1 (alice, normal)",
    ],
    [
      "another pool",
      { pool: "other" as JobSpec["pool"] },
      "is in pool default, but the job asks for pool other",
    ],
  ])("names the lack: %s", (_what, spec, reason) => {
    const c = new TestCluster();
    c.register("dev1", { sick: [7] });
    c.run(c.submit({ shape: { kind: "share", gpus: 1, slots: 3 } }), "dev1");
    expect(explain(c, spec).nodes[0]?.reason).toContain(reason);
  });

  it("distinguishes GPUs that others use and quarantined GPUs from unhealthy ones", () => {
    const c = new TestCluster();
    c.register("dev1", { sick: [0], foreign: [1], quarantined: [2] });
    expect(explain(c, eight).nodes[0]?.reason).toBe(
      "1 of 8 GPUs is not healthy; 1 of 8 GPUs is used by others; 1 of 8 GPUs is quarantined",
    );
  });

  it("names the job that holds a whole node, and counts holders after the third", () => {
    const c = cluster("dev1", "dev2");
    c.run(c.submit({ shape: { kind: "wholeNode", gpusAtLeast: 0 } }), "dev1");
    for (let i = 0; i < 5; i++) c.run(c.submit(), "dev2");
    expect(explain(c, eight).nodes.map((node) => node.reason)).toEqual([
      "5 of 8 GPUs are held by job 2 (alice, normal), job 3 (alice, normal), job 4 (alice, normal) and 2 more",
      "the whole node is held by job 1 (alice, normal)",
    ]);
  });

  it("names only the jobs that hold GPUs, if the nodes lack GPUs", () => {
    const c = cluster("dev1", "dev2");
    for (const gpus of [0, 8])
      for (const node of ["dev1", "dev2"])
        c.run(c.submit({ shape: { kind: "share", gpus, slots: 1 } }), node);
    expect(
      explain(c, eight)
        .summary.match(/job \d/g)
        ?.toSorted(),
    ).toEqual(["job 3", "job 4"]);
  });

  it("begins with the node that is nearest to fitting, and says when its holder has to end", () => {
    const c = cluster("dev1", "dev2");
    c.run(c.submit({ shape: { kind: "share", gpus: 6, slots: 1 } }), "dev1");
    c.run(c.submit({ shape: { kind: "share", gpus: 2, slots: 1 }, maxRunSeconds: 3_600 }), "dev2");
    const { state } = c.job(2);
    const until = new Date((state.kind === "running" ? state.startedAt : 0) + 3_600_000).toISOString();
    const { summary, nodes } = explain(c, eight);
    expect(summary).toContain(
      "fit now: dev2, dev1: too few free GPUs, in use by job 2 (alice, normal), job 1 ",
    );
    expect(nodes[0]?.reason).toBe(
      `2 of 8 GPUs are held by job 2 (alice, normal, until ${until.slice(0, 19)}Z at the latest)`,
    );
  });

  it("says why it is queued again", () => {
    const c = cluster("dev1");
    const job = c.submit();
    c.run(job, "dev1");
    c.lose("dev1", "silent");
    expect(explainWait(c.state, job, c.now)).toMatchObject({
      because: "node dev1 was lost: silent, and it did not return within 1 s more",
    });
  });

  it("names the outage that prevents its preparation", () => {
    const c = cluster("dev1");
    c.register("dev1");
    const job = c.submit();
    for (const reason of ["too many requests", "still too many"]) {
      c.place(job, "dev1");
      c.must(c.report(job, "dev1", { kind: "refused", reason, outage: "registry" }));
    }
    expect(explainWait(c.state, job, c.now - 500)?.summary).toMatch(
      /^waits for the registry of its image, next attempt at 20\S+Z: dev1: still too many$/,
    );
  });

  it("says when its next attempt is due after interruptions", () => {
    const c = cluster("dev1");
    const job = c.submit();
    for (const reason of ["silent", "silent again"]) {
      c.run(job, "dev1");
      c.lose("dev1", reason);
      c.register("dev1");
    }
    const { state } = c.job(job);
    const until = state.kind === "queued" ? (state.notBefore ?? 0) : 0;
    expect(explainWait(c.state, job, until - 1)).toEqual({
      kind: "rest",
      summary:
        `next attempt at ${new Date(until).toISOString().slice(0, 19)}Z: 2 attempts in a row were interrupted, ` +
        "the last one because node dev1 was lost: silent again, and it did not return within 1 s more",
      until,
    });
    expect(explainWait(c.state, job, until)).toMatchObject({ kind: "resources", available: 1 });
  });

  it("says so when it only waits for its turn", () => {
    expect(explain(cluster("dev1"), {}).summary).toBe(
      "needs 1 node with 1 free GPU and 1 free CPU slot; 1 of 1 node fits now: " +
        "it starts next, unless an earlier job in the queue takes the nodes",
    );
  });

  it("says so when its pool has no node", () => {
    const spec = { pool: "big" as JobSpec["pool"], shape: { kind: "wholeNode", gpusAtLeast: 8 } } as const;
    expect(explain(cluster("dev1"), spec).summary).toBe(
      "needs 1 whole node with at least 8 healthy GPUs; pool big has no node yet; 1 node is in other pools",
    );
    expect(explain(new TestCluster(), { ...spec, nodeCount: 2 })).toMatchObject({
      summary: "needs 2 whole nodes with at least 8 healthy GPUs each; pool big has no node yet",
      available: 0,
      nodes: [],
    });
  });

  it("lists a limited number of nodes, first those of its pool, and counts the rest", () => {
    const c = new TestCluster();
    const names = Array.from({ length: NODES_LISTED_MAX + 12 }, (_, i) => `dev${String(i).padStart(2, "0")}`);
    c.register("alone", { pool: "other" });
    for (const name of names) c.register(name, { gpus: 0 });
    const reason = explain(c, eight);
    expect(reason.nodes.map((node) => node.node)).toEqual(names.slice(0, NODES_LISTED_MAX));
    expect(reason.summary).toBe(
      "needs 1 node with 8 free GPUs; 0 of 32 nodes fit now: dev00, dev01, dev02 and 29 more: has no GPU",
    );
  });
});

describe("a job in another state", () => {
  it("says which nodes are not prepared yet, or not stopped yet", () => {
    const c = cluster("dev1", "dev2");
    const job = c.submit({ nodeCount: 2 });
    c.place(job, "dev1", "dev2");
    c.prepare(job, "dev1");
    expect(explainWait(c.state, job, c.now)).toEqual({
      kind: "preparing",
      summary: "is being prepared on dev2",
      nodes: ["dev2"],
    });
    c.prepare(job, "dev2");
    expect(explainWait(c.state, job, c.now)).toMatchObject({
      summary: "is prepared, and about to start",
      nodes: [],
    });
    c.start(job);
    expect(explainWait(c.state, job, c.now)).toBeNull();
    c.cancel(job);
    c.stop(job, "dev1");
    expect(explainWait(c.state, job, c.now)).toEqual({
      kind: "stopping",
      summary: "waits for its processes to exit on dev2: cancelled by alice",
      nodes: ["dev2"],
    });
    c.stop(job, "dev2");
    expect(explainWait(c.state, job, c.now)).toBeNull();
    expect(explainWait(c.state, jobId(99), c.now)).toBeNull();
  });

  it("says which node is out of touch, and what users can do, when the job is never fenced", () => {
    const c = cluster("dev1", "dev2");
    const job = c.submit({ nodeCount: 2, onNodeLost: "wait" });
    c.run(job, "dev1", "dev2");
    c.expire("dev2");
    const away =
      "dev2 is unreachable, and the job may still be running there: bring the machine back or, if it is dead, run: " +
      "gpumesh node confirm-dead dev2";
    expect(explainWait(c.state, job, c.now)).toEqual({ kind: "outOfTouch", summary: away, nodes: ["dev2"] });
    c.cancel(job);
    expect(explainWait(c.state, job, c.now)).toMatchObject({
      summary: `waits for its processes to exit on dev1, dev2: cancelled by alice; ${away}`,
      nodes: ["dev1", "dev2"],
    });
    c.register("dev2");
    expect(explainWait(c.state, job, c.now)).toMatchObject({
      summary: "waits for its processes to exit on dev1, dev2: cancelled by alice",
    });
  });
});

it("the summary names each cause once, with its nodes", () => {
  const mesh = new TestCluster();
  const shape = { kind: "share", gpus: 8, slots: 0 } as const;
  const names = ["a", "b", "c", "d", "e"];
  for (const name of [...names, "off1", "off2"]) mesh.register(name);
  for (let number = 10; number < 40; number++) mesh.register(`cpu${number}`, { gpus: 0 });
  mesh.run(mesh.submit({ shape, nodeCount: 2, maxRunSeconds: 60 }), "a", "b");
  for (const name of names.slice(2)) mesh.run(mesh.submit({ shape: { ...shape, gpus: 1 } }), name);
  for (const name of ["off1", "off2"]) {
    mesh.skip(5_000);
    mesh.drain([name], { reason: "new fan" });
  }
  const { summary = "" } = explainWait(mesh.state, mesh.submit({ shape }), mesh.now) ?? {};
  expect(summary.split("fit now: ")[1]?.split("; ")).toEqual([
    expect.stringMatching(
      /^c, d, e and 2 more: too few free GPUs, in use by job 2 \(alice, normal\), .* and others$/,
    ),
    "cpu10, cpu11, cpu12 and 27 more: has no GPU",
    "off1, off2: drained: new fan",
  ]);
});
