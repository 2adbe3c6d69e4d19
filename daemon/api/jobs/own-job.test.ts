import { expect, it } from "vitest";
import { TestCluster, testExit } from "../../../state/testing/cluster.fixture.ts";
import { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { contextOf } from "../api.fixture.ts";
import { serveOwnJob } from "./own-job.ts";

/** A job of alice that runs on n1. */
async function running({ isMoved = false } = {}) {
  const cluster = new TestCluster();
  cluster.register("n1");
  const job = cluster.submit();
  cluster.run(job, "n1");
  if (isMoved) {
    cluster.drain(["n1"], { forMs: 0 });
    cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
  }
  const store = new MemoryStore();
  store.view = () => cluster.state;
  store.propose = async (command) => cluster.apply(command);
  const own = { jobId: job, attempt: 1, token: cluster.attempt(job).launch.token };
  return {
    call: (action: string, changes = {}, caller = "n1") =>
      serveOwnJob(contextOf(store, { now: () => cluster.now }), { ...own, action, ...changes }, caller),
    exit: (code: number) =>
      cluster.must(cluster.report(job, "n1", { kind: "stopped", exits: [testExit(code)] })),
    job: () => cluster.job(job),
  };
}

it.each([
  ["requeue", { kind: "queued", because: "requeued by alice" }, undefined],
  ["requeueHold", { kind: "queued" }, "alice"],
  ["cancel", { kind: "cancelled", reason: "cancelled by alice" }, undefined],
])(
  "%s acts as the submitter, may be repeated, and outweighs a later exit code",
  async (action, state, holder) => {
    const { call, exit, job } = await running();
    for (let calls = 0; calls < 2; calls++) expect((await call(action)).state).toBe("terminating");
    exit(255);
    expect(job()).toMatchObject({ state, failures: 0 });
    expect(job().held?.by).toBe(holder);
    await expect(call(action)).rejects.toThrow("has ended");
  },
);

it.each(["requeue", "requeueHold"])(
  "%s keeps the cause of an attempt that must leave its node",
  async (action) => {
    const { call, job } = await running({ isMoved: true });
    const before = job().state;
    await call(action);
    expect(job().state).toEqual(before);
    expect(job().held !== undefined).toBe(action === "requeueHold");
  },
);

it("a requeue does not undo a cancel", async () => {
  const { call } = await running();
  await call("cancel");
  await expect(call("requeue")).rejects.toThrow("is being cancelled");
});

it.each([
  [{ attempt: 2 }, "n1", "has ended"],
  [{}, "n2", "has ended"],
  [{ token: "another" }, "n1", "wrong token"],
  [{ action: "release" }, "n1", "action must be"],
])("refuses %j from %s: %s", async (changes, caller, why) => {
  const { call } = await running();
  await expect(call("cancel", changes, caller)).rejects.toThrow(why);
  expect((await call("get")).state).toBe("running");
});
