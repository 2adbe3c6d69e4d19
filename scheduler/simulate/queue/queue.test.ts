import { describe, expect, it } from "vitest";
import { parseClusterSize } from "../traces/cluster.ts";
import type { TraceJob } from "../traces/trace-job.ts";
import { QUEUE_POLICIES, type QueuePolicy } from "./choices.ts";
import { simulateQueue } from "./queue.ts";

const HOUR = 3_600_000;
const cluster = parseClusterSize("1x8") ?? [];

function job(submitHour: number, gpus: number, hours: number): TraceJob {
  const times = { submitMs: submitHour * HOUR, runMs: hours * HOUR, startMs: 0 };
  return { name: "train", user: "ann", gpus, limitMs: null, ...times };
}

describe("simulateQueue", () => {
  it("runs every job under every policy", () => {
    const jobs = [job(0, 8, 3), job(0, 4, 5), job(1, 8, 1), job(1, 2, 1), job(2, 1, 10)];
    for (const policy of QUEUE_POLICIES) {
      const metrics = simulateQueue(jobs, cluster, policy, "known");
      expect([policy, metrics.finished, metrics.jobs]).toEqual([policy, 5, 5]);
      expect(metrics.makespanS).toBeGreaterThanOrEqual(10 * 3_600);
    }
  });

  it("counts a job that is too large for the cluster, and does not wait for it", () => {
    expect(simulateQueue([job(0, 16, 1), job(0, 8, 1)], cluster, "fifo", "known")).toMatchObject({
      jobs: 2,
      finished: 1,
      makespanS: 3_600,
    });
  });

  it("lets each policy choose as it should", () => {
    const jobs = [job(0, 8, 10), job(1, 8, 4), job(2, 8, 1), job(2, 8, 7)];
    const meanOf = (policy: QueuePolicy): number =>
      simulateQueue(jobs, cluster, policy, "known").avgJctS / 3_600;
    // Ends after 10, 14, 15 and 22 hours.
    expect(meanOf("fifo")).toBe((10 + 13 + 13 + 20) / 4);
    // Ends after 10, 15, 11 and 22 hours.
    expect(meanOf("sjf")).toBe((10 + 14 + 9 + 20) / 4);
    // The first job is preempted after an hour, and the second one after another: ends after 22, 6, 3 and 13 hours.
    expect(meanOf("srsf")).toBe((22 + 5 + 1 + 11) / 4);
  });

  it("lets EASY start only jobs that do not delay the first one that waits", () => {
    const jobs = [job(0, 6, 2), job(0, 8, 1), job(0, 2, 2), job(0, 2, 3)];
    expect(simulateQueue(jobs, cluster, "easy", "known")).toMatchObject({ makespanS: 6 * 3_600 });
  });
});
