import { expect, it } from "vitest";
import { DEFAULT_POOL } from "../../model/ids.ts";
import type { HealthCheck } from "../../model/pool/pool.ts";
import { withPoolVolumes, type Volume } from "../../model/job/volume.ts";
import { isReady } from "../../model/node/node.ts";
import { TestCluster, testFacts } from "../testing/cluster.fixture.ts";

const disk: HealthCheck = {
  name: "disk",
  commandLine: "test -w /data",
  intervalSeconds: 60,
  timeoutSeconds: 5,
};

function setPool(
  cluster: TestCluster,
  commandLine: string | null,
  healthChecks: readonly HealthCheck[] = [],
) {
  const setupTask = commandLine === null ? null : { commandLine, environment: [], timeoutSeconds: 60 };
  const at = cluster.now;
  cluster.must({ kind: "setPool", at, requestId: `p-${at}`, pool: DEFAULT_POOL, setupTask, healthChecks });
  return cluster.state.mesh?.pools?.[DEFAULT_POOL]?.setupTask?.version;
}

it("a node takes jobs once it has run its pool's set-up task, on each boot and for each new task", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const ready = (): boolean => isReady(cluster.node("dev1"));
  const tell = (setup: number | undefined, bootId = "boot-1"): void => {
    const facts = testFacts("dev1", { bootId });
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: setup === undefined ? facts : { ...facts, setup },
    });
  };
  expect(ready()).toBe(true);
  const first = setPool(cluster, "install drivers");
  expect(ready()).toBe(false);
  tell(first);
  expect(ready()).toBe(true);

  expect(setPool(cluster, "install drivers", [disk])).toBe(first);
  expect(ready()).toBe(true);
  const second = setPool(cluster, "install newer drivers");
  expect(ready()).toBe(false);
  tell(first);
  expect(ready()).toBe(false);
  tell(second);
  expect(ready()).toBe(true);

  tell(undefined, "boot-2");
  expect(ready()).toBe(false);
  setPool(cluster, null);
  expect(ready()).toBe(true);
});

it("all jobs of a pool get its volumes, on nodes that can mount them", () => {
  const cluster = new TestCluster();
  const missing = "apt-get install rclone fuse3";
  cluster.register("dev1", { volumes: [{ kind: "s3", missing }] });
  const volumes: readonly Volume[] = [{ path: "data", kind: "s3", source: "bucket" }];
  const settings = { pool: DEFAULT_POOL, setupTask: null, healthChecks: [], volumes };
  cluster.must({ kind: "setPool", at: cluster.now, requestId: "pool-1", ...settings });
  expect(cluster.node("dev1")).toMatchObject({ lacksVolumes: expect.stringContaining(missing) as string });
  expect(isReady(cluster.node("dev1"))).toBe(false);

  cluster.register("dev1", { volumes: [{ kind: "s3" }] });
  expect(isReady(cluster.node("dev1"))).toBe(true);
  const own: Volume = { path: "data", kind: "nfs", source: "nas:/" };
  const job = cluster.submit({ volumes: [own] });
  cluster.place(job, "dev1");
  expect(withPoolVolumes(cluster.job(job).spec, cluster.attempt(job)).volumes).toEqual([
    own,
    { path: ".pool/data", kind: "s3", source: "bucket" },
  ]);
});
