import { expect, it } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { Draft } from "./draft.ts";
import { findPlacement } from "./gang.ts";

/** Where a job goes whose checkpoint is on dev2, while dev1 has a job of so many GPUs. */
function nodeBeside(gpus: number): string | undefined {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name, { labels: [`host=${name}`] });
  if (gpus > 0) cluster.run(cluster.submit({ shape: { kind: "share", gpus, slots: 1 } }), "dev1");
  const parts = [{ id: "0".repeat(64), bytes: 1e9, nodes: ["gone", "dev2"] }];
  const job = { ...cluster.job(cluster.submit()), steps: [{ name: "first", at: 0, attempt: 0, parts }] };
  const placement = findPlacement(new Draft(cluster.state), job);
  return placement.kind === "placed" ? placement.parts[0]?.node : undefined;
}

it("sends a job of one node to a holder of its checkpoint, unless another node packs better", () => {
  expect([nodeBeside(0), nodeBeside(7)]).toEqual(["dev2", "dev1"]);
});
