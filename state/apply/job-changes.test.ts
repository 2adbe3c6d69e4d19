import { beforeEach, describe, expect, it } from "vitest";
import { restoreEpochAt } from "../../model/backup.ts";
import type { ApplyResult } from "../../model/command.ts";
import { jobId, nodeId, type JobId } from "../../model/ids.ts";
import { memberId } from "../../model/job/job-array.ts";
import { TestCluster, testFacts, testSpec } from "../testing/cluster.fixture.ts";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const name of ["a", "b"]) cluster.register(name);
});

const request = () => ({ at: cluster.now, requestId: `request-${cluster.log.length}` });
const change = (kind: "hold" | "release", job: JobId, by = "alice"): ApplyResult =>
  cluster.apply({ kind: "changeJob", ...request(), job, change: { kind }, by });
const queue = (): readonly JobId[] => [...cluster.state.queuedJobs()].map(({ id }) => id);
const addUser = (name: string) =>
  cluster.must({ kind: "setPerson", ...request(), name, role: "contributor", by: "admin" });
const submitTrial = (sweep: JobId, index: number): ApplyResult =>
  cluster.apply({
    kind: "submitTrial",
    at: cluster.now,
    spec: testSpec({ trial: { sweep, index, parameters: {} } }),
  });

function submitSweep(): JobId {
  const sweep = { name: "search", file: "", trials: 3, atOnce: 3 };
  cluster.must({ kind: "submitSweep", ...request(), submittedBy: "alice", sweep });
  return jobId(cluster.state.newestJob);
}

describe("a hold", () => {
  it("keeps the job from starting, and its release changes neither its place nor its dependants", () => {
    const [first, second] = [cluster.submit(), cluster.submit()];
    cluster.submit({ after: [{ rule: "afterok", job: first }] });
    const before = new Map(cluster.state.jobs);
    change("hold", first);
    expect(queue()).toEqual([second]);
    expect(cluster.apply(cluster.plan(first, "a"))).toMatchObject({ reason: "job 1 is held" });
    change("release", first);
    expect(queue()).toEqual([first, second]);
    expect(cluster.state.jobs).toEqual(before);
  });

  it("of one task neither uses nor lifts the array's limit", () => {
    const array = cluster.submitArray(3, 1);
    change("hold", memberId(array, 0));
    expect(queue()).toEqual([memberId(array, 1)]);
    cluster.run(memberId(array, 1), "a");
    change("release", memberId(array, 0));
    expect(queue()).toEqual([]);
  });

  it("of an array covers requeued tasks, and single tasks can be cancelled or released", () => {
    const array = cluster.submitArray(4);
    cluster.run(memberId(array, 0), "b");
    change("hold", array);
    cluster.lose("b");
    cluster.cancel(memberId(array, 1));
    change("release", memberId(array, 3));
    expect(queue()).toEqual([memberId(array, 3)]);
    change("release", array);
    expect(queue()).toHaveLength(3);
  });

  it("of a sweep covers present and further trials", () => {
    const sweep = submitSweep();
    submitTrial(sweep, 0);
    change("hold", sweep);
    expect([submitTrial(sweep, 1).kind, queue()]).toEqual(["refused", []]);
    change("release", sweep);
    submitTrial(sweep, 1);
    expect(queue()).toHaveLength(2);
  });

  it("by an operator cannot be released or replaced by the job's user", () => {
    addUser("alice");
    for (const job of [cluster.submit(), cluster.submitArray(2), submitSweep()]) {
      change("hold", job, "admin");
      expect([change("hold", job), change("release", job)]).toMatchObject([
        { code: "not-permitted" },
        { code: "not-permitted" },
      ]);
      expect(change("release", job, "admin").kind).toBe("applied");
    }
  });

  it("is refused for a job that runs, has ended or is unknown", () => {
    const [running, ended] = [cluster.submit(), cluster.submit()];
    cluster.run(running, "a");
    cluster.cancel(ended);
    expect([running, ended, jobId(9)].map((job) => change("hold", job))).toMatchObject([
      { reason: "job 1 is already running; to cancel it: gpumesh job cancel 1" },
      { reason: "job 2 has ended" },
      { reason: "there is no job 9" },
    ]);
  });
});

describe("a restore", () => {
  const restoreEpoch = restoreEpochAt(2_000_000_000_000);
  const recovery = () =>
    ({ kind: "recoverMesh", at: cluster.now, survivor: nodeId("a"), leftBehind: [] }) as const;
  const restore = () => cluster.must({ ...recovery(), restoreEpoch });

  it("holds jobs, arrays and sweeps, and requeues an unfenced job only once its node has stopped it", () => {
    const running = cluster.submit({ onNodeLost: "wait" });
    cluster.run(running, "b");
    cluster.submit();
    cluster.submitArray(5);
    const sweep = submitSweep();
    restore();
    cluster.expire("b");
    change("release", running);
    expect([submitTrial(sweep, 0).kind, queue()]).toEqual(["refused", []]);
    cluster.register("b");
    cluster.stop(running);
    expect(queue()).toEqual([running]);
  });

  it("numbers everything above its epoch, also after a further recovery", () => {
    const old = cluster.submit();
    restore();
    const floor = cluster.state.mesh?.jobFloor ?? 0;
    cluster.must(recovery());
    cluster.register("c");
    addUser("bob");
    expect(cluster.submit()).toBeGreaterThan(floor);
    expect(cluster.plan(old, "a").attempt).toBe(restoreEpoch + 1_001);
    expect([cluster.node("c").number, cluster.state.mesh?.people?.[0]?.number]).toEqual([
      restoreEpoch + 1,
      restoreEpoch + 1,
    ]);
  });

  it("takes back a node that joined after the backup, under a number that is free", () => {
    const register = (readmitAs: number): ApplyResult =>
      cluster.apply({
        kind: "registerNode",
        at: cluster.now,
        facts: testFacts("late"),
        readmitAs,
      });
    expect(register(7).kind).toBe("refused");
    restore();
    expect(register(2).kind).toBe("refused");
    expect(register(7)).toMatchObject({ kind: "node", number: 7 });
  });
});
