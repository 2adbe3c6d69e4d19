import { expect, it } from "vitest";
import { saveCheckpoint } from "../testing/checkpoint.fixture.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

/** The minutes that count as lost after ten of work, a save, twenty more, and a drain. */
function minutesLost(savesAtSignal: boolean): number {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true } });
  cluster.run(job, "dev1");
  cluster.skip(600_000);
  saveCheckpoint(cluster, job);
  cluster.skip(1_200_000);
  cluster.drain(["dev1"], { forMs: 0 });
  cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
  if (savesAtSignal) saveCheckpoint(cluster, job);
  cluster.stop(job);
  const { lostRunMs = 0, savedRunMs = 0 } = cluster.job(job);
  expect(Math.round((lostRunMs + savedRunMs) / 60_000)).toBe(30);
  return Math.round(lostRunMs / 60_000);
}

it("counts a save at SIGTERM as saved work", () => {
  expect([minutesLost(true), minutesLost(false)]).toEqual([0, 20]);
});

it("does not count the copy of that save as lost work", () => {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true } });
  cluster.run(job, "dev1");
  cluster.skip(600_000);
  cluster.drain(["dev1"], { forMs: 0 });
  cluster.must({ kind: "moveGang", at: cluster.now, job, attempt: 1 });
  saveCheckpoint(cluster, job);
  cluster.skip(120_000);
  cluster.must(cluster.report(job, "dev1", { kind: "stopped", exits: [], copyMs: 120_000 }));
  expect(cluster.job(job).lostRunMs).toBeLessThan(1_000);
  expect(cluster.job(job).history).toMatchObject([{ idle: { copyMs: 120_000 } }]);
});
