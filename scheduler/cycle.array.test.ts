import { describe, expect, it } from "vitest";
import { cycle } from "./cycle.ts";
import { formatIndexes } from "../model/index-set.ts";
import { jobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { memberId } from "../model/job/job-array.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";
import { recordsOf, restoreState } from "../state/records.ts";

function clusterOf(...names: string[]): TestCluster {
  const cluster = new TestCluster();
  for (const name of names) cluster.register(name);
  return cluster;
}

/** The jobs that the cycle places now. */
function place(cluster: TestCluster): readonly number[] {
  const commands = cycle(cluster.state, cluster.now, { token: () => "secret" });
  for (const command of commands) cluster.must(command);
  return commands.flatMap((command) => (command.kind === "placeGang" ? [command.job] : []));
}

describe("an array", () => {
  it("is one record until its members differ, and their numbers follow its own", () => {
    const cluster = clusterOf("dev1");
    const array = cluster.submitArray(1_000);
    expect(cluster.submit()).toBe(array + 1_001);
    expect(cluster.state.jobs.size).toBe(1);
    expect(place(cluster)).toEqual(Array.from({ length: 8 }, (_, index) => array + 1 + index));
    expect(cluster.state.jobs.size).toBe(9);
    const { together = [] } = cluster.state.array(array) ?? {};
    expect(formatIndexes(together)).toBe("8-999");
    expect(cluster.job(array + 8)).toMatchObject({
      spec: { member: { array, index: 7 } },
      state: { kind: "starting" },
    });
    expect(cluster.job(array + 9)).toMatchObject({
      spec: { member: { array, index: 8 } },
      state: { kind: "queued" },
    });
  });

  it("is placed on as many nodes as possible if it is spread, and otherwise on as few as possible", () => {
    const nodesOf = (spread: Partial<JobSpec>): unknown => {
      const cluster = clusterOf("dev1", "dev2", "dev3");
      cluster.submitArray(6, null, spread);
      return place(cluster).map((job) => cluster.attempt(jobId(job)).parts[0]?.node);
    };
    expect(nodesOf({})).toEqual(["dev1", "dev1", "dev1", "dev1", "dev1", "dev1"]);
    expect(nodesOf({ spread: true })).toEqual(["dev1", "dev2", "dev3", "dev1", "dev2", "dev3"]);
  });

  it("runs no more members at a time than it may, including members that are tried again", () => {
    const cluster = clusterOf("dev1", "dev2");
    const array = cluster.submitArray(5, 2, { maxRetries: 1 });
    const [first, second, third] = [memberId(array, 0), memberId(array, 1), memberId(array, 2)];
    expect(place(cluster)).toEqual([first, second]);
    expect(cluster.apply(cluster.plan(third, "dev2"))).toMatchObject({
      kind: "refused",
      reason: `job ${third} waits for others of its array to end`,
    });
    for (const job of [first, second]) {
      cluster.prepare(job);
      cluster.start(job);
    }
    cluster.exit(first, "dev1", 1);
    cluster.stop(first);
    expect(place(cluster)).toEqual([first]);
    cluster.exit(second, "dev1");
    cluster.stop(second);
    expect(place(cluster)).toEqual([third]);
  });

  it("is cancelled as a whole, and each member can be cancelled by itself", () => {
    const cluster = clusterOf("dev1");
    const array = cluster.submitArray(4, 1);
    expect(place(cluster)).toEqual([memberId(array, 0)]);
    cluster.cancel(memberId(array, 2));
    expect(cluster.state.memberCounts(cluster.state.array(array) ?? never())).toEqual(
      new Map([
        ["starting", 1],
        ["cancelled", 1],
        ["queued", 2],
      ]),
    );
    cluster.cancel(array);
    expect(cluster.job(memberId(array, 0)).state.kind).toBe("terminating");
    expect(cluster.job(memberId(array, 3)).state).toMatchObject({
      kind: "cancelled",
      reason: "cancelled by alice",
    });
    cluster.stop(memberId(array, 0));
    expect(place(cluster)).toEqual([]);
    const again = { kind: "cancelJob", at: cluster.now, requestId: "again", job: array, by: "bob" } as const;
    expect(cluster.apply(again)).toMatchObject({
      kind: "refused",
      reason: `job ${array} cannot be cancelled: all of its array tasks have ended`,
    });
  });

  it("is restored from its records, whatever their order", () => {
    const cluster = clusterOf("dev1");
    const array = cluster.submitArray(20, 9);
    place(cluster);
    cluster.cancel(memberId(array, 15));
    const records = [...recordsOf(cluster.state)];
    for (const order of [records, records.toReversed()]) {
      const restored = restoreState(order, cluster.state.version);
      expect([...recordsOf(restored)]).toEqual(records);
      expect(restored.memberCounts(restored.array(array) ?? never())).toEqual(
        cluster.state.memberCounts(cluster.state.array(array) ?? never()),
      );
    }
  });

  it("shares its numbers with no other job, not even the numbers that it leaves out", () => {
    const cluster = clusterOf("dev1");
    const requestId = "sparse";
    const array = { indexes: [{ first: 0, last: 90, step: 10 }], atOnce: null };
    const spec = cluster.job(cluster.submit()).spec;
    cluster.must({ kind: "submitJob", at: cluster.now, requestId, spec, array, submittedBy: "alice" });
    expect(cluster.submit()).toBe(2 + 1 + 90 + 1);
    expect(cluster.state.job(jobId(2 + 1 + 5))).toBeUndefined();
    expect(cluster.state.job(jobId(2 + 1 + 10))?.spec.member?.index).toBe(10);
  });
});

function never(): never {
  throw new Error("the array is there");
}
