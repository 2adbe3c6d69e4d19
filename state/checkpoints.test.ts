import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import { activeAttempt, type JobSpec } from "../model/job/job.ts";
import { preemptionCostOf } from "./planning/preemption-cost.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const spec: Partial<JobSpec> = { checkpoint: { path: "steps", savedBy: "firstNode" } };

/** Runs an attempt on dev1, which saves these steps. dev2 keeps the first, and dev3 the others. */
function attempt(cluster: TestCluster, job: JobId, ...names: readonly string[]): void {
  cluster.run(job, "dev1");
  for (const name of names) {
    cluster.skip(90_000);
    const parts = [{ id: "a".repeat(64), bytes: 1, nodes: [name === names[0] ? "dev2" : "dev3"] }];
    const step = { name, at: cluster.now - 1_000, attempt: cluster.job(job).attempts, parts };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  }
}

function start(): { readonly cluster: TestCluster; readonly job: JobId } {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2", "dev3"]) cluster.register(name);
  return { cluster, job: cluster.submit(spec) };
}

it("the next attempt begins with the newest step", () => {
  const { cluster, job } = start();
  attempt(cluster, job, "1", "2", "3");
  expect(cluster.job(job).steps?.map(({ name }) => name)).toEqual(["2", "3"]);
  cluster.stop(job);
  cluster.place(job, "dev2");
  expect(cluster.job(job).state).toMatchObject({ attempt: { from: { name: "3" } } });
});

it("a job whose steps are copied loses the work since the newest copy, whatever it has saved since", () => {
  const { cluster, job } = start();
  attempt(cluster, job, "1");
  const copiedAt = preemptionCostOf(cluster.job(job))?.since;
  cluster.skip(90_000);
  cluster.must(cluster.report(job, "dev1", { kind: "saved", at: cluster.now }));
  expect(copiedAt).toBeGreaterThan(0);
  expect(preemptionCostOf(cluster.job(job))?.since).toBe(copiedAt);
});

it("a job whose steps are copied learns how long a save took from a report that comes after the copy", () => {
  const { cluster, job } = start();
  attempt(cluster, job, "1");
  const { state } = cluster.job(job);
  cluster.must(cluster.report(job, "dev1", { kind: "saved", at: cluster.now - 5_000, tookMs: 40_000 }));
  expect(cluster.job(job)).toMatchObject({ state, saveMs: 40_000 });
});

it("interruptions are no longer counted as in a row once a step was saved between them", () => {
  const { cluster, job } = start();
  for (let nth = 0; nth < 30; nth++) {
    attempt(cluster, job, `${nth}`);
    cluster.stop(job);
    expect(cluster.job(job).state).toMatchObject({ kind: "queued", notBefore: null });
  }
});

/** Runs a job with snapshots. Each attempt saves some, and then is interrupted or fails. */
function withSnapshots() {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2", "dev3"]) cluster.register(name);
  const job = cluster.submit(spec);
  const run = (saves: Record<string, "quiet" | "marked" | "minor">, code = 0): string | undefined => {
    cluster.skip(400_000);
    cluster.run(job, "dev1");
    const { number: attempt, from } = activeAttempt(cluster.job(job))!;
    for (const [name, kind] of Object.entries(saves)) {
      cluster.skip(1_000);
      const parts = [{ id: "a".repeat(64), bytes: 1, nodes: ["dev2"] }];
      const step = { name, at: cluster.now, attempt, parts, snapshot: { generation: 2, kind } };
      cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
    }
    const exits = code === 0 ? [] : [{ command: "task-0", code, endedBy: "itself", reason: null } as const];
    cluster.must(cluster.report(job, "dev1", { kind: "stopped", exits }));
    return from?.name;
  };
  return { run, record: () => cluster.job(job) };
}

it("keeps the checkpoint that was passed over, and the last one from which the job resumed well", () => {
  const { run, record } = withSnapshots();
  run({ a: "quiet", b: "quiet" });
  expect([run({}, 1), run({ config: "minor" }, 1)]).toEqual(["b", "b"]);
  expect(record()).toMatchObject({ failures: 0, state: { because: expect.stringContaining("half a save") } });
  expect(run({ c: "quiet", d: "quiet", e: "quiet" })).toBe("a");
  expect(record().steps?.map(({ name }) => name)).toEqual(["a", "b", "d", "e"]);
});

it("one failed start drops no guess, and uses no retry", () => {
  const { run, record } = withSnapshots();
  run({ a: "quiet", b: "quiet" });
  expect([run({ rows: "minor" }, 1), run({ c: "quiet" }), run({}, 1), run({})]).toEqual([
    "b",
    "rows",
    "c",
    "c",
  ]);
  expect(record().failures).toBe(0);
});

it("rolls no work back for a bug in the program", () => {
  const { run, record } = withSnapshots();
  run({ a: "quiet", b: "quiet" });
  expect([run({}, 1), run({}, 1), run({}, 1)]).toEqual(["b", "b", "a"]);
  expect(record()).toMatchObject({
    state: { kind: "failed" },
    steps: [{ name: "a" }, { verdict: "cleared" }],
  });
});

it.each([
  ["has a mark", "marked", {}],
  ["has led to a newer one", "quiet", { c: "quiet" }],
] as const)("does not suspect a checkpoint that %s", (_, kind, saves) => {
  const { run, record } = withSnapshots();
  run({ a: kind, b: kind });
  run(saves, 1);
  expect(record().state.kind).toBe("failed");
});

it("does not count a crash after a resume as an eviction", () => {
  const { run, record } = withSnapshots();
  run({ a: "quiet", b: "quiet" });
  run({}, 1);
  expect(record()).toMatchObject({ state: { kind: "queued" }, used: { evictions: 1 } });
});

it.each([
  { holds: "a marked save", kind: "marked", savedBytes: 100, startsOver: [false, false] },
  { holds: "a promised save", declaredBy: "exit", savedBytes: 100, startsOver: [false, false] },
  { holds: "one large save", savedBytes: 50e9, startsOver: [false, false] },
  { holds: "a small save that was read", savedBytes: 100, isRead: true, startsOver: [false, false] },
  { holds: "a large save of unknown size", startsOver: [false, false] },
  { holds: "only settings beside its logs", savedBytes: 100, startsOver: [false, true] },
  { holds: "only logs", savedBytes: 0, isRead: true, startsOver: [true, false] },
] as const)(
  "after each of two failed resumes from a directory with $holds, the job starts over: $startsOver",
  ({ kind = "quiet", declaredBy, savedBytes, isRead, startsOver }) => {
    const cluster = new TestCluster();
    cluster.register("dev1");
    const job = cluster.submit({ ...spec, resumeArgs: "--resume", maxRetries: 2 });
    const note = (what: object) => cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, ...what });
    cluster.run(job, "dev1");
    cluster.skip(20 * 3_600_000);
    const parts = [{ id: "a".repeat(64), bytes: 50e9, nodes: ["dev1"] }];
    const step = {
      name: "a",
      at: cluster.now,
      attempt: 1,
      parts,
      savedBytes,
      snapshot: { generation: 2, kind },
    };
    note({ step: { ...step, ...(declaredBy && { declaredBy, declaredAt: step.at, onNotice: true }) } });
    cluster.stop(job);
    cluster.run(job, "dev1");
    const seen = [2, 3].map((number) => {
      cluster.skip(240_000);
      if (!isRead) note({ change: { kind: "unread", attempt: number } });
      const exits = [{ command: "task-0", code: 1, endedBy: "itself", reason: null } as const];
      cluster.must(cluster.report(job, "dev1", { kind: "stopped", exits }));
      cluster.skip(400_000);
      cluster.run(job, "dev1");
      return activeAttempt(cluster.job(job))?.startsOver ?? false;
    });
    expect(seen).toEqual(startsOver);
  },
);
