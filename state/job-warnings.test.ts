import { expect, it } from "vitest";
import type { JobWarningKind } from "../model/job/job-warning.ts";
import { listCheckpointWarnings } from "./checkpoint-warnings.ts";
import { listWarnings } from "./job-warnings.ts";
import { runningJob } from "./testing/checkpoint.fixture.ts";

function scenario(maxRetries = 1) {
  const { cluster, job } = runningJob({ maxRetries });
  const warn = (kind: JobWarningKind, text: string, node = "dev1") =>
    cluster.apply({
      kind: "noteCheckpoint",
      at: cluster.now,
      job,
      warning: { kind, attempt: 1, node, text },
    });
  return { cluster, job, warn, shown: () => listWarnings(cluster.state, cluster.job(job)) };
}

it("a job succeeds with the newest warning of each kind, also one from after its exit", () => {
  const { cluster, job, warn, shown } = scenario();
  warn("limitReached", "a");
  warn("emptyVolume", "b");
  warn("emptyVolume", "b", "dev2");
  cluster.exit(job, "dev1", 0);
  warn("limitReached", "c");
  cluster.stop(job);
  expect(cluster.job(job).state.kind).toBe("succeeded");
  expect(shown()).toEqual(["attempt 1 on dev1: b", "attempt 1 on dev1: c"]);
  expect(listCheckpointWarnings(cluster.state, cluster.job(job))).toEqual([]);
});

it("a warning stays in the next attempt, and an ended attempt adds none", () => {
  const { cluster, job, warn, shown } = scenario();
  warn("droppedSave", "a");
  cluster.exit(job, "dev1", 1);
  cluster.stop(job);
  cluster.run(job, "dev1");
  warn("droppedSave", "late");
  expect(shown()).toEqual(["attempt 1 on dev1: a"]);
});

it("the reason of a failure names a table that the job has got only under numbers", () => {
  const { cluster, job, warn } = scenario(0);
  warn("emptyVolume", "a");
  warn("numberedTables", "read results.*.csv");
  cluster.exit(job, "dev1", 1);
  cluster.stop(job);
  expect(cluster.job(job).state).toHaveProperty(
    "reason",
    expect.stringMatching(/code 1; read results\.\*\.csv$/),
  );
});
