import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { endedDetails, REPORT_HOLD, requeueOf } from "../../model/job/job-change.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { eventsOf } from "../events/events.fixture.ts";
import { missingSource } from "../source-jobs.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { isAdoptable } from "./audit.ts";
import { decideDeletion } from "./gate.ts";
import { CatalogueLookup } from "./lookup.ts";

it("adopts a checkpoint only after a restore, and only until its job runs again", () => {
  const cluster = new TestCluster();
  cluster.register("a");
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "firstNode" } });
  const label = { job, step: { name: "1", at: cluster.now, attempt: 1, parts: [] } };
  expect(isAdoptable(cluster.state, label)).toBe(false);
  cluster.state.setMesh({ ...cluster.state.mesh!, recoveredAt: cluster.now });
  expect(isAdoptable(cluster.state, label)).toBe(true);
  cluster.skip(1_000);
  cluster.run(job, "a");
  expect(isAdoptable(cluster.state, label)).toBe(false);
});

const checkpoint = { path: "out", savedBy: "firstNode" } as const;
const DIGEST = "a".repeat(64);

/** The state knows the end of attempt 1, and the node has a checkpoint of attempt 2. */
function forgotten(end: "succeeded" | "failed" | "cancelled", by: "restore" | "recovery" = "restore") {
  const cluster = new TestCluster();
  for (const name of ["head", "a"]) cluster.register(name);
  const job = cluster.submit({ checkpoint });
  cluster.run(job, "a");
  if (end === "cancelled")
    cluster.must({ kind: "cancelJob", at: cluster.now, requestId: "c", job, by: "alice" });
  else cluster.exit(job, "a", end === "failed" ? 1 : 0);
  cluster.stop(job);
  const step = { name: "2", at: cluster.now, attempt: 2, parts: [{ id: DIGEST, bytes: 1, nodes: ["a"] }] };
  const epoch = by === "restore" && { restoreEpoch: 6e7 };
  cluster.must({ kind: "recoverMesh", at: cluster.now, survivor: nodeId("head"), leftBehind: [], ...epoch });
  const change = { kind: "adopted", step, ended: endedDetails(cluster.job(job))! } as const;
  const report = (): void => {
    expect(isAdoptable(cluster.state, { job, step })).toBe(true);
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, change });
    for (const name of ["head", "a"])
      cluster.must({ kind: "noteCopies", at: cluster.now, changes: [], reported: nodeId(name) });
  };
  return { cluster, job, step, report };
}

it.each([
  ["failed", "restore"],
  ["cancelled", "restore"],
  ["succeeded", "restore"],
  ["failed", "recovery"],
] as const)("a %s job adopts a later checkpoint after a %s, and keeps it and its results", (end, by) => {
  const { cluster, job, step, report } = forgotten(end, by);
  const events = eventsOf(cluster.log);
  report();
  expect(cluster.job(job)).toMatchObject({ state: { kind: end }, steps: [step] });
  expect(eventsOf(cluster.log)).toEqual(events);
  const later = new CatalogueLookup(cluster.state, cluster.now + 2 * RETENTION_MS);
  expect(decideDeletion(later, nodeId("a"), { kind: "content", id: DIGEST }).kind).toBe("keep");
  expect(decideDeletion(later, nodeId("a"), { kind: "checkpointDirectory", id: `${job}.1` }).kind).toBe(
    "keep",
  );
});

it("holds an ended job that is requeued before the nodes have reported", () => {
  const { cluster, job, step, report } = forgotten("failed");
  const change = requeueOf(cluster.job(job), false);
  cluster.must({
    kind: "changeJob",
    at: cluster.now,
    requestId: "r",
    job,
    change,
    by: cluster.job(job).submittedBy,
  });
  expect(cluster.job(job).held).toEqual(REPORT_HOLD);
  report();
  expect([cluster.job(job).held, cluster.job(job).steps]).toEqual([undefined, [step]]);
});

it("lets another job resume from an ended one only after the nodes have reported", () => {
  const { cluster, job, step, report } = forgotten("failed");
  const resumes = { job, first: job };
  expect(missingSource(cluster.state, { ...cluster.job(job).spec, resumes }, cluster.now)).toContain(
    "node a has not reported",
  );
  report();
  expect(cluster.job(cluster.submit({ checkpoint, resumes })).steps).toMatchObject([{ name: step.name }]);
});
