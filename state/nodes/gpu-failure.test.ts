import { expect, it } from "vitest";
import type { JobId } from "../../model/ids.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const share = { kind: "share", gpus: 2, slots: 0 } as const;
const torch = {
  nodeCount: 2,
  shape: share,
  toolkit: {
    kind: "pyTorch",
    script: { interpreter: "python3", path: "train.py", arguments: "" },
    processCount: 4,
    backend: "nccl",
  },
} as const;
const interrupted = (reason: string): object => ({ kind: "queued", because: reason });

/** A gang on GPUs 0 and 1 of both nodes. */
function running(): { readonly cluster: TestCluster; readonly job: JobId } {
  const cluster = new TestCluster();
  for (const name of ["a", "b"]) cluster.register(name);
  const job = cluster.submit(torch);
  cluster.run(job, "a", "b");
  return { cluster, job };
}

it("does not charge the job for a failure if one of its GPUs failed, on any of its nodes", () => {
  const { cluster, job } = running();
  cluster.register("b", { sick: [1] });
  cluster.exit(job, "a", 1);
  cluster.stop(job);
  expect(cluster.job(job)).toMatchObject({
    state: interrupted("GPU 1 of node b failed: needs a reset"),
    failures: 0,
    interruptions: 1,
  });
});

it("counts a GPU failure even if it is noticed after the job's own failure", () => {
  const { cluster, job } = running();
  cluster.exit(job, "a", 1);
  cluster.stop(job, "a");
  cluster.register("b", { sick: [0] });
  cluster.stop(job, "b");
  expect(cluster.job(job).state).toMatchObject(interrupted("GPU 0 of node b failed: needs a reset"));
});

it("charges the job for a failure if only a GPU of another job is unhealthy", () => {
  const { cluster, job } = running();
  cluster.register("b", { sick: [2] });
  cluster.exit(job, "a", 1);
  cluster.stop(job);
  expect(cluster.job(job).state).toMatchObject({ kind: "failed", exitCode: 1 });
});

it("lets a job continue if its GPU only needs a reset, and keeps a cancelled job cancelled", () => {
  const { cluster, job } = running();
  cluster.register("b", { sick: [0] });
  expect(cluster.job(job).state.kind).toBe("running");
  cluster.cancel(job);
  cluster.exit(job, "a", 1);
  cluster.stop(job);
  expect(cluster.job(job).state.kind).toBe("cancelled");
});

it("ends the gang at once if one of its GPUs is lost, and places it again on other GPUs", () => {
  const { cluster, job } = running();
  cluster.register("b", { lost: [1] });
  expect(cluster.job(job).state.kind).toBe("terminating");
  cluster.stop(job);
  expect(cluster.job(job)).toMatchObject({
    state: interrupted("GPU 1 of node b failed: fell off the bus"),
    failures: 0,
  });
  cluster.run(job, "a", "b");
  expect(cluster.attempt(job).parts[1]?.gpus).toEqual(["GPU-b-0", "GPU-b-2"]);
});
