import { expect, it } from "vitest";
import { FORMAT } from "../../scheduler/model/format.ts";
import { poolId } from "../../scheduler/model/ids.ts";
import { findIdleWarning } from "../../scheduler/model/job/idle-limit.ts";
import { TestCluster } from "../../scheduler/state/testing/cluster.fixture.ts";
import type { GpuMeter } from "./gpu-meter.ts";
import { IdleWatch } from "./idle-limit.ts";

/** Returns the minutes in which a gang's state changed, under a limit of 10. @param reading of the second node's GPU */
function observe(reading: (minute: number, cluster: TestCluster) => number | undefined): string {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name, { format: FORMAT, gpus: 1 });
  const settings = {
    setupTask: null,
    healthChecks: [],
    rules: { defaults: {}, limits: { idleSeconds: 600 } },
  };
  cluster.must({
    kind: "setPool",
    at: cluster.now,
    requestId: "rules",
    pool: poolId("default"),
    ...settings,
  });
  const job = cluster.submit({ nodeCount: 2, shape: { kind: "wholeNode", gpusAtLeast: 1 } });
  cluster.run(job, "dev1", "dev2");
  let idleMs: number | undefined;
  const watch = new IdleWatch({
    gpuMeterOf: (node) =>
      ({ readingOf: () => ({ idleMs: node === "dev1" ? LONG : idleMs }) }) as unknown as GpuMeter,
  });
  const changes: string[] = [];
  for (let minute = 0; minute < 30; minute++, cluster.skip(60_000)) {
    idleMs = reading(minute, cluster);
    for (const command of watch.check(cluster.state, cluster.now, minute * 60_000)) {
      cluster.must(command);
      changes.push(`${minute} ${findIdleWarning(cluster.job(job)) ? "warned" : cluster.job(job).state.kind}`);
    }
  }
  return changes.join(", ");
}

const LONG = 86_400_000;

it("warns at half of the limit, however long the GPUs were idle before the job", () => {
  expect(observe(() => LONG)).toBe("5 warned, 10 terminating");
});

it.each([0, undefined])("leaves a job alone if one GPU reports %s", (idleMs) => {
  expect(observe(() => idleMs)).toBe("");
});

it("counts anew after a GPU could not be measured", () => {
  expect(observe((minute) => (minute === 9 ? undefined : LONG))).toBe(
    "5 warned, 9 running, 15 warned, 20 terminating",
  );
});

it("does not count a pause", () => {
  expect(observe((minute, cluster) => (minute === 7 && cluster.expire("dev2"), LONG))).toBe(
    "5 warned, 7 running",
  );
});

it("does not count a jump of the wall clock", () => {
  expect(observe((minute, cluster) => (minute === 7 && cluster.skip(LONG), LONG))).toBe(
    "5 warned, 10 terminating",
  );
});
