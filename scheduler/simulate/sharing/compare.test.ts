import { describe, expect, it } from "vitest";
import type { TraceJob } from "../traces/trace-job.ts";
import { SHARING_POLICIES, simulateSharing, type SharingPolicy } from "./compare.ts";
import type { SharingMetrics } from "./metrics.ts";
import { assumeResumable, buildWorkload, declareShortJobs } from "./workload.ts";

const MINUTE = 60_000;
const ON_NOTICE = { saves: { kind: "notice" } } as const;
const ON_TIMER = { saves: { kind: "timer", everyMs: 60 * MINUTE } } as const;

function job(
  user: string,
  at: number,
  gpus: number,
  minutes: number,
  more: Partial<TraceJob> = {},
): TraceJob {
  const times = { submitMs: at * MINUTE, runMs: minutes * MINUTE, limitMs: null, startMs: 0 };
  return { name: "train", user, gpus, ...times, ...more };
}

function run(policy: SharingPolicy, jobs: readonly TraceJob[], cluster = [8]): SharingMetrics {
  return simulateSharing(buildWorkload(jobs, cluster), policy);
}

describe("the comparison of policies", () => {
  const hog = (more: Partial<TraceJob>): TraceJob[] => [
    job("ann", 0, 4, 600, more),
    job("ann", 0, 4, 600, more),
  ];

  it("lets a colleague wait for a minute and a save with fair preemption, and for the end without", () => {
    const jobs = [...hog(ON_NOTICE), job("bob", 100, 1, 5)];
    expect(run("off", jobs)).toMatchObject({ short: 500, wide: null, lost: 0 });
    expect(run("slurm", jobs)).toMatchObject({ short: 500, lost: 0 });
    // The victim saves for a minute, waits for five, and restarts in one and a half.
    expect(run("fair", jobs)).toMatchObject({ short: 2, all: 3.17, lost: 0.21 });
    expect(run("srsf", jobs)).toMatchObject({ short: 1, lost: 0.21 });
  });

  it("preempts a job again, because it has reported its save on notice", () => {
    const colleague = [100, 200, 300, 400].map((at) => job("bob", at, 1, 5));
    expect(run("fair", [...hog(ON_NOTICE), ...colleague]).short).toBe(2);
  });

  it("preempts a job with a timer right after its next save", () => {
    expect(run("fair", [...hog(ON_TIMER), job("bob", 100, 1, 5)]).short).toBe(20.17);
  });

  it.each(["fair", "srsf"] as const)("preempts no job without a checkpoint under %s", (policy) => {
    expect(run(policy, [...hog({}), job("bob", 100, 1, 5)])).toMatchObject({ short: 500, lost: 0 });
  });

  it("counts GPUs as idle that a waiting job could use but for node borders", () => {
    const jobs = [job("ann", 0, 5, 100), job("ann", 0, 5, 100), job("bob", 0, 4, 100)];
    expect(run("slurm", jobs, [8, 8]).idle).toBe(25);
  });

  it("lets Slurm backfill only a job whose time limit ends before the reservation", () => {
    const jobs = (limit: number): TraceJob[] => [
      job("ann", 0, 4, 100, { limitMs: 100 * MINUTE }),
      job("ann", 1, 8, 100),
      job("ann", 2, 4, 10, { limitMs: limit * MINUTE }),
    ];
    expect(run("slurm", jobs(90)).short).toBe(0);
    expect(run("slurm", jobs(110)).short).toBe(198);
  });

  it("lets Slurm start first the user who has used the least", () => {
    expect(run("slurm", [job("ann", 0, 8, 100), job("ann", 1, 8, 100), job("bob", 2, 8, 10)]).short).toBe(98);
  });

  it("lets Slurm charge a job until its end", () => {
    expect(run("slurm", [job("ann", 0, 8, 100), job("ann", 0, 8, 100), job("bob", 0, 8, 10)]).short).toBe(
      100,
    );
  });

  it("lets a job preempt Slurm's QOS once the victim has run for 30 minutes", () => {
    expect(run("slurmQos", [...hog(ON_NOTICE), job("bob", 10, 1, 5)])).toMatchObject({
      short: 21,
      lost: 0.21,
    });
  });

  it("preempts in Slurm's QOS without waiting for a save", () => {
    expect(run("slurmQos", [...hog(ON_TIMER), job("bob", 100, 1, 5)])).toMatchObject({
      short: 0.17,
      lost: 3.47,
    });
  });

  it.each([ON_NOTICE, {}])("preempts no job of the same QOS without WITHIN: %o", (saves) => {
    expect(run("slurmQosNoWithin", [...hog(saves), job("bob", 100, 1, 5, saves)]).short).toBe(500);
  });

  it("preempts with WITHIN by the priority that the victim has now, or had at its start", () => {
    const jobs = [...hog(ON_NOTICE), job("bob", 100, 1, 5, ON_NOTICE)];
    expect(run("slurmQos", jobs).short).toBe(1);
    expect(run("slurmQosAtStart", jobs).short).toBe(500);
  });

  it("puts a declared short job into Slurm's preempting QOS", () => {
    const jobs = [...hog(ON_NOTICE), job("bob", 100, 1, 5, ON_NOTICE)];
    expect(simulateSharing(declareShortJobs(buildWorkload(jobs, [8])), "slurmQosNoWithin").short).toBe(1);
  });

  it("lets a job that Slurm has requeued wait for two minutes", () => {
    expect(run("slurmQos", [job("ann", 0, 8, 600, ON_NOTICE), job("bob", 100, 1, 1)]).wide).toBe(1 + 2 + 1.5);
  });

  it("lets Slurm start the jobs that can preempt before those of higher priority", () => {
    const jobs = [job("ann", 0, 8, 100), job("bob", 1, 8, 100, ON_NOTICE), job("ann", 2, 8, 10)];
    expect(run("slurmQos", jobs)).toMatchObject({ short: 98, lost: 0 });
  });

  it("lets Slurm preempt the job with the fewest nodes", () => {
    const jobs = [job("ann", 0, 7, 600, ON_NOTICE), job("ann", 1, 16, 600, ON_NOTICE), job("bob", 100, 4, 5)];
    expect(run("slurmQos", jobs, [8, 8, 8])).toMatchObject({ short: 1, wide: 0 });
  });

  it("gives the median beside the mean", () => {
    const jobs = [2, 2, 50, 1].map((minutes) => job("ann", 0, 7, minutes));
    expect(run("slurm", jobs)).toMatchObject({ short: 15, shortMedian: 3, wideMedian: null });
  });

  it.each(SHARING_POLICIES)("reports its progress under %s", (policy) => {
    const ended: number[] = [];
    simulateSharing(buildWorkload(hog({}), [8]), policy, (jobs) => ended.push(jobs));
    expect(ended).toEqual([1, 2]);
  });

  it("takes no job for stray because of a weekend or a large array", () => {
    const daily = [0, 3, 4, 5, 6, 7, 10, 11, 12, 13, 14, 17].map((day) => job("ann", day * 1_440, 1, 1));
    const array = Array.from({ length: 100 }, () => job("bob", 0, 1, 1));
    expect(buildWorkload([...array, ...daily], [8]).period).toEqual({
      fromMs: 0,
      untilMs: 17 * 1_440 * MINUTE,
    });
  });

  it("counts no delay of a job that came before the trace", () => {
    expect(run("slurm", [job("ann", 0, 8, 100), job("ann", 0, 8, 10, { isWarm: true })]).all).toBe(0);
  });

  it("assumes the given share of resumable jobs", () => {
    const jobs = Array.from({ length: 2_000 }, () => job("ann", 0, 1, 1));
    const share = (percent: number): number =>
      assumeResumable(jobs, percent).filter(({ saves }) => saves?.kind !== "never").length / jobs.length;
    expect([share(0), share(100)]).toEqual([0, 1]);
    expect(share(60)).toBeCloseTo(0.6, 1);
  });
});
