import { describe, expect, it } from "vitest";
import { jobId, poolId, type JobId } from "../../model/ids.ts";
import { describeIdleWarning } from "../../model/job/idle-limit.ts";
import { NOTICE_MS, type JobSpec } from "../../model/job/job.ts";
import type { PoolLimits } from "../../model/pool/pool-rules.ts";
import { TestCluster, testComponents, testFacts } from "../../state/testing/cluster.fixture.ts";
import type { GpuMeter } from "./gpu-meter.ts";
import { findHangs } from "./hangs.ts";
import { ordersFor, startsWithReport } from "./orders.ts";
import { IdleWatch, PreparationWatch } from "./pool-limits.ts";

const [TRAIN, GEN, SCORE] = [jobId(1), jobId(2), jobId(3)];
const SERVING = poolId("serving");

/** Each component is prepared on the node of its name, and the server `gen` has started. */
class Mesh extends TestCluster {
  /** The nodes whose savers have ended. */
  readonly saved = new Set<string>();

  constructor(whole: Partial<JobSpec> = {}, servingLimits: PoolLimits = {}, limits: PoolLimits = {}) {
    super();
    for (const node of ["train", "score"]) this.register(node);
    this.register("gen", { pool: SERVING });
    for (const [pool, own] of [[SERVING, servingLimits] as const, [poolId("default"), limits] as const]) {
      const settings = { setupTask: null, healthChecks: [], rules: { defaults: {}, limits: own } };
      this.must({ kind: "setPool", at: this.now, requestId: pool, pool, ...settings });
    }
    const gen = { ready: "/health", pool: SERVING, environment: [{ name: "OF_GEN", value: "1" }] };
    this.submit(testComponents({ train: {}, gen, score: {} }, whole));
    this.must({ ...this.plan(TRAIN, "train"), sidecars: [this.plan(GEN, "gen"), this.plan(SCORE, "score")] });
    for (const job of [TRAIN, GEN, SCORE]) this.prepare(job);
    this.start(TRAIN);
  }

  startTrainer(): this {
    this.must({ kind: "noteReadiness", at: this.now, job: GEN, attempt: 1 });
    this.start(TRAIN);
    return this;
  }

  orderOf(name: string, now = this.now) {
    const { id, session } = this.node(name);
    const haveRanksEnded = (node: string): boolean => this.saved.has(node);
    const [order] = ordersFor(this.state, id, session, { term: 1, now, haveRanksEnded }).slice(-1);
    return { key: order?.key, until: order?.until, ...order?.message() };
  }

  /** Cancels the job, and returns when. */
  beginStop(): number {
    const at = this.now;
    this.cancel(TRAIN);
    return at;
  }
}

describe("the orders of a job with components", () => {
  it("let no report start a component", () => {
    expect(startsWithReport(new Mesh().state, TRAIN, { kind: "prepared" })).toBe(false);
  });

  it("renew the lease of a prepared component, and carry nothing of the other components", () => {
    const { key, prepare } = new Mesh().orderOf("train");
    expect(key).toBe("prepare 1.1");
    expect(JSON.stringify(prepare)).not.toContain("OF_GEN");
  });

  it("stop a server once all others have saved, with the rest of their grace period", () => {
    const mesh = new Mesh().startTrainer();
    const since = mesh.beginStop();
    expect(mesh.orderOf("train").stop?.graceMs).toBe(NOTICE_MS);
    mesh.saved.add("train");
    expect(mesh.orderOf("gen")).toMatchObject({ key: "start 2.1", until: since + NOTICE_MS });
    mesh.stop(SCORE);
    expect(mesh.orderOf("gen", since + 10_000).stop?.graceMs).toBe(NOTICE_MS - 10_000);
  });

  it("kill a server at the end of the grace period, even if the trainer's node says nothing", () => {
    const mesh = new Mesh().startTrainer();
    expect(mesh.orderOf("gen", mesh.beginStop() + NOTICE_MS).key).toBe("kill 2.1");
  });

  it("stop a server at once if the others have not started", () => {
    const mesh = new Mesh();
    mesh.beginStop();
    expect(mesh.orderOf("gen").key).toBe("stop 2.1");
  });

  it("end all by the job's deadline", () => {
    const deadline = new TestCluster().now + 3_600_000;
    const mesh = new Mesh({ deadline }).startTrainer();
    mesh.skip(deadline - 20_000 - mesh.now);
    mesh.beginStop();
    expect(mesh.orderOf("score", deadline - 20_000).stop?.graceMs).toBe(19_000);
    expect(mesh.orderOf("gen").until).toBe(deadline - 1_000);
  });

  it("end the trainer before a cloud ends the machine of its server", () => {
    const mesh = new Mesh().startTrainer();
    const notice = { id: "1", endsAt: mesh.now + 20_000 };
    const faults = [{ kind: "eviction", reason: "gone", since: mesh.now, stopsJobs: true, notice }];
    const facts = { ...testFacts("gen", { pool: SERVING }), faults };
    mesh.must({ kind: "registerNode", at: mesh.now, facts });
    mesh.beginStop();
    expect(mesh.orderOf("train", notice.endsAt - 15_000).stop?.graceMs).toBe(14_000);
  });
});

describe("the limits of a job with components", () => {
  /** Watches for 20 minutes, in which only the GPUs of `busy` work. */
  function watch(mesh: Mesh, busy = ""): void {
    const idle = new IdleWatch({
      gpuMeterOf: (node) =>
        ({ readingOf: () => ({ idleMs: node === busy ? 0 : 86_400_000 }) }) as unknown as GpuMeter,
      activityOf: () => null,
    });
    const watches = [new PreparationWatch(), idle];
    for (let minute = 0; minute < 20; minute++, mesh.skip(60_000))
      for (const one of watches)
        for (const command of one.check(mesh.state, mesh.now, minute * 60_000)) mesh.must(command);
  }

  it("do not count the wait for a server", () => {
    const limits = { idleSeconds: 600, timeSeconds: 600 };
    const mesh = new Mesh({ maxRunSeconds: 600 }, limits, limits);
    watch(mesh);
    expect(mesh.job(TRAIN).state.kind).toBe("starting");
  });

  it.each(["train", "gen"])("spare all while the GPUs of %s work", (busy) => {
    const mesh = new Mesh({}, { idleSeconds: 600 }, { idleSeconds: 600 }).startTrainer();
    watch(mesh, busy);
    expect(mesh.job(TRAIN).state.kind).toBe("running");
  });

  it("cancel an idle job by the limit of any of its pools, and name that pool", () => {
    const mesh = new Mesh({}, { idleSeconds: 600 }).startTrainer();
    watch(mesh);
    const { state, idle } = mesh.job(TRAIN);
    expect(state).toMatchObject({ outcome: { reason: expect.stringContaining("pool serving") } });
    expect(idle && describeIdleWarning(idle, "default")).toContain("pool serving");
  });

  it("take no component for hung that is done", () => {
    const mesh = new Mesh().startTrainer();
    mesh.exit(SCORE, "score");
    const activityOf = (_: string, job: JobId) => (job === GEN ? null : ({ stillSinceMs: 5 } as never));
    expect(findHangs(mesh.state, { activityOf }, mesh.now).map(({ job }) => job)).toEqual([TRAIN]);
  });
});
