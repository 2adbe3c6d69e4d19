import { describe, expect, test } from "vitest";
import type { PlaceGang } from "../model/command.ts";
import { jobId, poolId } from "../model/ids.ts";
import { endedDetails } from "../model/job/job-change.ts";
import type { JobSpec } from "../model/job/job.ts";
import { serverPort } from "../model/job/server.ts";
import { PURGE_AFTER_MS } from "./apply/purge.ts";
import { TestCluster, testComponents } from "./testing/cluster.fixture.ts";

const [TRAIN, GEN, REWARD] = [jobId(1), jobId(2), jobId(3)];
const ALL = [TRAIN, GEN, REWARD];

/** Each component has one GPU, on the node of its name. */
class Grpo extends TestCluster {
  constructor(whole: Partial<JobSpec> = {}, reward: Partial<JobSpec> = { ready: "port" }) {
    super();
    for (const node of ["train", "gen", "reward", "spare"]) this.register(node);
    this.submit(testComponents({ gen: { ready: "/health" }, train: {}, reward }, whole));
  }

  planAll(gen = "gen"): PlaceGang {
    return { ...this.plan(TRAIN, "train"), sidecars: [this.plan(GEN, gen), this.plan(REWARD, "reward")] };
  }

  ready(job: number): void {
    this.must({ kind: "noteReadiness", at: this.now, job: jobId(job), attempt: this.job(job).attempts });
  }

  startServers(): this {
    this.must(this.planAll());
    for (const job of ALL) this.prepare(job);
    this.start(TRAIN);
    return this;
  }

  runAll(): this {
    this.startServers();
    for (const job of [GEN, REWARD]) if (this.job(job).spec.ready) this.ready(job);
    this.start(TRAIN);
    return this;
  }

  stopAll(): void {
    for (const job of ALL)
      if (this.attempt(job).parts.some(({ progress }) => progress.kind !== "lost")) this.stop(job);
  }

  get kinds(): string[] {
    return ALL.map((job) => this.job(job).state.kind);
  }

  change(job: number, change: unknown) {
    const command = { kind: "changeJob", at: this.now, requestId: `r${this.now}`, job, change, by: "alice" };
    return this.apply(command as never);
  }
}

describe("the start of a job with components", () => {
  test("the first component that is no server has the job's number, and alone stands in the queue", () => {
    const mesh = new Grpo();
    expect(ALL.map((job) => mesh.job(job).spec.component?.name)).toEqual(["train", "gen", "reward"]);
    expect([...mesh.state.queuedJobs()].map(({ id }) => id)).toEqual([TRAIN]);
    expect(mesh.submit()).toBe(4);
  });

  test("all are placed or none", () => {
    const mesh = new Grpo();
    const plan = mesh.planAll();
    expect(mesh.apply(mesh.plan(TRAIN, "train")).kind).toBe("refused");
    expect(mesh.apply(mesh.plan(GEN, "gen")).kind).toBe("refused");
    mesh.drain(["reward"]);
    expect(mesh.apply(plan)).toMatchObject({ reason: "node reward is drained" });
  });

  test("two components cannot have one GPU", () => {
    const mesh = new Grpo();
    expect(mesh.apply(mesh.planAll("train"))).toMatchObject({
      reason: expect.stringContaining("held by job 1"),
    });
  });

  test("a quota counts the sum of their GPUs, and one job", () => {
    const mesh = new Grpo();
    const setQuota = (gpus: number) => {
      const quota = { workspace: "default", pool: mesh.job(TRAIN).spec.pool, gpus, jobs: 1 };
      mesh.must({ kind: "setQuota", at: mesh.now, requestId: `quota ${gpus}`, quota });
    };
    setQuota(2);
    expect(mesh.apply(mesh.planAll())).toMatchObject({ reason: expect.stringContaining("no 3 GPUs") });
    setQuota(3);
    mesh.must(mesh.planAll());
    expect(mesh.state.usageOf("default default")).toMatchObject({ jobs: 1, gpuThousandths: 3_000 });
  });

  test("each has a port of its own, and the addresses of all", () => {
    const mesh = new Grpo().startServers();
    const addresses = ALL.map((job) => {
      const name = mesh.job(job).spec.component?.name;
      return { name, address: `${name}:${serverPort(mesh.attempt(job))}` };
    });
    expect(new Set(ALL.map((job) => serverPort(mesh.attempt(job)))).size).toBe(3);
    for (const job of ALL) expect(mesh.attempt(job).addresses).toEqual(addresses);
  });

  test("servers start once all are prepared, and the others once all servers are ready", () => {
    const mesh = new Grpo();
    mesh.must(mesh.planAll());
    mesh.prepare(TRAIN);
    mesh.prepare(GEN);
    expect(() => mesh.start(GEN)).toThrow("waits for its other components");
    mesh.prepare(REWARD);
    mesh.start(TRAIN);
    expect(mesh.kinds).toEqual(["starting", "running", "running"]);
    mesh.ready(GEN);
    expect(() => mesh.start(TRAIN)).toThrow("waits for its other components");
    mesh.ready(REWARD);
    mesh.start(TRAIN);
    expect(mesh.kinds).toEqual(["running", "running", "running"]);
  });
});

describe("the end of a job with components", () => {
  test("it succeeds when all that are no servers have, and once nothing of any is left", () => {
    const mesh = new Grpo({}, {}).runAll();
    const next = mesh.submit({ after: [{ rule: "afterok", job: TRAIN }] });
    mesh.exit(TRAIN, "train");
    expect(mesh.kinds).toEqual(["running", "running", "running"]);
    mesh.exit(REWARD, "reward");
    mesh.stop(TRAIN);
    mesh.stop(REWARD);
    expect(mesh.kinds).toEqual(["terminating", "terminating", "terminating"]);
    expect(mesh.job(next).state).toHaveProperty("waitsFor");
    mesh.stop(GEN);
    expect(mesh.kinds).toEqual(["succeeded", "succeeded", "succeeded"]);
    expect(mesh.job(next).state).not.toHaveProperty("waitsFor");
  });

  test.each([
    ["crashes", (mesh: Grpo) => mesh.exit(GEN, "gen", 1)],
    ["loses its node", (mesh: Grpo) => mesh.lose("gen")],
  ])("a server that %s after the trainer's success changes nothing", (_, fault) => {
    const mesh = new Grpo().runAll();
    mesh.exit(TRAIN, "train");
    fault(mesh);
    mesh.stopAll();
    expect(mesh.kinds).toEqual(["succeeded", "succeeded", "succeeded"]);
  });

  test.each([
    [3, 3],
    [0, 125],
  ])("a server that exits early with %d restarts all, which counts once", (code, exitCode) => {
    const mesh = new Grpo({ maxRetries: 1 });
    mesh.runAll().exit(GEN, "gen", code);
    mesh.exit(TRAIN, "train", 1);
    mesh.stopAll();
    expect(mesh.kinds).toEqual(["queued", "queued", "queued"]);
    expect(mesh.job(TRAIN).failures).toBe(1);
    mesh.runAll().exit(GEN, "gen", code);
    mesh.stopAll();
    const reason = expect.stringMatching(/^component gen: task-0 on node gen exited with code/);
    expect(mesh.job(TRAIN).state).toMatchObject({ kind: "failed", exitCode, reason });
  });

  test("a server that never gets ready fails the job before its trainer has started", () => {
    const mesh = new Grpo().startServers();
    mesh.must({ kind: "noteReadiness", at: mesh.now, job: GEN, attempt: 1, failure: "503" });
    mesh.stopAll();
    expect(mesh.job(TRAIN).state).toMatchObject({
      reason: expect.stringMatching(/^component gen: it was not ready/),
    });
  });

  test.each(["before", "after"])(
    "a trainer that crashes %s the expiry of its server's node uses no retry",
    (when) => {
      const mesh = new Grpo().runAll();
      mesh.skip(600_000);
      if (when === "after") mesh.expire("gen");
      mesh.exit(TRAIN, "train", 1);
      mesh.stop(TRAIN);
      if (when === "before") mesh.expire("gen");
      mesh.stop(REWARD);
      expect(mesh.job(TRAIN)).toMatchObject({
        failures: 0,
        state: { because: expect.stringContaining("node gen was lost") },
      });
    },
  );

  test("the loss of a node with two components restarts the job once", () => {
    const mesh = new Grpo();
    const plan = mesh.planAll("reward");
    const [gen, reward] = plan.sidecars!;
    const parts = [{ ...gen!.parts[0]!, gpus: ["GPU-reward-1"] }];
    mesh.must({ ...plan, sidecars: [{ ...gen!, parts }, reward!] });
    mesh.lose("reward");
    mesh.stop(TRAIN);
    expect(mesh.job(TRAIN)).toMatchObject({ attempts: 1, interruptions: 1, state: { kind: "queued" } });
  });

  test("a job that saves in each attempt outlasts any number of losses of its server's node", () => {
    const mesh = new Grpo({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true } });
    for (let attempt = 1; attempt <= 3; attempt++) {
      mesh.runAll();
      const step = {
        name: `step ${attempt}`,
        at: mesh.now,
        attempt,
        parts: [{ id: String(attempt).repeat(64), bytes: 1, nodes: ["train"] }],
      };
      mesh.must({ kind: "noteCheckpoint", at: mesh.now, job: TRAIN, step });
      mesh.lose("gen");
      mesh.stopAll();
      mesh.register("gen");
    }
    expect(mesh.job(TRAIN).interruptions).toBe(1);
  });

  test("a backup is restored in which the one node of all components is awaited", () => {
    const mesh = new Grpo();
    const plans = ALL.map((job, nth) => {
      const plan = mesh.plan(job, "gen");
      return { ...plan, parts: [{ ...plan.parts[0]!, gpus: [`GPU-gen-${nth}`] }] };
    });
    mesh.planAll = () => ({ ...plans[0]!, sidecars: plans.slice(1) });
    mesh.runAll().skip(600_000);
    mesh.expire("gen");
    const survivor = mesh.node("train").id;
    mesh.must({ kind: "recoverMesh", at: mesh.now, survivor, leftBehind: [], restoreEpoch: 5_000 });
    expect(mesh.kinds).toEqual(["queued", "queued", "queued"]);
  });

  test("the time limit counts from the servers' start", () => {
    const mesh = new Grpo({ maxRunSeconds: 60 }).startServers();
    mesh.skip(60_000);
    mesh.must({ kind: "endOverdue", at: mesh.now, job: GEN, attempt: 1, withNotice: true });
    mesh.stopAll();
    expect(mesh.job(TRAIN).state).toMatchObject({ reason: "time limit (60 s) exceeded" });
  });
});

describe("a user's commands", () => {
  test("a cancel ends all, in the queue too", () => {
    const [queued, running] = [new Grpo(), new Grpo().runAll()];
    for (const mesh of [queued, running]) mesh.cancel(TRAIN);
    running.stopAll();
    for (const mesh of [queued, running]) expect(mesh.kinds).toEqual(["cancelled", "cancelled", "cancelled"]);
  });

  test("no command takes a sidecar alone", () => {
    const mesh = new Grpo().runAll();
    expect(() => mesh.submit({ after: [{ rule: "afterok", job: GEN }] })).toThrow("1+gen is a component");
    expect(() => mesh.cancel(GEN)).toThrow("1+gen is a component");
    expect(mesh.change(GEN, { kind: "requeue" })).toMatchObject({
      reason: expect.stringContaining("number, 1"),
    });
  });

  test("an update reaches all", () => {
    const mesh = new Grpo().runAll();
    mesh.change(TRAIN, { kind: "update", update: { priority: "high", maxRunSeconds: 900 } });
    expect(mesh.job(GEN).spec).toMatchObject({ priority: "high", maxRunSeconds: 900, ready: "/health" });
    expect(mesh.state.allocationsOf(mesh.node("gen").id)).toMatchObject([{ points: 1_000 }]);
  });

  test("no update puts components of several pools into one", () => {
    const mesh = new Grpo({}, { ready: "port", pool: poolId("cpus") });
    expect(mesh.change(TRAIN, { kind: "update", update: { pool: "other" } })).toMatchObject({
      reason: expect.stringContaining("components.NAME.pool"),
    });
  });

  test("a contributor's longer time limit may not delay a reservation on a sidecar's node", () => {
    const mesh = new Grpo({ maxRunSeconds: 600 }).runAll();
    const parts = [{ node: mesh.node("gen").id, gpus: 8, slots: 1 }];
    const job = mesh.submit({}, "of bob", "bob");
    mesh.must({ kind: "makeRoom", at: mesh.now, job, victims: [], room: parts, freeAt: mesh.now + 900_000 });
    const change = { kind: "update", update: { maxRunSeconds: 86_400 } } as const;
    const command = {
      kind: "changeJob",
      at: mesh.now,
      requestId: "longer",
      job: TRAIN,
      change,
      by: "alice",
      byOperator: false,
    } as const;
    expect(mesh.apply(command)).toMatchObject({ code: "not-permitted" });
  });

  test("an ended job is requeued with all its components", () => {
    const mesh = new Grpo().runAll();
    mesh.exit(GEN, "gen", 1);
    mesh.stopAll();
    const [ended, ...sidecars] = ALL.map((job) => endedDetails(mesh.job(job)));
    expect(mesh.change(TRAIN, { kind: "requeue", ended, sidecars }).kind).toBe("applied");
    expect(mesh.runAll().job(GEN).attempts).toBe(2);
  });

  test("all are removed and purged together", () => {
    const mesh = new Grpo();
    mesh.cancel(TRAIN);
    const newest = mesh.submit();
    mesh.must({ kind: "removeJobs", at: mesh.now, requestId: "remove", jobs: [TRAIN], by: "alice" });
    expect(mesh.job(GEN).removed).toBeDefined();
    mesh.must({ kind: "purgeJobs", at: mesh.now + PURGE_AFTER_MS, jobs: [TRAIN] });
    expect([...mesh.state.jobs.keys()]).toEqual([newest]);
  });
});
