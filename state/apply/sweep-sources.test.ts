import { expect, it } from "vitest";
import { jobId } from "../../model/ids.ts";
import { neededInputs } from "../files/results.ts";
import { TestCluster, testSpec } from "../testing/cluster.fixture.ts";

/** A job, and a sweep of two trials that take its files one after the other. */
function prepareThenSweep() {
  const cluster = new TestCluster();
  cluster.register("n1");
  const prepare = cluster.submit({ maxRetries: 0 });
  const inputsFrom = [prepare];
  const asked = { name: "search", file: "", trials: 2, atOnce: 1, inputsFrom };
  cluster.must({
    kind: "submitSweep",
    at: cluster.now,
    requestId: "sweep",
    submittedBy: "alice",
    sweep: asked,
  });
  const sweep = jobId(cluster.state.newestJob);
  const submitTrial = (index: number) => {
    const trial = { sweep, index, parameters: {} };
    const spec = testSpec({ after: [{ rule: "afterok", job: prepare }], inputsFrom, trial });
    cluster.must({ kind: "submitTrial", at: cluster.now, spec });
    return jobId(cluster.state.newestJob);
  };
  const finish = (job: typeof prepare, code = 0) => {
    cluster.run(job, "n1");
    cluster.exit(job, "n1", code);
    cluster.must(cluster.report(job, "n1", { kind: "stopped", exits: [] }));
  };
  return { cluster, prepare, sweep, submitTrial, finish };
}

it("trials wait for their inputs, which are kept until the last one has ended", () => {
  const { cluster, prepare, sweep, submitTrial, finish } = prepareThenSweep();
  const first = submitTrial(0);
  expect(cluster.job(first).state).toMatchObject({ waitsFor: [{ job: prepare }] });
  finish(prepare);
  finish(first);
  expect(neededInputs(cluster.state).get(prepare)).toBe(sweep);
  finish(submitTrial(1));
  expect(neededInputs(cluster.state).size).toBe(0);
});

it("a sweep stops when the job that it waits for fails, and its followers are cancelled", () => {
  const { cluster, prepare, sweep, submitTrial, finish } = prepareThenSweep();
  const first = submitTrial(0);
  const follower = cluster.submit({ after: [{ rule: "afterok", job: sweep }] });
  finish(prepare, 1);
  submitTrial(1);
  expect(cluster.state.sweeps.get(sweep)?.stopped).toContain("job 1 has not succeeded");
  expect([first, follower].map((job) => cluster.job(job).state.kind)).toEqual(["cancelled", "cancelled"]);
});

it.each([0, 1])("a sweep that is skipped with %i trials queued never began for its followers", (queued) => {
  const { cluster, prepare, sweep, submitTrial, finish } = prepareThenSweep();
  if (queued > 0) submitTrial(0);
  const followers = (["afternotok", "after"] as const).map((rule) =>
    cluster.submit({ after: [{ rule, job: sweep }] }),
  );
  finish(prepare, 1);
  submitTrial(queued);
  for (const job of followers)
    expect(cluster.job(job).state).toMatchObject({ kind: "cancelled", skipped: true });
});
