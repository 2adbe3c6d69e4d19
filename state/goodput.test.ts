import { expect, it } from "vitest";
import { describeGoodput } from "../model/metrics/goodput.ts";
import { goodputUntil } from "./goodput.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const MINUTE_MS = 60_000;

it("counts the work after the last checkpoint as repeated, and the wait for a lost node as paused", () => {
  const cluster = new TestCluster();
  for (const name of ["a", "b", "c"]) cluster.register(name);
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode" } });
  cluster.skip(2 * MINUTE_MS);
  cluster.run(job, "a");
  cluster.skip(60 * MINUTE_MS);
  cluster.must({
    kind: "noteCheckpoint",
    at: cluster.now,
    job,
    step: { name: "1", at: cluster.now, attempt: 1, parts: [] },
  });
  cluster.skip(10 * MINUTE_MS);
  cluster.expire("a");
  cluster.skip(5 * MINUTE_MS);
  const { id: node, session } = cluster.node("a");
  cluster.must({ kind: "noteWait", at: cluster.now, node, session, waitedMs: 5 * MINUTE_MS });
  cluster.run(job, "b");
  const { goodput } = goodputUntil(cluster.state, cluster.job(job), cluster.now + 30 * MINUTE_MS);
  expect(describeGoodput({ ...goodput!, preparationMs: 0 }, (ms) => `${Math.round(ms / MINUTE_MS)}m`)).toBe(
    "about 85%: 90m useful, 10m repeated, 5m paused; 2m queued",
  );
});
