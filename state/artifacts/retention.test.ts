import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { resultsKey } from "../../model/job/results.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { decideDeletion } from "./gate.ts";
import { CatalogueLookup } from "./lookup.ts";
import { describeExpiredUpload } from "./retention.ts";

const NODE = nodeId("a");
const code = { id: "c".repeat(64), bytes: 9, nodes: [NODE], tree: true } as const;

function endJob() {
  const cluster = new TestCluster();
  cluster.register(NODE);
  const job = cluster.submit({ code });
  cluster.run(job, NODE);
  cluster.exit(job, NODE, 0);
  cluster.stop(job);
  const decideAfter = (ms: number) =>
    decideDeletion(new CatalogueLookup(cluster.state, cluster.now + ms), NODE, {
      kind: "content",
      id: code.id,
    }).kind;
  const changes = [{ id: resultsKey(job, 1, NODE), node: NODE, isThere: false }];
  const loseResults = (why: { readonly isExpiry?: true }) =>
    cluster.must({ kind: "noteCopies", at: cluster.now, changes, ...why });
  const describeAfter = (ms: number) =>
    describeExpiredUpload(cluster.state, cluster.job(job), cluster.now + ms);
  return { cluster, job, decideAfter, describeAfter, loseResults };
}

it("keeps a job's code until the job is removed", () => {
  const { cluster, job, decideAfter, describeAfter } = endJob();
  expect([decideAfter(100 * RETENTION_MS), describeAfter(100 * RETENTION_MS)]).toEqual(["keep", null]);
  cluster.must({ kind: "removeJobs", at: cluster.now, requestId: "r", jobs: [job], by: "alice" });
  expect(decideAfter(0)).toBe("delete");
});

it("lets the code expire with the results, once the job can no longer be requeued", () => {
  const { decideAfter, describeAfter, loseResults } = endJob();
  loseResults({ isExpiry: true });
  expect([decideAfter(0), decideAfter(RETENTION_MS)]).toEqual(["keep", "delete"]);
  expect(describeAfter(RETENTION_MS)).toBe("its code has expired");
});

it("keeps the code of a job whose results were lost", () => {
  const { decideAfter, loseResults } = endJob();
  loseResults({});
  expect(decideAfter(RETENTION_MS)).toBe("keep");
});
