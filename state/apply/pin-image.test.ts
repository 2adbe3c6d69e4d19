import { beforeEach, describe, expect, it } from "vitest";
import { jobId, type JobId } from "../../model/ids.ts";
import type { ResolvedImage } from "../../model/job/resolved-image.ts";
import { TestCluster, testSpec } from "../testing/cluster.fixture.ts";

const container = { image: "train" };
const old = { name: "train", id: "id-1", digest: "sha256:1", createdAt: 1 };
const fresh = { name: "train", id: "id-2", digest: "sha256:2", createdAt: 2 };

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
  for (const node of ["n0", "n1"]) cluster.register(node);
});

function prepare(job: JobId, ...images: ResolvedImage[]) {
  cluster.place(job, ...images.map((_, index) => `n${index}`));
  for (const [index, image] of images.entries())
    cluster.must(cluster.report(job, `n${index}`, { kind: "prepared", image }));
  return cluster.job(job);
}

it("a gang with two images asks the registry, then tries the newer one, at no cost, and only then fails", () => {
  const job = cluster.submit({ container, nodeCount: 2 });
  expect(prepare(job, old, fresh).state.kind).toBe("terminating");
  cluster.stop(job);
  expect(prepare(job, old, fresh).state).toMatchObject({
    kind: "terminating",
    attempt: { refreshImage: true },
  });
  cluster.stop(job);
  expect(prepare(job, old, fresh)).toMatchObject({
    state: { attempt: { image: fresh }, outcome: { kind: "fail" } },
    failures: 0,
    interruptions: 0,
  });
});

it("warns if the registry's image is used instead of a local build that had looked like a pulled one", () => {
  const job = cluster.submit({ container, nodeCount: 2 });
  prepare(job, old, fresh);
  cluster.stop(job);
  prepare(job, { name: "train", id: old.id, createdAt: 1 }, fresh);
  cluster.stop(job);
  expect(prepare(job, { ...fresh, overridesTag: true }, fresh).imageWarning).toContain("on n0 differs");
});

describe("with another local build on each node", () => {
  const older = { name: "train", id: "id-1", createdAt: 1 };
  const newer = { name: "train", id: "id-2", createdAt: 2 };

  it("a gang fails before its ranks start", () => {
    expect(prepare(cluster.submit({ container, nodeCount: 2 }), older, newer).state).toMatchObject({
      outcome: { kind: "fail", reason: expect.stringMatching(/on n0 differs.*--pull missing/) },
    });
  });

  it("a later gang of an array fails too, unless its own nodes agree", () => {
    const array = cluster.submitArray(3, null, { container, nodeCount: 2 });
    const outcomes = [newer, older, newer].map((second, index) => {
      const job = jobId(array + 1 + index);
      const { state } = prepare(job, index === 0 ? newer : older, second);
      if (state.kind === "starting") cluster.cancel(job);
      cluster.stop(job);
      return state.kind;
    });
    expect(outcomes).toEqual(["starting", "starting", "terminating"]);
  });

  it("a gang fails if it was only prepared on other nodes", () => {
    const job = cluster.submit({ container, nodeCount: 2 });
    prepare(job, newer, newer);
    cluster.lose("n1");
    cluster.stop(job);
    cluster.register("n1");
    expect(prepare(job, newer, older).state).toMatchObject({ outcome: { kind: "fail" } });
  });

  it("a gang that allows that starts, with a warning", () => {
    const job = cluster.submit({ container: { ...container, allowsOwnBuilds: true }, nodeCount: 2 });
    expect(prepare(job, older, newer)).toMatchObject({
      state: { kind: "starting" },
      imageWarning: expect.stringContaining("on n0 differs"),
    });
  });

  it("a job that restarts goes on, with a warning", () => {
    const job = cluster.submit({ container });
    cluster.place(job, "n1");
    cluster.must(cluster.report(job, "n1", { kind: "prepared", image: newer }));
    cluster.start(job);
    cluster.must(cluster.report(job, "n1", { kind: "stopped", exits: [] }));
    expect(prepare(job, older)).toMatchObject({
      state: { kind: "starting" },
      imageWarning: expect.stringContaining("on n0 differs"),
    });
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

it("only the first task of an array checks the tag, and the others use its image without a warning", () => {
  const array = cluster.submitArray(2, null, { container: { ...container, checksTag: true } });
  expect(prepare(jobId(array + 1), fresh).state).toMatchObject({ attempt: { refreshImage: true } });
  const second = jobId(array + 2);
  cluster.place(second, "n1");
  cluster.must(cluster.report(second, "n1", { kind: "prepared", image: { ...fresh, overridesTag: true } }));
  expect(cluster.attempt(second).refreshImage).toBeUndefined();
  expect(cluster.job(second).imageWarning).toBeUndefined();
});

it("a node is not suspected because it lacks a job's image", () => {
  const job = cluster.submit({ container });
  cluster.place(job, "n0");
  cluster.refuse(job, "n0", "image train was not found in its registry", "absentImage");
  cluster.run(job, "n1");
  cluster.exit(job, "n1");
  cluster.stop(job);
  expect(cluster.node("n0").suspicions).toBeUndefined();
});

it("a node that alone lacks a login is suspected", () => {
  const job = cluster.submit({ container });
  cluster.place(job, "n1");
  cluster.refuse(job, "n1", "image train cannot be pulled without credentials");
  prepare(job, old);
  cluster.start(job);
  cluster.exit(job, "n0");
  cluster.stop(job);
  expect(cluster.node("n1").suspicions).toHaveLength(1);
});

it.each([
  [fresh, "cannot be pulled"],
  [{ ...old, overridesTag: true as const }, "may be stale"],
])("an array has the warning of its task: %j", (image, warning) => {
  const array = cluster.submitArray(2, null, { container });
  prepare(jobId(array + 1), old);
  cluster.place(jobId(array + 2), "n1");
  cluster.must(cluster.report(jobId(array + 2), "n1", { kind: "prepared", image }));
  expect(cluster.state.array(array)?.imageWarning).toContain(warning);
});

const request = () => ({ at: cluster.now, requestId: `request-${cluster.log.length}`, by: "alice" });

function pinAndEnd(job: JobId) {
  prepare(job, old);
  cluster.cancel(job);
  cluster.stop(job);
  return cluster.job(job);
}

it("an ended task that is requeued resolves the tag again", () => {
  const job = jobId(cluster.submitArray(2, null, { container }) + 1);
  const { spec, history, attempts, state } = pinAndEnd(job);
  const ended = { spec, history, attempts, endedAt: "endedAt" in state ? state.endedAt : 0 };
  cluster.must({ kind: "changeJob", ...request(), job, change: { kind: "requeue", ended } });
  expect(prepare(job, fresh).image).toEqual(fresh);
});

it("a requeued gang does not begin on different builds", () => {
  const job = cluster.submit({ container, nodeCount: 2 });
  prepare(job, old, old);
  cluster.start(job);
  cluster.cancel(job);
  cluster.stop(job);
  const { spec, history, attempts, state } = cluster.job(job);
  const ended = { spec, history, attempts, endedAt: "endedAt" in state ? state.endedAt : 0 };
  cluster.must({ kind: "changeJob", ...request(), job, change: { kind: "requeue", ended } });
  const local = { name: "train", id: old.id, createdAt: 1 };
  prepare(job, local, fresh);
  cluster.stop(job);
  expect(prepare(job, local, fresh).state).toMatchObject({ outcome: { kind: "fail" } });
});

it("a resubmitted trial resolves the tag again", () => {
  cluster.must({
    kind: "submitSweep",
    ...request(),
    submittedBy: "alice",
    sweep: { name: "s", file: "", trials: 1, atOnce: 1 },
  });
  const sweep = jobId(cluster.state.newestJob);
  const spec = testSpec({ container, trial: { sweep, index: 0, parameters: {} } });
  cluster.must({ kind: "submitTrial", at: cluster.now, spec });
  pinAndEnd(jobId(sweep + 1));
  cluster.must({ kind: "resubmitSweep", ...request(), sweep });
  cluster.must({ kind: "submitTrial", at: cluster.now, spec });
  expect(prepare(jobId(sweep + 2), fresh).image).toEqual(fresh);
});
