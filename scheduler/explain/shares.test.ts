import { expect, it } from "vitest";
import { HELD_PENALTY_MS } from "../../model/queueing/penalty.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { sharesOf } from "./shares.ts";

it("names who uses a pool, workspaces first, and leaves out those whose use ended long ago", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const gpus = (count: number) => ({ shape: { kind: "share", gpus: count, slots: 1 } }) as const;
  cluster.run(cluster.submit({ ...gpus(2), workspace: "vision" }, "request-1", "alice"), "dev1");
  cluster.run(cluster.submit({ ...gpus(4), workspace: "vision" }, "request-2", "bob"), "dev1");
  const shares = sharesOf(cluster.state, cluster.now);
  expect(shares.map(({ kind, name, gpus: held }) => `${kind} ${name} ${held}`)).toEqual([
    "workspace vision 6",
    "user bob 4",
    "user alice 2",
  ]);
  expect(shares.map(({ heldMs }) => heldMs / HELD_PENALTY_MS)).toEqual([0, 4 / 8, 2 / 8]);
  for (const { lagMs, heldMs } of shares) expect(lagMs).toBeGreaterThan(heldMs);
  for (const { id } of cluster.state.activeJobs()) {
    cluster.cancel(id);
    cluster.stop(id);
  }
  expect(sharesOf(cluster.state, cluster.now)).toHaveLength(3);
  cluster.skip(30 * 86_400_000);
  expect(sharesOf(cluster.state, cluster.now)).toEqual([]);
});
