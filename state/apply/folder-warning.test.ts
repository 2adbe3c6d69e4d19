import { expect, it } from "vitest";
import type { FolderWarningKind } from "../../model/job/folder-warning.ts";
import { runningJob, saveCheckpoint } from "../testing/checkpoint.fixture.ts";

function scenario(maxRetries = 0) {
  const { cluster, job } = runningJob({ maxRetries });
  const warn = (kind: FolderWarningKind, text: string) =>
    cluster.apply({
      kind: "noteCheckpoint",
      at: cluster.now,
      job,
      folderWarning: { kind, attempt: 1, text },
    });
  return { cluster, job, warn };
}

it("a job runs on with the newest warning of each kind, which no checkpoint clears", () => {
  const { cluster, job, warn } = scenario();
  warn("locked", "a");
  warn("replaced", "b");
  warn("locked", "c");
  saveCheckpoint(cluster, job);
  expect(cluster.job(job)).toMatchObject({
    state: { kind: "running" },
    folderWarnings: [{ text: "b" }, { text: "c" }],
  });
});

it.each([null, 0, 1])("a read error fails a job whose exit code so far is %s", (code) => {
  const { cluster, job, warn } = scenario();
  if (code !== null) cluster.exit(job, "dev1", code);
  warn("unreadable", "cannot read f");
  cluster.stop(job);
  expect(cluster.job(job).state).toMatchObject({
    kind: "failed",
    exitCode: 74,
    reason: expect.stringContaining("cannot read f"),
  });
});

it("a read error uses a retry, and does not reach the next attempt", () => {
  const { cluster, job, warn } = scenario(1);
  warn("unreadable", "cannot read f");
  cluster.stop(job);
  cluster.run(job, "dev1");
  warn("unreadable", "cannot read f");
  expect(cluster.job(job)).toMatchObject({ state: { kind: "running" }, failures: 1 });
});

it("a read error does not undo a cancellation", () => {
  const { cluster, job, warn } = scenario(1);
  cluster.cancel(job);
  warn("unreadable", "cannot read f");
  cluster.stop(job);
  expect(cluster.job(job).state.kind).toBe("cancelled");
});
