import { describe, expect, it } from "vitest";
import { withAlternatives } from "../../model/job/alternatives.ts";
import { testFacts, testSpec } from "../../state/testing/cluster.fixture.ts";
import { simulate, type SimulatedJob } from "./simulate.ts";

const MINUTE = 60_000;
const token = (): string => "secret";

function job(submitAt: number, runMinutes: number, spec: Partial<SimulatedJob["spec"]> = {}): SimulatedJob {
  const shape = { kind: "share", gpus: 8, slots: 0 } as const;
  return {
    submitAt,
    spec: testSpec({ shape, ...spec }),
    runMs: runMinutes * MINUTE,
    checkpointEveryMs: 10 * MINUTE,
  };
}

describe("simulate", () => {
  it("runs one job after the other when only one fits", () => {
    const ends = simulate([testFacts("dev1")], [job(0, 30), job(0, 20)], { token });
    expect(ends.map(({ waitMs, endedAt }) => [waitMs / MINUTE, endedAt / MINUTE])).toEqual([
      [0, 30],
      [30, 50],
    ]);
  });

  it("lets a preempted job repeat what it had not saved", () => {
    const low = job(0, 60, { priority: "low" });
    const high = job(25 * MINUTE, 10, { priority: "high" });
    const [first, last] = simulate([testFacts("dev1")], [low, high], { token });
    // The job leaves within 10 s. It has saved 20 of its 25 minutes.
    expect(first).toMatchObject({ job: high, waitMs: 10_000, preemptions: 0 });
    expect(last).toMatchObject({ job: low, preemptions: 1, lostGpuSeconds: 5 * 60 * 8 });
    expect(last?.endedAt).toBe(25 * MINUTE + 10_000 + 10 * MINUTE + 40 * MINUTE);
  });

  it("loses no work of a job that saves on notice, and so preempts that job first", () => {
    const jobs = [
      job(0, 60, { priority: "low", savesOnNotice: true }),
      job(5 * MINUTE, 60, { priority: "low" }),
      job(19 * MINUTE, 10, { priority: "high" }),
    ];
    const ends = simulate([testFacts("dev1"), testFacts("dev2")], jobs, { token });
    const victims = ends.filter(({ preemptions }) => preemptions > 0);
    expect(victims).toMatchObject([{ job: jobs[0], lostGpuSeconds: 0 }]);
  });

  it("moves a job to more nodes once it may have them", () => {
    const { spec } = job(0, 60, { moveUpAfterSeconds: 600 });
    const elastic = job(0, 60, withAlternatives({ ...spec, nodeCount: 2 }, [spec]));
    const [, last] = simulate([testFacts("dev1"), testFacts("dev2")], [job(0, 20), elastic], { token });
    expect(last).toMatchObject({ job: elastic, preemptions: 0, endedAt: 60 * MINUTE + 10_000 });
  });

  it("throws when a job can never run", () => {
    const wide = job(0, 1, { nodeCount: 2 });
    expect(() => simulate([testFacts("dev1")], [wide], { token })).toThrow("1 jobs never end");
  });
});
