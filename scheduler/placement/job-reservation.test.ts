import { expect, it } from "vitest";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { Draft } from "./draft.ts";
import { keepFree } from "./job-reservation.ts";
import { linksWithin } from "./links.fixture.ts";

it("takes on the draft the free GPUs that the job would get, and leaves the others free", () => {
  const cluster = new TestCluster();
  cluster.register("dev1", { gpus: 4, links: linksWithin([0, 1], [2, 3]) });
  cluster.run(cluster.submit(), "dev1");
  const { id: node } = cluster.node("dev1");
  const draft = new Draft(cluster.state);
  const waiting = cluster.job(cluster.submit({ nodeCount: 2, shape: { kind: "share", gpus: 2, slots: 1 } }));
  expect(keepFree(draft, waiting, [{ node, gpus: 2, slots: 1 }])).toEqual([{ node, gpus: 0, slots: 0 }]);
  expect(draft.node(node)?.freeGpus.map(({ index }) => index)).toEqual([1]);
});
