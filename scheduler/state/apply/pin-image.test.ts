import { beforeEach, expect, it } from "vitest";
import { FORMAT } from "../../model/format.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import type { ResolvedImage } from "../../model/job/resolved-image.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const container = { image: "train" };
const old = { name: "train", id: "id-1", digest: "sha256:1", createdAt: 1 };
const fresh = { name: "train", id: "id-2", digest: "sha256:2", createdAt: 2 };

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const node of ["n0", "n1"]) cluster.register(node, { format: FORMAT });
});

function prepare(job: JobId, ...images: ResolvedImage[]) {
  cluster.place(job, ...images.map((_, index) => `n${index}`));
  for (const [index, image] of images.entries())
    cluster.must(cluster.report(job, `n${index}`, { kind: "prepared", image }));
  return cluster.job(job);
}

it("a gang with two images is prepared again with the newer one, once and at no cost", () => {
  const job = cluster.submit({ container, nodeCount: 2 });
  expect(prepare(job, old, fresh).state.kind).toBe("terminating");
  cluster.stop(job);
  expect(prepare(job, old, fresh)).toMatchObject({
    state: { kind: "starting", attempt: { image: fresh } },
    imageWarning: expect.stringContaining("on n0 differs"),
    failures: 0,
    interruptions: 0,
  });
});

it.each([
  ["another architecture", { ...old, id: "id-arm" }],
  ["a loaded copy", { name: "train", id: old.id, createdAt: 1 }],
])("%s is the same image", (_, image) => {
  const job = prepare(cluster.submit({ container, nodeCount: 2 }), image, old);
  expect([job.state.kind, job.image?.digest, job.imageWarning]).toEqual(["starting", old.digest, undefined]);
});

it("the tasks of an array get the image of the first", () => {
  const array = cluster.submitArray(2, null, { container });
  prepare(jobId(array + 1), old);
  cluster.place(jobId(array + 2), "n1");
  expect(cluster.attempt(jobId(array + 2)).image).toEqual(old);
});

it("a node is not suspected because it lacks a job's image", () => {
  const job = cluster.submit({ container });
  cluster.place(job, "n0");
  cluster.refuse(job, "n0", "image train was not found in its registry");
  cluster.run(job, "n1");
  cluster.exit(job, "n1");
  cluster.stop(job);
  expect(cluster.node("n0").suspicions).toBeUndefined();
});
