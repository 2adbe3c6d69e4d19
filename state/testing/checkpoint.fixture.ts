import type { JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { TestCluster } from "./cluster.fixture.ts";

/** A job with automatic checkpoints in `out` that runs on dev1, in a mesh that also has dev2. */
export function runningJob(spec: Partial<JobSpec> = {}): {
  readonly cluster: TestCluster;
  readonly job: JobId;
} {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  const job = cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true }, ...spec });
  cluster.run(job, "dev1");
  return { cluster, job };
}

/** The active attempt replicates a checkpoint of 1,000 bytes on both nodes. Returns its time (Unix ms). */
export function saveCheckpoint(cluster: TestCluster, job: JobId): number {
  const at = cluster.now;
  const parts = [{ id: at.toString(16).padStart(64, "0"), bytes: 1_000, nodes: ["dev1", "dev2"] }];
  const step = { name: String(at), at, attempt: cluster.attempt(job).number, parts };
  cluster.must({ kind: "noteCheckpoint", at, job, step });
  return at;
}
