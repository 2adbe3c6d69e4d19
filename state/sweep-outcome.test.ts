import { describe, expect, it } from "vitest";
import { jobId, type JobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import type { Dependency } from "../model/job/job.ts";
import type { SweepRules } from "../model/job/sweep.ts";
import { dueResults } from "./artifacts/plan.fixture.ts";
import { neededInputs } from "./files/results.ts";
import { TestCluster, testSpec } from "./testing/cluster.fixture.ts";

const sweep = jobId(1);
const after = (rule: Dependency["rule"]) => ({ after: [{ rule, job: sweep }] });
const takesBest = { ...after("afterok"), inputsFrom: [sweep] };
const ranked = {
  metric: { name: "loss", goal: "minimize" },
  earlyStopping: { firstRung: 1, divisor: 2 },
} as const;

/** A mesh with one sweep, whose trials run one after another. */
function startSweep(trials: number, rules: SweepRules = {}) {
  const cluster = new TestCluster();
  cluster.register("n1");
  const request = () => ({ at: cluster.now, requestId: `request-${cluster.log.length}` });
  const asked = { name: "search", file: "", trials, atOnce: 1, ...ranked, ...rules };
  cluster.must({ kind: "submitSweep", ...request(), submittedBy: "alice", sweep: asked });
  return {
    cluster,
    change: (kind: "stopSweep" | "resubmitSweep") => cluster.must({ kind, ...request(), sweep, by: "bob" }),
    trial(index: number, value: string, end: "succeeds" | "fails" | "stopsEarly" = "succeeds"): JobId {
      const spec = testSpec({ maxRetries: 0, trial: { sweep, index, parameters: {}, ...ranked } });
      cluster.must({ kind: "submitTrial", at: cluster.now, spec });
      const job = jobId(cluster.state.newestJob);
      const reading = { last: { step: 1, value }, rungs: [value] };
      cluster.run(job, "n1");
      if (end === "stopsEarly")
        cluster.must({ kind: "noteRungs", at: cluster.now, job, attempt: 1, reading });
      else cluster.exit(job, "n1", end === "fails" ? 1 : 0);
      cluster.must(cluster.report(job, "n1", { kind: "stopped", exits: [], reading }));
      return job;
    },
    status(job: JobId): string {
      const { state } = cluster.job(job);
      if (state.kind === "cancelled") return state.reason;
      return "waitsFor" in state ? "waits" : "free";
    },
  };
}

describe("a job after a sweep", () => {
  it("waits for the last trial, and starts although trials failed or were stopped early", () => {
    const search = startSweep(3);
    const job = search.cluster.submit(after("afterok"));
    search.trial(0, "1");
    search.trial(1, "1", "fails");
    expect(search.status(job)).toBe("waits");
    search.trial(2, "9", "stopsEarly");
    expect(search.status(job)).toBe("free");
  });

  it.each([
    ["no trial succeeded", 2, {}, "fails"],
    ["maxFailures (0) exceeded", 3, { maxFailures: 0 }, "succeeds"],
    ["stopped by bob", 3, {}, "succeeds"],
  ] as const)("sees it as failed: %s", (why, trials, rules, first) => {
    const search = startSweep(trials, rules);
    const jobs = (["afterok", "after", "afternotok"] as const).map((rule) =>
      search.cluster.submit(after(rule)),
    );
    search.trial(0, "1", first);
    search.trial(1, "1", "fails");
    if (why === "stopped by bob") search.change("stopSweep");
    expect(jobs.map((job) => search.status(job))).toEqual([expect.stringContaining(why), "free", "free"]);
  });
});

describe("inputs from a sweep", () => {
  it("are those of the best trial that succeeded, which are kept while the sweep runs", () => {
    const search = startSweep(4);
    const { cluster } = search;
    const waiting = [cluster.submit(takesBest), memberId(cluster.submitArray(1, null, takesBest), 0)];
    search.trial(0, "0.5");
    const best = search.trial(1, "1e-5");
    search.trial(2, "0", "fails");
    expect([...neededInputs(cluster.state).keys()]).toEqual([sweep, best]);
    search.trial(3, "NaN");
    for (const job of [...waiting, cluster.submit(takesBest)])
      expect(cluster.job(job).spec.inputsFrom).toEqual([best]);
  });

  it("get a second copy while the sweep runs, before any job asks for them", () => {
    const search = startSweep(4);
    search.cluster.register("n2");
    const [, job] = ["0.5", "1e-5", "0.1"].map((value, index) => search.trial(index, value));
    expect(dueResults(search.cluster)).toMatchObject([{ part: { job }, targets: ["n2"] }]);
    search.trial(3, "1");
    expect(dueResults(search.cluster)).toEqual([]);
  });

  it("stay the same when the sweep is resubmitted", () => {
    const search = startSweep(2);
    const job = search.cluster.submit(takesBest);
    const best = search.trial(0, "2");
    search.trial(1, "1", "fails");
    search.change("resubmitSweep");
    search.trial(1, "1");
    search.cluster.place(job, "n1");
    expect(search.cluster.attempt(job).inputs).toMatchObject([{ job: best, parts: [{ node: "n1" }] }]);
  });

  it("do not exist without a finite value, which concerns no job that only waits", () => {
    const search = startSweep(1);
    const jobs = [takesBest, after("afterok")].map((spec) => search.cluster.submit(spec));
    search.trial(0, "NaN");
    expect(jobs.map((job) => search.status(job))).toEqual([
      expect.stringContaining("has no best trial"),
      "free",
    ]);
    expect(() => search.cluster.submit(takesBest)).toThrow("has no best trial");
  });
});
