import { expect, it } from "vitest";
import { FORMAT } from "../../../scheduler/model/format.ts";
import { nodeId } from "../../../scheduler/model/ids.ts";
import { EXPORT_KIND } from "../../../scheduler/model/job/export.ts";
import { TestCluster } from "../../../scheduler/state/testing/cluster.fixture.ts";
import { listOpenExports } from "./deletion-plan.ts";

it("lists an export once its job has ended, or while it runs if its exporter would go", () => {
  const cluster = new TestCluster();
  cluster.register("a", { format: FORMAT, volumes: [{ kind: EXPORT_KIND }] });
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
