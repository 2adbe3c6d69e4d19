import { describe, expect, it } from "vitest";
import { clusterOf, gpus, orderByArrival, preemptOnlyByPriority, runFor, step } from "../cycle.fixture.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import { STARVATION_LIMIT_MS } from "./job-reservations.ts";
import { PREEMPTIONS_MAX } from "../../state/preemption.ts";

const MINUTE = 60_000;

describe("a job that does not fit", () => {
  it("preempts the job with the least to lose, waits until that has left, and starts there", () => {
    const cluster = clusterOf("dev1", "dev2");
    runFor(cluster, 60 * MINUTE, gpus(8, { priority: "low" }), "dev1");
    const young = runFor(cluster, MINUTE, gpus(8, { priority: "low" }), "dev2");
    const urgent = cluster.submit(gpus(4));
    expect(step(cluster)).toEqual(["job 3 takes the place of 2 on dev2"]);
    expect(cluster.job(young).state).toMatchObject({
      kind: "terminating",
      outcome: { reason: "job 3 of alice (normal) takes its place" },
    });
    expect(step(cluster)).toEqual([]);
    cluster.stop(young);
    expect(cluster.job(young)).toMatchObject({ state: { kind: "queued" }, preemptions: 1, failures: 0 });
    expect(step(cluster)).toEqual(["placeGang 3"]);
    expect(cluster.attempt(urgent).parts[0]?.node).toBe("dev2");
  });

  it("preempts the job that has saved its work last", () => {
    const cluster = clusterOf("dev1", "dev2");
    const low = gpus(8, { priority: "low" });
    const [saves] = [runFor(cluster, 60 * MINUTE, low, "dev1"), runFor(cluster, 10 * MINUTE, low, "dev2")];
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job: saves });
    const savedAt = cluster.now - 3 * MINUTE;
    cluster.must(cluster.report(saves, "dev1", { kind: "saved", at: savedAt }));
    cluster.skip(MINUTE);
    cluster.submit(gpus(8, { priority: "high" }));
    expect(step(cluster)).toEqual([`job 3 takes the place of ${saves} on dev1`]);
  });

  it("waits until others have saved their work, if that wait is short compared with its own run time", () => {
    const hour = 3_600;
    for (const [maxRunSeconds, isPatient] of [
      [24 * hour, true],
      [hour, false],
    ] as const) {
      const cluster = clusterOf("dev1");
      const saves = runFor(cluster, 20 * MINUTE, gpus(8, { priority: "low" }), "dev1");
      const save = (): void => void cluster.must({ kind: "noteCheckpoint", at: cluster.now, job: saves });
      save();
      cluster.skip(15 * MINUTE);
      cluster.submit(gpus(8, { priority: "high", maxRunSeconds }));
      expect(step(cluster)).toEqual([`job 2 takes the place of ${isPatient ? "nobody" : saves} on dev1`]);
      if (!isPatient) continue;
      cluster.skip(6 * MINUTE);
      expect(step(cluster)).toEqual([]);
      save();
      expect(step(cluster)).toEqual([`job 2 takes the place of ${saves} on dev1`]);
    }
  });

  it.each([
    [20, 1],
    [200, 12],
  ])("waits for saves that take %d s to replicate at most %d times", (lagSeconds, savesMax) => {
    const cluster = clusterOf("dev1");
    const victim = runFor(cluster, MINUTE, gpus(8, { priority: "low" }), "dev1");
    const saveAgain = (): void => {
      cluster.skip(5 * MINUTE);
      cluster.must(cluster.report(victim, "dev1", { kind: "saved", at: cluster.now - lagSeconds * 1_000 }));
    };
    saveAgain();
    saveAgain();
    cluster.skip(MINUTE);
    cluster.submit(gpus(8, { priority: "high", maxRunSeconds: 24 * 3_600 }));
    expect(step(cluster)).toEqual(["job 2 takes the place of nobody on dev1"]);
    cluster.skip(-MINUTE);
    for (let saves = 0; saves < savesMax; saves++) {
      saveAgain();
      if (step(cluster).includes("job 2 takes the place of 1 on dev1")) break;
    }
    expect(cluster.job(victim).state.kind).toBe("terminating");
  });

  it("ends whole gangs, and no job that could as well stay", () => {
    const cluster = clusterOf("dev1", "dev2", "dev3");
    runFor(cluster, MINUTE, gpus(2, { priority: "low" }), "dev1");
    runFor(cluster, 2 * MINUTE, gpus(6, { priority: "low", nodeCount: 2 }), "dev1", "dev2");
    runFor(cluster, 9 * MINUTE, gpus(8, { priority: "low" }), "dev3");
    cluster.submit(gpus(6, { priority: "high", nodeCount: 2 }));
    expect(step(cluster)).toEqual(["job 4 takes the place of 2 on dev1, dev2"]);
  });

  it("does not preempt jobs of its own priority, or jobs whose end would not help", () => {
    const cluster = clusterOf("dev1", "dev2");
    runFor(cluster, MINUTE, gpus(8), "dev1");
    runFor(cluster, MINUTE, gpus(8, { priority: "low" }), "dev2");
    cluster.submit(gpus(8, { nodeCount: 2 }));
    expect(step(cluster)).toEqual([]);
  });

  it("keeps what becomes free until there is enough, even from jobs that would already fit", () => {
    const cluster = clusterOf("dev1");
    const victims = [1, 2].map(() => runFor(cluster, MINUTE, gpus(4, { priority: "low" }), "dev1"));
    cluster.submit({ priority: "high", shape: { kind: "wholeNode", gpusAtLeast: 8 } });
    cluster.submit(gpus(1, { priority: "normal" }));
    expect(step(cluster)).toEqual(["job 3 takes the place of 1, 2 on dev1"]);
    for (const victim of victims) {
      expect(step(cluster)).toEqual([]);
      cluster.stop(victim);
    }
    expect(step(cluster)).toEqual(["placeGang 3"]);
  });

  it("takes nodes that jobs leave anyway before it preempts others", () => {
    const cluster = clusterOf("dev1", "dev2");
    const leaving = runFor(cluster, 60 * MINUTE, gpus(8, { priority: "low" }), "dev1");
    runFor(cluster, MINUTE, gpus(8, { priority: "low" }), "dev2");
    cluster.cancel(leaving);
    cluster.submit(gpus(3));
    cluster.submit(gpus(5));
    expect(step(cluster)).toEqual([
      "job 3 takes the place of nobody on dev1",
      "job 4 takes the place of nobody on dev1",
    ]);
  });

  it("looks for another place when a more urgent job takes its place, or a node there is drained", () => {
    const cluster = clusterOf("dev1", "dev2", "dev3");
    preemptOnlyByPriority(cluster);
    const [first, second] = ["dev1", "dev2"].map((node) =>
      runFor(cluster, MINUTE, gpus(8, { priority: "low" }), node),
    );
    runFor(cluster, MINUTE, gpus(8, { priority: "low" }), "dev3");
    cluster.submit(gpus(8));
    expect(step(cluster)).toEqual(["job 4 takes the place of 3 on dev3"]);
    cluster.drain(["dev3"]);
    expect(step(cluster)).toEqual(["job 4 takes the place of 2 on dev2"]);
    cluster.stop(second ?? first ?? (0 as JobId));
    cluster.submit(gpus(8, { priority: "high" }));
    expect(step(cluster)).toEqual(["placeGang 5", "job 4 takes the place of 1 on dev1"]);
  });

  it("gets the places that become free first after it has waited long, even if others need less", () => {
    const cluster = clusterOf("dev1", "dev2");
    orderByArrival(cluster);
    const long = runFor(cluster, 0, gpus(6, { maxRunSeconds: 86_400 }), "dev1");
    const short = runFor(cluster, 0, gpus(6, { maxRunSeconds: 7_200 }), "dev2");
    cluster.submit(gpus(8));
    cluster.submit(gpus(1));
    expect(step(cluster)).toEqual(["placeGang 4"]);
    cluster.cancel(jobId(4));
    cluster.stop(jobId(4));
    cluster.skip(STARVATION_LIMIT_MS);
    expect(step(cluster)).toEqual(["job 3 takes the place of nobody on dev2"]);

    // Only jobs that end before the reservation is needed may run there.
    cluster.submit(gpus(2));
    cluster.submit(gpus(2, { maxRunSeconds: 3_600 }));
    cluster.submit(gpus(2, { maxRunSeconds: 7_200 }));
    expect(step(cluster)).toEqual(["placeGang 5", "placeGang 6"]);
    expect(cluster.attempt(jobId(5)).parts[0]?.node).toBe("dev1");
    expect(cluster.attempt(jobId(6)).parts[0]?.node).toBe("dev2");
    cluster.exit(short, "dev2");
    cluster.cancel(jobId(6));
    for (const job of [short, jobId(6)]) cluster.stop(job);
    expect(step(cluster)).toEqual(["placeGang 3"]);
    expect(cluster.job(long).state.kind).toBe("running");
  });

  it("is placed in the end, even if small jobs keep coming", () => {
    const cluster = clusterOf("dev1", "dev2");
    orderByArrival(cluster);
    const ends = new Map<JobId, number>();
    const minute = (): readonly string[] => {
      for (const [job, at] of ends) {
        if (at > cluster.now) continue;
        ends.delete(job);
        cluster.exit(job, cluster.attempt(job).parts[0]?.node ?? "");
        cluster.stop(job);
      }
      while ([...cluster.state.queuedJobs()].length < 4) cluster.submit(gpus(3));
      const done = step(cluster);
      for (const { id, state } of cluster.state.activeJobs()) {
        if (state.kind !== "starting") continue;
        cluster.prepare(id);
        cluster.start(id);
        // The jobs end one after the other, so there is never much free at once.
        ends.set(id, cluster.now + (20 + (id % 7)) * MINUTE);
      }
      cluster.skip(MINUTE);
      return done;
    };
    for (let at = 0; at < 30; at++) minute();
    const wide = cluster.submit(gpus(8, { nodeCount: 2 }));
    const submitted = cluster.now;
    // Jobs that came before it start first, and then no others.
    const longestRun = 27 * MINUTE;
    while (!minute().includes(`placeGang ${wide}`)) {
      expect(cluster.now - submitted).toBeLessThan(STARVATION_LIMIT_MS + 2 * longestRun);
    }
  });

  it("preempts nobody on a node where failed GPUs leave too few for it", () => {
    const cluster = clusterOf("dev1");
    runFor(cluster, 0, gpus(8, { priority: "low" }), "dev1");
    cluster.register("dev1", { sick: [3] });
    cluster.submit(gpus(8));
    expect(step(cluster)).toEqual([]);
    cluster.submit(gpus(7));
    expect(step(cluster)).toEqual(["job 3 takes the place of 1 on dev1"]);
  });

  it("goes to its own reservation, and leaves another job's reservation to that job", () => {
    const cluster = clusterOf("dev1", "dev2");
    orderByArrival(cluster);
    const low = [1, 2].map((i) => runFor(cluster, 0, gpus(8, { priority: "low" }), `dev${i}`));
    cluster.submit(gpus(8, { priority: "high" }));
    cluster.submit(gpus(2, { priority: "high" }));
    expect(step(cluster)).toEqual([
      "job 3 takes the place of 2 on dev2",
      "job 4 takes the place of 1 on dev1",
    ]);
    for (const job of low) cluster.stop(job);
    expect(step(cluster)).toEqual(["placeGang 3", "placeGang 4"]);
    expect([3, 4].map((job) => cluster.attempt(jobId(job)).parts[0]?.node)).toEqual(["dev2", "dev1"]);
  });

  it("does not preempt the same job for ever", () => {
    const cluster = clusterOf("dev1");
    const victim = cluster.submit(gpus(8, { priority: "low" }));
    for (let time = 0; time < PREEMPTIONS_MAX; time++) {
      cluster.run(victim, "dev1");
      const urgent = cluster.submit(gpus(8));
      expect(step(cluster)).toHaveLength(1);
      cluster.stop(victim);
      cluster.cancel(urgent);
    }
    cluster.run(victim, "dev1");
    cluster.submit(gpus(8));
    expect(step(cluster)).toEqual([]);
  });
});
