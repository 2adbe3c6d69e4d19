// Needs: shared data
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { simulateQueue } from "../../scheduler/simulate/queue/queue.ts";
import { simulateSharing } from "../../scheduler/simulate/sharing/compare.ts";
import { assumeResumable, buildWorkload } from "../../scheduler/simulate/sharing/workload.ts";
import { parseClusterSize, readCluster } from "../../scheduler/simulate/traces/cluster.ts";
import { readTrace } from "../../scheduler/simulate/traces/formats.ts";
import { sharedData, whyNot } from "../machine.ts";

const given = (name: string): string => readFileSync(join(sharedData, "traces", name), "utf8");

it("reads the public traces of Muri and of the Parallel Workloads Archive", () => {
  const muri = readTrace.muri(given("muri/trace3.csv"));
  expect(muri).toMatchObject({ withoutRun: 0, jobs: { length: 992 } });
  expect(muri.jobs[0]).toEqual({
    name: "shufflenet_v2_x1_0",
    user: "somebody",
    gpus: 4,
    submitMs: 0,
    runMs: 927_475_000,
    limitMs: null,
    startMs: 5_000,
  });
  const swf = readTrace.swf(given("swf/lublin_256.swf"));
  expect(swf).toMatchObject({ withoutRun: 0, jobs: { length: 10_000 } });
  expect(swf.jobs[1]).toMatchObject({ gpus: 1, submitMs: 76_000, runMs: 2_000, limitMs: null });
});

it("reads a cluster from Muri's table", () => {
  expect(readCluster(given("muri/n8g8.csv"))).toEqual(Array(8).fill(8));
});

it.for([
  ["slurm", { short: 245.99, wide: 650.28, all: 261.53, idle: 9.36, lost: 0 }],
  ["srsf", { short: 6.26, wide: 235.29, all: 37.31, idle: 0.01, lost: 1.91 }],
] as const)(
  "gives for %s on ThetaGPU the metrics from which the goals of sharing were set",
  ([policy, expected], context) => {
    const missing = whyNot("prepared data");
    if (missing !== undefined) context.skip(missing);
    const jobs = assumeResumable(readTrace.teams(given("teams/theta-a.csv")).jobs, 60);
    const workload = buildWorkload(jobs, parseClusterSize("18x8") ?? [], 14 * 86_400_000);
    expect(simulateSharing(workload, policy)).toMatchObject(expected);
  },
);

it.each([
  ["trace1", "srsf", 980_141],
  ["trace1", "tiresias", 3_330_371],
  ["trace3", "srsf", 185_022],
  ["trace3", "tiresias", 347_213],
] as const)("comes near to the published mean of %s under %s", (trace, policy, published) => {
  const { jobs } = readTrace.muri(given(`muri/${trace}.csv`));
  const { avgJctS } = simulateQueue(jobs, parseClusterSize("8x8") ?? [], policy, "known");
  expect(Math.abs(avgJctS / published - 1)).toBeLessThan(0.1);
});
