import { expect, it } from "vitest";
import type { JobSpec } from "../../model/job/job.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { catalogue } from "../../state/artifacts/catalogue.ts";
import { describeExpiredUpload } from "../../state/artifacts/retention.ts";
import { saveCheckpoint } from "../../state/testing/checkpoint.fixture.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { missingDataSets, projectDataFaults } from "./data-sets.ts";

const content = { id: "1".repeat(64), bytes: 9, nodes: ["dev1", "dev2"], tree: true } as const;
const images = { name: "images", path: "images", upload: true, content } as const;
const checkpoint = { path: "out", savedBy: "everyNode", automatic: true } as const;

function submit() {
  const cluster = new TestCluster();
  for (const name of content.nodes) cluster.register(name);
  const job = cluster.submit({ checkpoint, data: [images], workingDirectory: null });
  return { cluster, job, spec: cluster.job(job).spec };
}

it.each<[string, Partial<JobSpec>]>([
  ["no uploaded folder", { data: [{ name: "images", path: "images", upload: true }] }],
  ["images in a job that runs in place", { workingDirectory: "/project" }],
  ["images, which has the checkpoint directory", { checkpoint: { ...checkpoint, path: "./images/out" } }],
  ["images/cats, which is in images", { data: [images, { name: "cats", path: "images/cats" }] }],
])("refuses %s", (found, change) => {
  expect(projectDataFaults({ ...submit().spec, ...change })).toMatchObject([{ found }]);
});

it.each([true, false])(
  "keeps an uploaded folder past a week only for a run that can resume: %s",
  (hasSaved) => {
    const { cluster, job } = submit();
    cluster.run(job, "dev1");
    if (hasSaved) saveCheckpoint(cluster, job);
    cluster.cancel(job);
    cluster.stop(job);
    const later = cluster.now + 2 * RETENTION_MS;
    expect(catalogue(cluster.state, later).has(content.id)).toBe(hasSaved);
    expect(describeExpiredUpload(cluster.state, cluster.job(job), later) === null).toBe(hasSaved);
  },
);

it("suggests the folder for a name that is no data set", () => {
  const { cluster, spec } = submit();
  const [fault] = missingDataSets(cluster.state, { ...spec, data: [{ name: "images" }] });
  expect(fault?.allowed).toContain("--data ./images");
});
