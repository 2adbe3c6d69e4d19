import { expect, it } from "vitest";
import { nodeId, type JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { mayReleaseEarly } from "./early-release.ts";
import { TestCluster, type TestMachine } from "./testing/cluster.fixture.ts";

const checkpoint = { path: "out", savedBy: "everyNode", automatic: true } as const;
const shape = { kind: "wholeNode", gpusAtLeast: 1 } as const;

function runJob(spec: Partial<JobSpec> = {}, machine: TestMachine = {}) {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name, { ...machine });
  const job = cluster.submit({ checkpoint, shape, priority: -100, ...spec });
  cluster.run(job, "dev1");
  const mayRelease = (): boolean => mayReleaseEarly(cluster.state, cluster.job(job), nodeId("dev1"));
  return { cluster, job, mayRelease };
}

function preempt(cluster: TestCluster, victim: JobId): void {
  const job = cluster.submit({ shape });
  const { gpus, slots } = cluster.attempt(victim).parts[0] ?? expect.unreachable();
  const parts = [{ node: nodeId("dev1"), gpus: gpus.length, slots }];
  const victims = [{ job: victim, attempt: 1 }];
  cluster.must({ kind: "makeRoom", at: cluster.now, job, victims, room: parts, freeAt: null });
}

it("gives a whole node to the next job, while the first one ends only after its copy", () => {
  const { cluster, job, mayRelease } = runJob();
  const next = cluster.submit({ shape });
  cluster.exit(job, "dev1");
  expect(mayRelease()).toBe(true);
  expect(cluster.state.freeCapacities().get(nodeId("dev1"))?.traits.canBeTakenWhole).toBe(false);
  const releasedAt = cluster.now;
  cluster.must(cluster.report(job, "dev1", { kind: "released" }));
  cluster.run(next, "dev1");
  expect(cluster.job(job).state.kind).toBe("terminating");

  cluster.skip(60_000);
  const copyMs = cluster.now - releasedAt + 2_000;
  cluster.must(cluster.report(job, "dev1", { kind: "stopped", exits: [], copyMs }));
  expect(cluster.job(job).state.kind).toBe("succeeded");
  expect(cluster.job(job).history[0]?.idle?.copyMs).toBe(2_000);
  expect(cluster.state.allocationsOf(nodeId("dev1"))).toMatchObject([{ job: next, wholeNode: true }]);
});

it("a preempted job releases the node that its preemptor waits for", () => {
  const { cluster, job, mayRelease } = runJob();
  preempt(cluster, job);
  expect(mayRelease()).toBe(true);
});

it("a job keeps its node for its own next attempt, and for a job that depends on it", () => {
  const crashed = runJob({ maxRetries: 1 });
  crashed.cluster.exit(crashed.job, "dev1", 1);
  const followed = runJob();
  followed.cluster.submit({ after: [{ rule: "afterok", job: followed.job }] });
  followed.cluster.exit(followed.job, "dev1");
  expect([crashed.mayRelease(), followed.mayRelease()]).toEqual([false, false]);
});

it.each<[string, Partial<JobSpec>, TestMachine]>([
  ["on a spot node", {}, { spot: true }],
  ["with outputs.keep", { outputs: { keep: 2 } }, {}],
])("a job copies first %s", (_, spec, machine) => {
  const { cluster, job, mayRelease } = runJob(spec, machine);
  cluster.exit(job, "dev1");
  expect(mayRelease()).toBe(false);
});

it("ignores the report of a node that was drained after the order", () => {
  const { cluster, job } = runJob();
  cluster.exit(job, "dev1");
  cluster.drain(["dev1"]);
  cluster.must(cluster.report(job, "dev1", { kind: "released" }));
  expect(cluster.state.allocationsOf(nodeId("dev1"))).toMatchObject([{ job, wholeNode: true }]);
});
