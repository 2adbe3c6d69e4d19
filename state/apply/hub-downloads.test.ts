import { expect, it } from "vitest";
import { findDownload } from "../artifacts/hub-trees.ts";
import { CatalogueLookup } from "../artifacts/lookup.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import type { Code } from "../../model/job/job.ts";

const hub = { endpoint: "https://hub.example.com", commit: "c".repeat(40), key: "k", files: 1, bytes: 9 };
const model = { name: "m", from: "hf://org/m", hub };
const content = { id: "1".repeat(64), bytes: 9, nodes: ["dev1"], tree: true } as const;

function start() {
  const cluster = new TestCluster();
  cluster.register("dev1");
  cluster.register("dev2");
  const note = (stored: Code | null) =>
    cluster.apply({ kind: "noteDownload", at: cluster.now, key: "k", content: stored }).kind;
  return { cluster, note, queued: () => [...cluster.state.queuedJobs()].length };
}

it("keeps jobs and arrays out of the queue while no node can send their files", () => {
  const { cluster, note, queued } = start();
  const job = cluster.submit({ data: [model] });
  cluster.submitArray(1, null, { data: [model] });
  cluster.submit({ data: [{ ...model, hub: { ...hub, key: "other" } }] });
  expect(queued()).toBe(0);
  expect(cluster.apply(cluster.plan(job, "dev1"))).toMatchObject({ reason: "job 1 waits for a download" });
  expect([note(content), queued(), note(content)]).toEqual(["applied", 2, "refused"]);
  cluster.lose("dev1");
  expect(findDownload(cluster.state, model, cluster.now)).toBeUndefined();
  expect([note(null), queued()]).toEqual(["applied", 0]);
  note({ ...content, nodes: ["dev2"] });
  expect(findDownload(cluster.state, model, cluster.now)).toEqual({ ...content, nodes: ["dev2"] });
});

it("stores the files only until their last job has ended", () => {
  const { cluster, note } = start();
  const job = cluster.submit({ data: [model] });
  note(content);
  const isNeeded = () => new CatalogueLookup(cluster.state, cluster.now).needs(content.id);
  expect(isNeeded()).toBe(true);
  cluster.cancel(job);
  expect(isNeeded()).toBe(false);
  expect(findDownload(cluster.state, model, cluster.now)).toBeUndefined();
});

it("fails only the job whose token the hub has refused, and those that need its success", () => {
  const { cluster } = start();
  const [refused, other] = [cluster.submit({ data: [model] }), cluster.submit({ data: [model] })];
  const next = cluster.submit({ after: [{ rule: "afterok", job: refused }] });
  cluster.must({ kind: "failDownload", at: cluster.now, job: refused, reason: "gated" });
  expect([refused, other, next].map((id) => cluster.job(id).state.kind)).toEqual([
    "failed",
    "queued",
    "cancelled",
  ]);
});
