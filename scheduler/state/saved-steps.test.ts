import { expect, it } from "vitest";
import type { JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { stakeOf } from "./stake.ts";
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
  for (const name of ["dev1", "dev2", "dev3"]) cluster.register(name, { format: 2 });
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
  const copiedAt = stakeOf(cluster.job(job))?.since;
  cluster.skip(90_000);
  cluster.must(cluster.report(job, "dev1", { kind: "saved", at: cluster.now }));
  expect(copiedAt).toBeGreaterThan(0);
  expect(stakeOf(cluster.job(job))?.since).toBe(copiedAt);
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
