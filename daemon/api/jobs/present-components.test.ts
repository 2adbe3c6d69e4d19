import { describe, expect, it } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { JobSpec, JobSummary } from "../../../model/job/job.ts";
import { usageBy } from "../../../scheduler/explain/usage.ts";
import { eventsOf } from "../../../state/events/events.fixture.ts";
import { TestCluster, testComponents } from "../../../state/testing/cluster.fixture.ts";
import { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { caller, contextOf } from "../api.fixture.ts";
import { explainCalls } from "./explain-calls.ts";
import { getJob, listJobs } from "./job-calls.ts";
import { findEndedJobs } from "./removal-calls.ts";
import { searchJobs } from "./search-jobs.ts";
import { selectJobs } from "./selection-calls.ts";

const [TRAIN, GEN] = [jobId(1), jobId(2)];
const gpus = (count: number): Partial<JobSpec> => ({ shape: { kind: "share", gpus: count, slots: 1 } });

/** A trainer with two GPUs on node a, and a server with four on node b. */
class Grpo extends TestCluster {
  readonly context = contextOf(
    Object.assign(new MemoryStore(), {
      view: () => this.state,
      wholeJob: (job: JobSummary) => Promise.resolve(job),
    }),
    { now: () => this.now },
  );
  readonly user = caller("alice");

  constructor(hasServer = true) {
    super();
    for (const node of ["a", "b"]) this.register(node);
    const components = { train: gpus(2), gen: { ...gpus(4), ...(hasServer && { ready: "/health" }) } };
    this.submit(testComponents(components, { name: "grpo", maxRunSeconds: 3_600 }));
  }

  startServer(): this {
    this.must({ ...this.plan(TRAIN, "a"), sidecars: [this.plan(GEN, "b")] });
    for (const job of [TRAIN, GEN]) this.prepare(job);
    this.start(TRAIN);
    return this;
  }

  startTrainer(): this {
    this.skip(600_000);
    this.must({ kind: "noteReadiness", at: this.now, job: GEN, attempt: 1 });
    this.start(TRAIN);
    return this;
  }

  finish(): this {
    this.skip(60_000);
    this.exit(TRAIN, "a");
    for (const job of [TRAIN, GEN]) this.stop(job);
    return this;
  }

  show(id: number) {
    return getJob(this.context, { jobId: id });
  }

  async select(word: string, purpose = "read") {
    const { jobs = [] } = await selectJobs(this.context, { words: [word], states: [], purpose }, this.user);
    return jobs.map(({ id, label }) => `${Number(id)} ${label}`).join();
  }
}

describe("a job with components", () => {
  it("is one row in lists and searches, with the sums of all components", async () => {
    const { context, user } = new Grpo();
    const page = { states: [], limit: 0, arrayId: 0, sweepId: 0, cursor: 0 };
    expect((await listJobs(context, page, user)).jobs).toMatchObject([{ id: 1, gpus: 6, nodeCount: 2 }]);
    const search = { ...page, text: "", user: "", kind: "", sort: "", offset: 0 };
    expect(await searchJobs(context, search, user)).toMatchObject({
      jobs: [{ id: 1, gpus: 6, size: "train: 2 GPUs, gen: 4 GPUs" }],
      jobsByState: { queued: 1 },
    });
  });

  it("says which server it waits for, and has started with that server", async () => {
    const mesh = new Grpo().startServer();
    const [job, server] = [await mesh.show(TRAIN), await mesh.show(GEN)];
    expect(job).toMatchObject({
      state: "starting",
      reason: `waits for gen to be ready: GET http://${server.server?.address}/health has not succeeded yet`,
      startedAtMs: server.startedAtMs,
      components: [
        { label: "1+train", id: 1, state: "starting", nodes: ["a"], gpus: 2, isServer: false },
        { label: "1+gen", id: 2, state: "running", nodes: ["b"], gpus: 4, isServer: true, readyAtMs: 0 },
      ],
    });
    expect(server.component).toMatchObject({ label: "1+gen", mainId: 1, address: server.server?.address });
  });

  it("shows the time limit that counts from its server's start", async () => {
    const mesh = new Grpo().startServer();
    const [limit] = /until \S+/.exec((await mesh.show(GEN)).reason ?? "") ?? ["a limit"];
    expect((await mesh.startTrainer().show(TRAIN)).reason).toContain(limit);
  });

  it("says which component has ended, and which one it waits for", async () => {
    const mesh = new Grpo(false);
    mesh.startServer().exit(TRAIN, "a");
    const reason = "train has ended; waits for gen, which has no ready; to end the job: gpumesh job cancel 1";
    const job = await mesh.show(TRAIN);
    expect(job).toMatchObject({ state: "running", components: [{ state: "ended" }, { state: "running" }] });
    expect(job.reason).toContain(reason);
    const { explainJob } = explainCalls(() => []);
    expect((await explainJob(mesh.context, { jobId: TRAIN }, mesh.user)).summary).toContain(reason);
  });

  it("names the nodes of all components while it stops", async () => {
    const mesh = new Grpo().startServer().startTrainer();
    mesh.cancel(TRAIN);
    mesh.stop(TRAIN);
    expect((await mesh.show(TRAIN)).reason).toContain("waits for its processes to exit on b");
  });

  it.each([
    ["1-9", "read", "1 1"],
    ["gr*", "change", "1 1"],
    ["grpo", "change", "1 1"],
    ["1+gen", "read", "2 1+gen"],
    ["grpo+gen", "logs", "2 1+gen"],
    ["1+train", "logs", "1 1+train"],
    ["1+gen", "wait", "1 1"],
  ])("%s selects, to %s, %s", async (word, purpose, selected) => {
    expect(await new Grpo().select(word, purpose)).toBe(selected);
  });

  it.each([
    ["1+gem", "read", "job 1 has no component gem; give one of 1+train, 1+gen"],
    ["9+gen", "read", "there is no job 9"],
    ["1-2+gen", "read", "give one job before the +"],
    ["1+gen", "change", "acts on the whole job: give 1"],
    ["grpo+train", "remove", "acts on the whole job: give grpo"],
  ])("%s is refused, to %s", async (word, purpose, message) => {
    await expect(new Grpo().select(word, purpose)).rejects.toThrow(message);
  });

  it("counts once in the usage, with the GPU time of all, before and after its removal", async () => {
    const mesh = new Grpo().startServer().startTrainer().finish();
    const usage = () => usageBy(mesh.state, ["user"], { since: 0, now: mesh.now });
    const before = usage();
    const seconds = [TRAIN, GEN].reduce((sum, id) => sum + (mesh.job(id).used?.gpuSeconds ?? NaN), 0);
    const goodput = mesh.job(TRAIN).used?.goodput;
    expect(before).toMatchObject([{ jobs: 1, succeeded: 1, gpuSeconds: seconds, goodput }]);
    const ended = await findEndedJobs(mesh.context, { jobIds: [], endedBeforeMs: 0, states: [] }, mesh.user);
    expect(ended.jobIds).toEqual([TRAIN]);
    mesh.must({ kind: "removeJobs", at: mesh.now, requestId: "remove", jobs: [TRAIN], by: "alice" });
    expect(usage()).toEqual(before);
  });

  it.each([false, true])(
    "has the events of one job, which frees the GPUs of all (restarts: %s)",
    (restarts) => {
      const { log } = new Grpo().startServer().startTrainer().finish();
      const events = eventsOf(log, restarts).filter(({ job }) => job !== undefined);
      expect(events).toMatchObject([
        { kind: "job.submitted", job: 1 },
        { kind: "job.starting", job: 1, text: "job 1 (grpo) starts on a, b" },
        { kind: "job.running", job: 1 },
        {
          kind: "job.succeeded",
          job: 1,
          nodes: ["a", "b"],
          released: {
            gpus: [
              [0, 1],
              [0, 1, 2, 3],
            ],
          },
        },
      ]);
    },
  );
});
