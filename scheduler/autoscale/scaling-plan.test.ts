import { beforeEach, expect, it } from "vitest";
import type { ScalingPlan } from "../../model/pool/scaling-plan.ts";
import { jobId, nodeId, poolId, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { newJob, submissionOf } from "../../state/new-job.ts";
import { TestCluster, testSpec } from "../../state/testing/cluster.fixture.ts";
import { autoscale } from "./autoscale.ts";
import { scalingPlanOf } from "./scaling-plan.ts";
import { explainStays } from "./stays.ts";

const pool = poolId("cloud");
let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("n1");
  cluster.must({
    kind: "createPool",
    at: cluster.now,
    requestId: "create-cloud",
    plan: {
      pool,
      provider: "local",
      machine: { size: "", gpus: 1, gpuName: "", cpus: 4, memoryMiB: 8_192, pricePerHour: 2 },
      dedicated: { least: 1, most: 3 },
      spot: { least: 0, most: 1 },
      idleSeconds: 60,
    },
  });
});

/** Carries out what the scheduler wants, until it wants nothing more. */
function settle(): void {
  for (let commands = autoscale(cluster.state, cluster.now); commands.length > 0;) {
    for (const command of commands) cluster.must(command);
    commands = autoscale(cluster.state, cluster.now);
  }
}

const gang: Partial<JobSpec> = { pool, nodeCount: 2, shape: { kind: "wholeNode", gpusAtLeast: 0 } };
const scalingPlan = (...supposed: readonly JobId[]): ScalingPlan => {
  const asked = { at: cluster.now, requestId: "", submittedBy: "alice", spec: testSpec(gang) };
  const job = newJob(submissionOf(cluster.state, asked));
  const jobs = supposed.map((id) => ({ ...job, id }));
  return scalingPlanOf(cluster.state, pool, cluster.now, jobs) ?? { machines: [], unserved: [] };
};
const plans = (...supposed: readonly JobId[]): readonly string[] => {
  const { machines } = scalingPlan(...supposed);
  return machines.map(({ spot, action, reason }) => `${action} ${spot ? "spot" : "dedicated"}: ${reason}`);
};

it("a pool's plan is what the scheduler then does, with the reasons", () => {
  expect(plans()).toEqual(["order dedicated: the pool's minimum size is 1"]);
  settle();
  expect(plans()).toEqual(["wait dedicated: its pool's minimum size is 1"]);
  const job = cluster.submit(gang);
  expect(plans()).toEqual([
    `order spot: job ${job} needs it`,
    `wait dedicated: job ${job} waits to start on it`,
  ]);
  settle();
  expect(plans()).toEqual([
    `wait dedicated: job ${job} waits to start on it`,
    `wait spot: job ${job} waits to start on it`,
  ]);
  cluster.cancel(job);
  settle();
  const { machines } = scalingPlan();
  expect(machines.map(({ action, reason }) => `${action}: ${reason}`)).toEqual([
    "wait: its pool's minimum size is 1",
    expect.stringContaining("delete: it waits for jobs until"),
  ]);
  cluster.skip((machines[1]?.at ?? 0) - cluster.now);
  expect(plans()).toContain("delete spot: no job needed it for 60 s");
});

it("jobs that nobody has submitted get machines in a plan, and change nothing", () => {
  const before = JSON.stringify([...cluster.state.cloud.machines]);
  const [first, second, third] = [jobId(7), jobId(8), jobId(9)];
  expect(plans(first)).toEqual([`order spot: this job needs it`, `order dedicated: this job needs it`]);
  expect(plans(first, second)).toHaveLength(4);
  expect(scalingPlan(first, second, third).unserved).toEqual([third]);
  expect(JSON.stringify([...cluster.state.cloud.machines])).toBe(before);
});

it("the plan and the findings give one reason for a machine with unknown files", () => {
  cluster.register("n1");
  settle();
  const [name = nodeId("")] = cluster.state.cloud.machines.keys();
  cluster.register(name, { pool });
  cluster.must({
    kind: "recoverMesh",
    at: cluster.now,
    survivor: nodeId("n1"),
    leftBehind: [],
    restoreEpoch: 5_000,
  });
  const reason = scalingPlan().machines[0]?.reason;
  expect(reason).toContain("may have the last copies");
  expect(explainStays(cluster.state, cluster.now).get(name)?.what).toContain(reason);
  expect(explainStays(cluster.state, cluster.now, true).get(name)).toMatchObject({
    grade: "error",
    what: expect.stringContaining("has not reported its files"),
  });
});

it("a drained pool gets no machines and loses those that no job uses, until it is resumed", () => {
  settle();
  const [name = nodeId("")] = cluster.state.cloud.machines.keys();
  const request = { at: cluster.now, nodes: [], pool };
  cluster.must({
    kind: "drainNodes",
    ...request,
    requestId: "drain-cloud",
    by: "alice",
    reason: "",
    deadline: null,
  });
  const job = cluster.submit(gang);
  expect(plans()).toEqual(["delete dedicated: its pool is drained"]);
  expect(scalingPlan().unserved).toEqual([job]);
  settle();
  expect(cluster.state.cloud.machines.get(name)?.state.kind).toBe("unwanted");
  cluster.must({ kind: "resumeNodes", ...request, requestId: "resume-cloud" });
  expect(plans().filter((line) => line.startsWith("order"))).toHaveLength(2);
});
