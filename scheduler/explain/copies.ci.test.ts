import * as fc from "fast-check";
import { expect, it } from "vitest";
import { logsKey } from "../../model/copies.ts";
import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import { resultsKey } from "../../model/job/results.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { indexExpected } from "../../state/artifacts/audit.ts";
import { keepsContent } from "../../state/artifacts/plan.fixture.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { catalogue, recentArtifacts } from "../../state/artifacts/catalogue.ts";
import { nextCleanUp } from "../../state/artifacts/clean-up.ts";
import { located } from "../../state/artifacts/holders.ts";
import { dueCopies, sourcesOf, targetsOf } from "../../state/artifacts/plan.ts";

/** A mesh whose leader follows the plan, with the truth about what is on each disk. */
class World {
  readonly cluster = new TestCluster();
  readonly disks = new Map<NodeId, Set<string>>();
  /** The artifacts that users still need, each with its number of copies. */
  readonly needed = new Map<string, number>();
  readonly jobs: JobId[] = [];
  #serial = 0;

  join(name: string, spot = false): void {
    const { cluster } = this;
    if (cluster.state.nodes.has(nodeId(name))) return;
    const token = { id: `token-${this.#next()}`, secretHash: "hash" };
    if (cluster.state.mesh !== null) {
      cluster.must({ kind: "addJoinToken", at: cluster.now, ...token, expiresAt: Number.MAX_SAFE_INTEGER });
      const admission = {
        requestId: token.id,
        node: nodeId(name),
        tokenId: token.id,
        secretHash: "hash",
        numbered: true as const,
      };
      cluster.must({ kind: "admitNode", at: cluster.now, ...admission });
    }
    cluster.register(name, { spot });
    this.disks.set(nodeId(name), new Set());
  }

  /** The nodes that are ready and stay. */
  get staying(): readonly NodeId[] {
    const { nodes } = this.cluster.state;
    return [...nodes.values()].flatMap(({ id, leaving, state }) =>
      leaving || state.kind !== "ready" ? [] : id,
    );
  }

  upload(nodes: readonly NodeId[], bytes = 1) {
    const id = this.#next().toString(16).padStart(64, "0");
    for (const node of nodes) this.disks.get(node)?.add(id);
    this.needed.set(id, 2);
    return { id, bytes, nodes };
  }

  putDataSet(nodes: readonly NodeId[], bytes = 1): void {
    const content = { ...this.upload(nodes, bytes), files: 1 };
    this.cluster.must({
      kind: "setDataSet",
      at: this.cluster.now,
      requestId: content.id,
      name: `set${this.#serial}`,
      content,
      by: "ann",
    });
  }

  /** A job with code runs, saves, and succeeds. */
  runJob(node: NodeId, codeOn: readonly NodeId[]): void {
    const { cluster } = this;
    const job = cluster.submit({
      code: this.upload(codeOn),
      checkpoint: { path: "out", savedBy: "firstNode" },
    });
    cluster.run(job, node);
    const step = { name: "1", at: cluster.now, attempt: 1, parts: [this.upload([node])] };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
    cluster.exit(job, node);
    cluster.stop(job, node);
    this.disks.get(node)?.add(resultsKey(job, 1, node));
    this.needed.set(resultsKey(job, 1, node), 1);
    this.jobs.push(job);
    const id = logsKey(node);
    if (this.needed.has(id)) return;
    cluster.must({ kind: "noteCopies", at: cluster.now, changes: [{ id, node, isThere: true }] });
    this.disks.get(node)?.add(id);
    this.needed.set(id, 2);
  }

  /** The node returns without the copies that another node has too, and reports what it lacks. */
  wipe(node: NodeId): void {
    const { state, now: at } = this.cluster;
    const disk = this.disks.get(node);
    for (const [id, copies] of this.needed)
      if (copies > 1 && this.holders(id).some((other) => other !== node && this.staying.includes(other)))
        disk?.delete(id);
    const changes = indexExpected(
      state,
      at,
    )(node).flatMap(({ id, isCounted }) =>
      disk?.has(id) === isCounted ? [] : { id, node, isThere: !isCounted },
    );
    this.cluster.must({ kind: "noteCopies", at, changes, isAudit: true });
  }

  /** Each node deletes the uploads and checkpoints that the leader does not need there. */
  collect(): void {
    for (const [node, disk] of this.disks) {
      for (const id of disk)
        if (!id.includes("/") && !keepsContent(this.cluster.state, node, id, this.cluster.now))
          disk.delete(id);
    }
  }

  remove(node: NodeId, atOnce?: true): void {
    this.cluster.apply({
      kind: "removeNode",
      at: this.cluster.now,
      requestId: `remove-${this.#next()}`,
      node,
      by: "ann",
      ...(atOnce && { atOnce }),
    });
  }

  /** Does one thing that the leader would do. False if there is none. */
  step(): boolean {
    const { cluster } = this;
    const { state, now: at } = cluster;
    const all = catalogue(state, at);
    const emptying = nextCleanUp(state, all, at);
    if (emptying !== null) return cluster.must(emptying).kind === "applied";
    for (const node of state.nodes.keys())
      if (cluster.apply({ kind: "forgetNode", at, node }).kind === "applied") return this.disks.delete(node);
    const due = dueCopies(state, all.values()).find(({ notBefore }) => notBefore <= at);
    if (due === undefined) return false;
    const { id, encoding } = due.artifact;
    const [to = nodeId("nowhere")] = targetsOf(state, due);
    const from = sourcesOf(state, due.artifact).find((node) => this.disks.get(node)?.has(id));
    expect(from, `a source of ${due.artifact.title}`).toBeDefined();
    this.disks.get(to)?.add(id);
    if (encoding.kind === "folders")
      cluster.must({ kind: "noteResultCopy", at, part: { ...encoding.part, holders: [to] } });
    else cluster.must({ kind: "noteCopies", at, changes: [{ id, node: to, isThere: true }] });
    return true;
  }

  settle(): void {
    for (let steps = 0; this.step(); steps += 1) expect(steps).toBeLessThan(1_000);
  }

  holders(id: string): readonly NodeId[] {
    return [...this.disks].flatMap(([node, disk]) => (disk.has(id) ? node : []));
  }

  #next(): number {
    return (this.#serial += 1);
  }
}

const actions = fc.array(
  fc.record({
    kind: fc.constantFrom(
      "join",
      "join",
      "data",
      "job",
      "remove",
      "remove",
      "step",
      "step",
      "settle",
      "wipe",
      "collect",
    ),
    one: fc.nat(4),
    other: fc.nat(4),
  }),
  { minLength: 20, maxLength: 60 },
);

it("loses no last copy while machines are replaced, restores the number of copies, and forgets what is not needed", async () => {
  await fc.assert(
    fc.property(actions, (list) => {
      const world = new World();
      world.join("founder");
      world.join("n0");
      for (const { kind, one, other } of list) {
        const [first, second] = [one, other].map((nth) => world.staying[nth % world.staying.length]) as [
          NodeId,
          NodeId,
        ];
        // Names come back on machines with empty disks.
        if (kind === "join") world.join(`n${one}`, other < 2);
        if (kind === "data") world.putDataSet([...new Set([first, second])]);
        if (kind === "job") world.runJob(first, [second]);
        if (kind === "remove" && first !== "founder") world.remove(first);
        if (kind === "step") world.step();
        if (kind === "wipe") world.wipe(first);
        if (kind === "collect") world.collect();
        if (kind === "settle") world.settle();
        for (const id of world.needed.keys()) expect(world.holders(id), id).not.toEqual([]);
      }
      world.settle();
      const { state, now } = world.cluster;
      expect(world.staying).toEqual([...state.nodes.keys()]);
      for (const [id, copies] of world.needed) {
        const holders = world.holders(id);
        const permanent = [...state.nodes.values()].filter(({ facts }) => !facts?.spot).length;
        const isDataSet = state.mesh?.dataSets?.some((set) => set.id === id);
        expect(holders.length).toBeGreaterThanOrEqual(
          Math.min(copies, isDataSet ? state.nodes.size : permanent),
        );
        if (copies > 1 || id.includes("/"))
          expect(holders.map((node) => state.nodes.get(node)?.facts?.spot)).toContain(false);
      }
      world.cluster.must({ kind: "removeJobs", at: now, requestId: "all", jobs: world.jobs, by: "ann" });
      world.settle();
      const dataSets = new Set(state.mesh?.dataSets?.map(({ id }) => id));
      const records = new Set([...dataSets, ...state.nodes.keys().map(logsKey)]);
      expect(new Set(state.files.copies.keys()).difference(records)).toEqual(new Set());
      world.collect();
      const left = [...world.disks.values()].flatMap((disk) => [...disk].filter((id) => !id.includes("/")));
      expect(new Set(left)).toEqual(dataSets);
    }),
    { numRuns: 200 },
  );
});

function meshOfThree(): World {
  const world = new World();
  for (const name of ["a", "b", "c"]) world.join(name);
  return world;
}

it.each([
  [1e6, 100],
  [1e12, 300_000],
])("waits for a lost holder of %d bytes for %d ms, and then names the new one", (bytes, waitMs) => {
  const world = meshOfThree();
  const { cluster } = world;
  world.putDataSet([nodeId("a"), nodeId("b")], bytes);
  cluster.expire("b");
  const { since } = cluster.node("b").state;
  expect(dueCopies(cluster.state, catalogue(cluster.state, cluster.now).values())).toMatchObject([
    { notBefore: since + waitMs },
  ]);
  cluster.skip(waitMs);
  world.settle();
  expect(cluster.state.mesh?.dataSets?.map((set) => located(cluster.state, set).nodes)).toEqual([["a", "c"]]);
});

it("keeps the checkpoint of an ended job for the retention period, and its code beyond that", () => {
  const world = meshOfThree();
  world.runJob(nodeId("a"), [nodeId("a")]);
  const kindsAfter = (ms: number) =>
    [...catalogue(world.cluster.state, world.cluster.now + ms).values()].map(({ kind }) => kind);
  expect([kindsAfter(0), kindsAfter(RETENTION_MS)]).toEqual([
    ["code", "checkpoint", "results", "logs"],
    ["code", "results", "logs"],
  ]);
});

it("moves the last whole save off a node that leaves, although forced snapshots are newer", () => {
  const world = meshOfThree();
  const { cluster } = world;
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
  cluster.run(job, "a");
  const whole = world.upload([nodeId("b")]);
  for (const [generation, part] of [whole, world.upload([nodeId("a")])].entries()) {
    cluster.skip(1_000);
    const snapshot = { generation, kind: part === whole ? "quiet" : "forced" } as const;
    const step = { name: String(generation), at: cluster.now, attempt: 1, parts: [part], snapshot };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  }
  world.remove(nodeId("b"));
  world.settle();
  expect(world.holders(whole.id).toSorted()).toEqual(["a", "c"]);
});

it("looks at no artifact of an ended job while the nodes stay the same", () => {
  const world = meshOfThree();
  for (let count = 0; count < 100; count++) world.runJob(nodeId("a"), [nodeId("a"), nodeId("b")]);
  world.settle();
  expect([...recentArtifacts(world.cluster.state, [], world.cluster.now).keys()]).toEqual(["logs/a"]);
});

it("fails a job whose code went with its nodes, with the cause", () => {
  const world = meshOfThree();
  const { cluster } = world;
  const job = cluster.submit({ code: world.upload([nodeId("b")]) });
  const refuse = (): string => {
    cluster.skip(600_000);
    cluster.place(job, "a");
    cluster.must(cluster.report(job, "a", { kind: "refused", reason: "no code", outage: "code" }));
    return cluster.job(job).state.kind;
  };
  cluster.expire("b");
  expect(refuse()).toBe("queued");
  world.remove(nodeId("b"), true);
  world.settle();
  expect(refuse()).toBe("failed");
  expect(cluster.job(job).history.at(-1)?.outcome).toMatchObject({
    reason: expect.stringContaining("the code of job 1 is lost"),
  });
});
