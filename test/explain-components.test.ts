import { describe, expect, it } from "vitest";
import { DEFAULT_POOL, jobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { cycle } from "../scheduler/cycle.ts";
import type { Decide } from "../scheduler/explain/decision.ts";
import { TestCluster, testComponents } from "../state/testing/cluster.fixture.ts";
import { MemoryStore } from "../daemon/state-store/testing/memory-store.ts";
import { caller, contextOf, jobRequest } from "../daemon/api/api.fixture.ts";
import { explainCalls } from "../daemon/api/jobs/explain-calls.ts";

const gpus = (count: number): Partial<JobSpec> => ({ shape: { kind: "share", gpus: count, slots: 1 } });
const grpo = (gen: number, train: number): JobSpec =>
  testComponents({ gen: { ...gpus(gen), ready: "port" }, train: gpus(train) });
const decide: Decide = (view, now) => cycle(view, now, { token: () => "t".repeat(32) });
const { explainJob, planJob } = explainCalls(decide);

/** One node with 8 GPUs. */
class OneNode extends TestCluster {
  readonly context = contextOf(Object.assign(new MemoryStore(), { view: () => this.state }), {
    now: () => this.now,
  });

  constructor(busyGpus = 0) {
    super();
    this.register("a");
    if (busyGpus > 0) this.run(this.submit(gpus(busyGpus)), "a");
  }

  why(id: number) {
    return explainJob(this.context, { jobId: id }, caller("alice"));
  }
}

describe("why a job with components waits", () => {
  it("names the component that lacks GPUs, also if asked about another", async () => {
    const mesh = new OneNode(4);
    const id = mesh.submit(grpo(6, 2));
    const why = await mesh.why(id);
    expect(why.summary).toMatch(/^component gen needs 1 node with 6 free GPUs/);
    expect(why.wait).toMatchObject({ component: "gen", nodes: [{ node: "a", fits: false }] });
    expect(await mesh.why(id + 1)).toEqual(why);
  });

  it("says that components which fit alone do not fit together, and advises no size", async () => {
    const mesh = new OneNode(4);
    const { summary, changes = [], starts } = await mesh.why(mesh.submit(grpo(3, 3)));
    expect(summary).toMatch(
      /^its components do not fit together now: train needs .* 3 free GPUs.*; gen needs/,
    );
    expect(changes.map(({ kind }) => kind)).toEqual(["priority", "cancel"]);
    expect(starts).toBeUndefined();
  });

  it("counts the sum against a quota", async () => {
    const mesh = new OneNode(2);
    const quota = { workspace: "default", pool: DEFAULT_POOL, gpus: 7, jobs: null };
    mesh.must({ kind: "setQuota", at: mesh.now, requestId: "quota", quota });
    expect((await mesh.why(mesh.submit(grpo(3, 3)))).summary).toMatch(
      /^needs 6 GPUs for its components, .* 2 of 7/,
    );
  });

  it("advises another job to cancel the whole for the GPUs of its server", async () => {
    const mesh = new OneNode();
    mesh.submit(grpo(6, 2));
    for (const command of decide(mesh.state, mesh.now)) mesh.must(command);
    const { changes, summary } = await mesh.why(mesh.submit(gpus(4)));
    expect(summary).toMatch(/held by job 1\+train .*, job 1\+gen /);
    expect(changes).toContainEqual(expect.objectContaining({ kind: "cancel", to: "1" }));
    expect(changes).toContainEqual(expect.objectContaining({ kind: "priority", preempts: [jobId(1)] }));
  });

  it("plans the nodes of all components", async () => {
    const mesh = new OneNode();
    mesh.register("b");
    const file = "{gpus: 8, components: {gen: {command: serve, ready: port}, train: {command: train}}}";
    const { outcome, nodes } = await planJob(mesh.context, jobRequest("plan", file), caller("alice"));
    expect([outcome, nodes?.toSorted()]).toEqual(["starts", ["a", "b"]]);
  });
});
