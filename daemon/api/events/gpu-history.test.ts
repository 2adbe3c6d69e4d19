import { expect, it } from "vitest";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { nodeId } from "../../../model/ids.ts";
import { eventsOf } from "../../../state/events/events.fixture.ts";
import { gpuHistory } from "./gpu-history.ts";

it("lists each attempt with its GPUs, within the time, nodes and workspaces asked for", () => {
  const cluster = new TestCluster();
  for (const name of ["n1", "n2"]) cluster.register(name);
  const job = cluster.submit({ shape: { kind: "share", gpus: 2, slots: 1 }, maxRetries: 1 });
  cluster.run(job, "n1");
  cluster.exit(job, "n1", 1);
  cluster.stop(job);
  cluster.run(job, "n2");
  const { placedAt, endedAt = 0 } = cluster.job(job).history[0] ?? {};
  const query = {
    nodes: new Set(["n1", "n2"].map(nodeId)),
    fromMs: 0,
    untilMs: cluster.now,
    isSeen: (): boolean => true,
  };
  const found = (change: Partial<typeof query>) =>
    gpuHistory(cluster.state, eventsOf(cluster.log, true), { ...query, ...change }).allocations;
  const first = { jobId: job, node: "n1", gpuIndexes: [0, 1], fromMs: placedAt, untilMs: endedAt };
  const second = { jobId: job, node: "n2", gpuIndexes: [0, 1], untilMs: 0 };
  expect(found({})).toMatchObject([first, second]);
  expect(found({ fromMs: endedAt + 1 })).toMatchObject([second]);
  expect(found({ nodes: new Set([nodeId("n1")]) })).toMatchObject([first]);
  expect(found({ isSeen: () => false })).toEqual([]);
});
