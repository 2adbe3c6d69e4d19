import { expect, it } from "vitest";
import { DEFAULT_POOL } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

function set(cluster: TestCluster, name: string, sealed: string | null) {
  const requestId = `secret-${cluster.log.length}`;
  return cluster.apply({ kind: "setSecret", at: cluster.now, requestId, name, sealed, by: "ann" });
}

it("the mesh keeps one value for each name, up to a total size", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  for (const [name, sealed] of [
    ["b", "1"],
    ["a", "2"],
    ["b", "3"],
  ] as const)
    expect(set(cluster, name, sealed).kind).toBe("applied");
  expect(cluster.state.mesh?.secrets).toMatchObject([
    { name: "a", sealed: "2", setBy: "ann" },
    { name: "b", sealed: "3" },
  ]);
  expect(set(cluster, "c", "x".repeat(1_048_576))).toMatchObject({ code: "impossible" });
  expect(set(cluster, "b", null).kind).toBe("applied");
  expect(set(cluster, "b", null)).toMatchObject({ code: "not-found" });
  expect(cluster.state.mesh?.secrets?.map(({ name }) => name)).toEqual(["a"]);
});

it("a pool's set-up task needs its secrets, and runs again when one of them changes", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const secrets = [{ name: "KEY", kept: "key" }];
  const setupTask = { commandLine: "log in", environment: [], timeoutSeconds: 60, secrets };
  const setPool = () => {
    const asked = { at: cluster.now, requestId: `pool-${cluster.log.length}`, pool: DEFAULT_POOL };
    return cluster.apply({ kind: "setPool", ...asked, setupTask, healthChecks: [] });
  };
  const version = () => cluster.state.mesh?.pools?.[DEFAULT_POOL]?.setupTask?.version;
  expect(setPool()).toMatchObject({
    reason: "the mesh has no secret key; to create it: gpumesh secret set key",
  });
  set(cluster, "key", "1");
  setPool();
  const first = version();
  set(cluster, "other", "1");
  expect(version()).toBe(first);
  set(cluster, "key", "2");
  expect(version()).toBe(cluster.log.length);
  expect(set(cluster, "key", null)).toMatchObject({ code: "impossible" });
});
