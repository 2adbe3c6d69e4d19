import { expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { usageBy } from "./usage.ts";

const HOUR_MS = 3_600_000;
const gpus = (count: number) => ({ shape: { kind: "share", gpus: count, slots: 1 } }) as const;

/** Runs a job on two GPUs for this many hours. */
function run(cluster: TestCluster, user: string, hours: number): JobId {
  const job = cluster.submit(gpus(2), `request-${cluster.log.length}`, user);
  cluster.run(job, "one");
  cluster.skip(hours * HOUR_MS);
  cluster.exit(job, "one");
  cluster.stop(job);
  return job;
}

it("adds up what jobs have used, whether their records are still there or not", () => {
  const cluster = new TestCluster();
  cluster.register("one");
  // The clock starts on Tuesday, 2023-11-14.
  const first = run(cluster, "alice", 1);
  run(cluster, "alice", 2);
  cluster.skip(7 * 24 * HOUR_MS);
  run(cluster, "bob", 3);
  cluster.run(cluster.submit(gpus(4), "request-open", "alice"), "one");
  cluster.submit(gpus(8), "request-queued", "carol");
  const now = cluster.now + HOUR_MS;
  const summed = (words: Parameters<typeof usageBy>[1], since = 0): readonly string[] =>
    usageBy(cluster.state, words, { since, now }).map(
      ({ by, jobs, succeeded, gpuSeconds }) =>
        `${by.join(" ")}: ${jobs} ${succeeded} ${Math.round(gpuSeconds / 3_600)}`,
    );
  const weekly = ["alice 2023-11-13: 2 2 6", "alice 2023-11-20: 1 0 4", "bob 2023-11-20: 1 1 6"];
  expect(summed(["user", "week"])).toEqual(weekly);
  cluster.must({ kind: "removeJobs", at: cluster.now, requestId: "removal-1", jobs: [first], by: "alice" });
  expect(summed(["user", "week"])).toEqual(weekly);
  expect(summed(["month", "pool"])).toEqual(["2023-11 default: 4 3 16"]);
  expect(summed([], now - 24 * HOUR_MS)).toEqual([": 2 1 10"]);
});

it("counts each part's samples once, also after removal", () => {
  const expected = { sampledMs: 8_000, idleMs: 2_000 };
  const cluster = new TestCluster();
  for (const name of ["one", "two"]) cluster.register(name);
  const job = cluster.submit({ ...gpus(2), nodeCount: 2 });
  cluster.run(job, "one", "two");
  cluster.cancel(job);
  const samples = { gpuTime: { sampledMs: 4_000, idleMs: 1_000 } };
  for (const name of ["one", "one", "two"])
    cluster.must({ ...cluster.report(job, name, { kind: "stopped", exits: [] }), ...samples });
  const summed = () =>
    usageBy(cluster.state, [], { since: 0, now: cluster.now }).map(({ gpuTime }) => gpuTime);
  expect(summed()).toEqual([expected]);
  cluster.must({ kind: "removeJobs", at: cluster.now, requestId: "removal-1", jobs: [job], by: "alice" });
  expect(summed()).toEqual([expected]);
});
