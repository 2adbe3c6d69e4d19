import { expect, it } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { nodeId } from "../../model/ids.ts";
import { GpuMeter } from "./gpu-meter.ts";

it("adds up an attempt's idle time, and leaves out gaps and GPUs that report no utilization", () => {
  const cluster = new TestCluster();
  cluster.register("one");
  const job = cluster.submit({ shape: { kind: "share", gpus: 3, slots: 1 } });
  cluster.run(job, "one");
  const [busy = "", idle = "", mute = ""] = cluster.attempt(job).parts[0]?.gpus ?? [];
  const readings = {
    [busy]: { slowdowns: [], idleMs: 0 },
    [idle]: { slowdowns: [], idleMs: 9 },
    [mute]: { slowdowns: [] },
  };
  let { now } = cluster;
  const meter = new GpuMeter(nodeId("one"), () => now);
  for (const afterMs of [0, 5_000, 60_000, 5_000]) {
    now += afterMs;
    meter.record(cluster.state, readings);
    meter.record(cluster.state, {});
  }
  expect(meter.timeOf(job, 1)).toEqual({ sampledMs: 20_000, idleMs: 10_000 });
  expect(meter.readingOf(idle)?.idleMs).toBe(9);
  now += 60_000;
  expect(meter.readingOf(idle)).toBeUndefined();
});
