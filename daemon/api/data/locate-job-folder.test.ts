import { expect, it } from "vitest";
import { parseJobSource } from "../../../model/data/job-source.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { runningJob } from "../../../state/testing/checkpoint.fixture.ts";
import { locateJobFolder } from "./locate-job-folder.ts";

/** A job with a marked save in the tree `1…`, which the later snapshot `2…` is guessed to hold too. */
function start(more: Partial<CheckpointRecord> = {}) {
  const { cluster, job } = runningJob();
  const labels = { declaredAt: cluster.now, declaredBy: "mark", markPath: "step-5/state.json" } as const;
  for (const generation of [1, 2]) {
    cluster.skip(1_000);
    const parts = [{ id: String(generation).repeat(64), bytes: 1, nodes: ["dev1", "dev2"] }];
    const snapshot = { generation, kind: "quiet" } as const;
    const step: CheckpointRecord = {
      name: `s${generation}`,
      at: cluster.now,
      attempt: 1,
      parts,
      snapshot,
      ...labels,
      ...more,
    };
    cluster.must({ kind: "noteCheckpoint", at: cluster.now, job, step });
  }
  const locate = (folder: string) => {
    const { parts, checkpoint, checks } = locateJobFolder(
      cluster.state,
      cluster.job(job),
      parseJobSource(`job://1${folder}`)!,
      cluster.now,
    );
    return { from: parts[0]?.files?.checkpoint?.tree?.[0] ?? "results", checkpoint, ...checks };
  };
  return { cluster, job, locate };
}

it("a save is its first snapshot, whose mark is checked for a folder beside its own", () => {
  const { locate } = start();
  expect(locate("@save1/out/step-5")).toEqual({ from: "1", checkpoint: 1 });
  expect(locate("/out")).toEqual({ from: "1", checkpoint: 1, innerMark: "out/step-5/state.json" });
  expect(locate("/out/best")).toEqual({ from: "1", checkpoint: 1, mark: "out/step-5/state.json" });
});

it("a cancelled job gives its last declared save for its checkpoint directory, and else its results", () => {
  const { cluster, job, locate } = start();
  cluster.cancel(job);
  cluster.stop(job);
  expect(locate("/out/step-5")).toEqual({ from: "1", checkpoint: 1 });
  expect(locate("/code/out")).toEqual({ from: "results" });
  const checked = {
    from: "results",
    unsavedFolder: "code/out",
    savedAtMs: cluster.job(job).steps?.[0]?.declaredAt,
  };
  expect(locate("")).toEqual(checked);
  expect(locate("/logs")).toEqual({ ...checked, namedFolder: "logs" });
});

it("a job that has succeeded gives its results", () => {
  const { cluster, job, locate } = start();
  cluster.exit(job, "dev1");
  cluster.stop(job);
  expect(locate("/out/best")).toEqual({ from: "results", namedFolder: "out/best" });
});

it("a cancelled job that marks no saves gives its results, and not an old save on notice", () => {
  const { cluster, job, locate } = start({ declaredBy: "exit" });
  cluster.cancel(job);
  cluster.stop(job);
  expect(locate("/out/best")).toEqual({ from: "results", namedFolder: "out/best" });
});

it("refuses the checkpoint directory of a job that was cancelled before its first named mark", () => {
  const { cluster, job } = start({ declaredBy: "exit" });
  cluster.cancel(job);
  cluster.stop(job);
  const record = cluster.job(job);
  const spec = { ...record.spec, checkpointMark: "step-*/state.json" };
  expect(() =>
    locateJobFolder(cluster.state, { ...record, spec }, { job: "1", folder: "out" }, cluster.now),
  ).toThrow("give job://1/code/out");
});
