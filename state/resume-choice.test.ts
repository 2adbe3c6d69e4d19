import { expect, it } from "vitest";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { findMarking } from "../model/job/declared-saves.ts";
import { describeProblem } from "./checkpoint-warnings.ts";
import { hasAdvanced } from "./checkpoints.ts";
import { chooseCheckpoint } from "./resume-choice.ts";
import { inheritedCheckpoints } from "./source-jobs.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const GUESS = { kind: "quiet", hasNewWeights: true } as const;
const LABELS = {
  mark: { kind: "quiet", declaredAt: 1, declaredBy: "mark" },
  promised: { kind: "quiet", declaredAt: 1, declaredBy: "exit", onNotice: true, marking: "active" },
  /** The marked save, with later files. */
  later: { kind: "minor", declaredAt: 1, declaredBy: "mark", marking: "active" },
  guess: GUESS,
  preparation: { kind: "minor", isPreparation: true },
  unmarked: { ...GUESS, marking: "active" },
  logs: { kind: "minor", marking: "active" },
  lapsed: { ...GUESS, marking: "lapsed" },
  cut: { ...GUESS, kind: "forced", marking: "lapsed" },
} as const;
type Label = keyof typeof LABELS;

/** A running job whose attempts have taken these snapshots. Each is named after its label, attempt and generation. */
function withSnapshots(...attempts: readonly (readonly Label[])[]) {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  const id = cluster.submit({ checkpoint: { path: "out", savedBy: "everyNode", automatic: true } });
  for (const [index, labels] of attempts.entries()) {
    if (index > 0) cluster.stop(id);
    cluster.skip(400_000);
    cluster.run(id, "dev1");
    for (const [before, label] of labels.entries()) {
      cluster.skip(1_000);
      const { kind, ...more } = LABELS[label];
      const step: CheckpointRecord = {
        name: `${label} ${index + 1}.${before + 1}`,
        at: cluster.now,
        attempt: index + 1,
        parts: [{ id: "a".repeat(64), bytes: 1, nodes: ["dev1", "dev2"] }],
        snapshot: { generation: before + 1, kind },
        ...more,
      };
      cluster.must({ kind: "noteCheckpoint", at: cluster.now, job: id, step });
    }
  }
  const inherited = (attempt?: number) => {
    const spec = { ...cluster.job(id).spec, resumes: { job: id, first: id, ...(attempt && { attempt }) } };
    return chooseCheckpoint(cluster.state, inheritedCheckpoints(cluster.state, spec))?.name;
  };
  return { cluster, id, inherited, chosen: () => chooseCheckpoint(cluster.state, cluster.job(id))?.name };
}

it.each<[readonly Label[][], string | undefined]>([
  [[["guess", "guess"]], "guess 1.2"],
  [[["mark", "unmarked", "unmarked", "logs"]], "mark 1.1"],
  [[["mark"], ["unmarked"], ["unmarked"]], "mark 1.1"],
  [[["mark", "promised"], ["unmarked"]], "promised 1.2"],
  [[["mark", "unmarked", "lapsed", "cut"]], "cut 1.4"],
  [[["mark", "lapsed", "mark", "unmarked"]], "mark 1.3"],
  [[["unmarked"]], undefined],
])("after %j, a job and one that resumes from it begin with %s", (attempts, name) => {
  const { chosen, inherited } = withSnapshots(...attempts);
  expect([chosen(), inherited()]).toEqual([name, name]);
});

it("neither a restart nor a job that is told to resume gets a preparation", () => {
  const { chosen, inherited } = withSnapshots(["preparation"], ["preparation"]);
  expect([chosen(), inherited()]).toEqual([undefined, undefined]);
  expect(withSnapshots(["preparation", "guess"]).chosen()).toBe("guess 1.2");
});

it("a job is told of newer weights, which stay available while it goes on", () => {
  const { cluster, id, inherited } = withSnapshots(
    ["mark", "unmarked", "logs"],
    ["unmarked", "mark", "mark"],
  );
  expect(cluster.job(id).warnings).toMatchObject([
    { attempt: 1, text: expect.stringContaining(`--resume-from ${id}@2`) },
  ]);
  expect(inherited(2)).toBe("unmarked 1.2");
});

it("a job is not told of a snapshot that has only newer logs, or is older than its mark", () => {
  const { cluster, id } = withSnapshots(["mark", "logs"], ["unmarked", "mark"], []);
  expect(cluster.job(id).warnings).toBeUndefined();
});

it("a snapshot that is passed over is no progress", () => {
  const { cluster, id } = withSnapshots(["mark"], ["unmarked"]);
  expect(hasAdvanced(cluster.job(id))).toBe(false);
});

it("a job that succeeds declares its last snapshot", () => {
  const { cluster, id, inherited } = withSnapshots(["mark", "unmarked"]);
  const exits = [{ command: "task-0", code: 0, endedBy: "itself", reason: null }] as const;
  for (const kind of ["exited", "stopped"] as const)
    cluster.must(cluster.report(id, "dev1", { kind, exits }));
  expect(cluster.job(id)).toMatchObject({ state: { kind: "succeeded" } });
  expect(cluster.job(id).warnings).toBeUndefined();
  expect(inherited()).toBe("unmarked 1.2");
});

it("lapsed marks are a warning until the next mark", () => {
  const problem = (...labels: Label[]) => {
    const { cluster, id } = withSnapshots(labels);
    return describeProblem(cluster.job(id));
  };
  expect(problem("mark", "lapsed")).toContain("marks have lapsed");
  expect(problem("mark", "lapsed", "mark")).toBe("");
});

it("the marks of another job do not count", () => {
  const { cluster, id } = withSnapshots(["mark"]);
  const spec = { ...cluster.job(id).spec, resumes: { job: id, first: id } };
  expect(findMarking(inheritedCheckpoints(cluster.state, spec).steps)).toBeUndefined();
});

it.each<[readonly (readonly Label[])[], string]>([
  [[["mark", "mark"], []], "mark 1.2"],
  [[["mark", "mark"], ["unmarked"]], "mark 1.2"],
  [[["guess", "promised"], []], "promised 1.2"],
  [[["guess", "mark", "later"], []], "later 1.3"],
])("after %j, a failed start is an ordinary failure, and the job keeps %s", (attempts, name) => {
  const { cluster, id, chosen } = withSnapshots(...attempts);
  const exits = [{ command: "task-0", code: 1, endedBy: "itself", reason: null }] as const;
  for (const kind of ["exited", "stopped"] as const)
    cluster.must(cluster.report(id, "dev1", { kind, exits }));
  expect([cluster.job(id).state.kind, chosen()]).toEqual(["failed", name]);
});
