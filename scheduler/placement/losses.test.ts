import { expect, it } from "vitest";
import type { JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { Draft } from "./draft.ts";
import { findPlacement } from "./gang.ts";

const share = (gpus: number, slots = 1): Partial<JobSpec> => ({ shape: { kind: "share", gpus, slots } });

/** The node on which such a job would start now. */
function nodeFor(cluster: TestCluster, spec: Partial<JobSpec>): string | undefined {
  const placement = findPlacement(new Draft(cluster.state), cluster.job(cluster.submit(spec)));
  return placement.kind === "placed" ? placement.parts[0]?.node : undefined;
}

/** Lets jobs be asked for without taking capacity. */
function ask(cluster: TestCluster, times: number, spec: Partial<JobSpec>): void {
  for (let time = 0; time < times; time++) cluster.cancel(cluster.submit(spec));
}

function clusterOf(machines: Readonly<Record<string, object>>): TestCluster {
  const cluster = new TestCluster();
  for (const [name, machine] of Object.entries(machines)) cluster.register(name, machine);
  return cluster;
}

it("takes the fullest node while nothing is known, and keeps pairs once jobs have asked for them", () => {
  const cluster = clusterOf({ odd: { gpus: 3, slots: 32 }, pair: { gpus: 2, slots: 32 } });
  expect(nodeFor(cluster, share(1))).toBe("pair");
  ask(cluster, 3, share(2));
  expect(nodeFor(cluster, share(1))).toBe("odd");
});

it("keeps the GPUs that jobs ask for by name, though they are on the fuller node", () => {
  const cluster = clusterOf({
    a: { gpus: 2, slots: 32, gpu: { name: "A100", memoryMiB: 81_920 } },
    t: { gpus: 4, slots: 32, gpu: { name: "T4", memoryMiB: 16_384 } },
  });
  expect(nodeFor(cluster, share(1))).toBe("a");
  ask(cluster, 3, { ...share(1), gpu: { kind: "name", name: "A100" } });
  expect(nodeFor(cluster, share(1))).toBe("t");
});

it("leaves slots to free GPUs", () => {
  const cluster = clusterOf({ few: { gpus: 2, slots: 8 }, many: { gpus: 4, slots: 64 } });
  expect(nodeFor(cluster, share(0, 6))).toBe("few");
  ask(cluster, 3, share(1, 4));
  expect(nodeFor(cluster, share(0, 6))).toBe("many");
});

it("does not count a job that waits, so that its own submission changes nothing", () => {
  const cluster = clusterOf({ odd: { gpus: 3, slots: 32 }, pair: { gpus: 2, slots: 32 } });
  const { spec } = cluster.job(cluster.submit(share(2)));
  expect(cluster.state.asked.in(spec.pool).count).toBe(0);
  ask(cluster, 1, share(2));
  expect(cluster.state.asked.in(spec.pool).count).toBe(1);
});
