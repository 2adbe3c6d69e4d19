import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";

it("remembers since when a GPU is unhealthy, even if its node was lost in between", () => {
  const cluster = new TestCluster();
  cluster.register("a");
  const sick = (): unknown => cluster.node("a").sickGpus;
  const since = cluster.now;
  cluster.register("a", { sick: [3] });
  cluster.expire("a");
  cluster.register("a", { sick: [3], bootId: "boot-2" });
  expect(sick()).toEqual([{ uuid: "GPU-a-3", since }]);
  cluster.register("a", { bootId: "boot-2" });
  expect(sick()).toBeUndefined();
});

it("remembers a missing GPU until it returns or is replaced, or the node is cleared", () => {
  const cluster = new TestCluster();
  cluster.register("a");
  const missing = (): readonly string[] => (cluster.node("a").missingGpus ?? []).map(({ uuid }) => uuid);
  cluster.register("a", { gpus: 6 });
  expect(missing()).toEqual(["GPU-a-6", "GPU-a-7"]);
  cluster.expire("a");
  cluster.register("a", { gpus: 7, bootId: "boot-2" });
  expect(missing()).toEqual(["GPU-a-7"]);
  const asked = { requestId: "clear", by: "ada", reason: "sold" };
  cluster.must({ kind: "clearNodes", at: cluster.now, nodes: [cluster.node("a").id], ...asked });
  expect(missing()).toEqual([]);
  cluster.register("a", { gpus: 7, bootId: "boot-2" });
  expect(missing()).toEqual([]);
});
