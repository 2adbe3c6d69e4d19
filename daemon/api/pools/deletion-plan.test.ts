import { expect, it } from "vitest";
import { nextExportTask } from "../../../state/files/exports.ts";
import { nodeId } from "../../../model/ids.ts";
import { EXPORT_KIND } from "../../../model/job/export.ts";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { listOpenExports } from "./deletion-plan.ts";

it("lists an export once its job has ended, or while it runs if its exporter would go", () => {
  const cluster = new TestCluster();
  cluster.register("a", { volumes: [{ kind: EXPORT_KIND }] });
  const bucket = { path: "/export", kind: "s3", source: "models" } as const;
  const jobId = cluster.submit({ export: { bucket, everySeconds: 0, merge: false } });
  const open = (going: string) => [...listOpenExports(cluster.state, [nodeId(going)])];
  expect(open("a")).toEqual([]);
  cluster.run(jobId, "a");
  expect(open("a")).toMatchObject([{ jobId, needsMachines: true }]);
  expect(open("b")).toEqual([]);
  cluster.exit(jobId, "a");
  cluster.stop(jobId);
  expect(open("b")).toEqual([{ jobId, needsMachines: false, problem: "", stopped: false }]);
});

it("lists the export of a queued job until the bucket has its last checkpoint, whatever the interval", () => {
  const cluster = new TestCluster();
  cluster.register("a", { volumes: [{ kind: EXPORT_KIND }] });
  const bucket = { path: "/export", kind: "s3", source: "models" } as const;
  const checkpoint = { path: "out", savedBy: "firstNode" } as const;
  const job = cluster.submit({
    checkpoint,
    maxRetries: 1,
    export: { bucket, everySeconds: 3_600, merge: false },
  });
  const exportDue = () => {
    const task = nextExportTask(cluster.state, cluster.job(job), cluster.now);
    if (task !== null) cluster.must({ kind: "noteExport", at: cluster.now, job, folder: "f", task });
    return task;
  };
  const save = (name: string) => {
    const step = {
      name,
      attempt: 1,
      at: cluster.now,
      parts: [{ id: name.repeat(64), bytes: 1, nodes: ["a"] }],
    };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  };
  cluster.run(job, "a");
  exportDue();
  save("1");
  exportDue();
  save("2");
  cluster.exit(job, "a", 1);
  cluster.stop(job);

  expect([...listOpenExports(cluster.state, [])]).toMatchObject([{ jobId: job, stopped: false }]);
  cluster.register("a", { volumes: [] });
  const problem = expect.stringContaining("rclone");
  expect([...listOpenExports(cluster.state, [])]).toMatchObject([{ stopped: true, problem }]);
  cluster.register("a", { volumes: [{ kind: EXPORT_KIND }] });
  expect(exportDue()).toBeNull();
  cluster.skip(60_000);
  expect(exportDue()).toMatchObject({ name: "2" });
  expect([...listOpenExports(cluster.state, [])]).toEqual([]);
});
