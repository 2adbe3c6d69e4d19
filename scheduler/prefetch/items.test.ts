import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { uploadedEnvironment } from "../../model/job/job-spec.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { listItems } from "./items.ts";

it("lists an uploaded environment, as the submit has stored it", () => {
  const cluster = new TestCluster();
  const content = { id: "a".repeat(64), bytes: 2_000_000, nodes: ["a"], tree: true };
  const sent = { owner: "ada", architecture: "x64", folders: [{ path: "/venv", content }], importPaths: [] };
  const job = cluster.job(cluster.submit({ uploadedEnvironment: uploadedEnvironment.parse(sent) }));
  const items = listItems(cluster.state, { job, nodes: [nodeId("b")], isReserved: false }, 0);
  expect(items).toMatchObject([{ kind: "folder", folder: { name: "/venv", owner: "ada" } }]);
});
