import { describe, expect, it } from "vitest";
import { jobId, type JobId } from "../../model/ids.ts";
import { indexSet } from "../../model/index-set.ts";
import type { SweepRules } from "../../model/job/sweep.ts";
import { bestTrial, rankTrials } from "../../model/job/trial-ranking.ts";
import type { MetricReading } from "../../model/metrics/metric.ts";
import { recordsOf, restoreState } from "../records.ts";
import { TestCluster, testSpec } from "../testing/cluster.fixture.ts";

const SWEEP = jobId(1);
const ASHA = {
  metric: { name: "loss", goal: "minimize" },
  earlyStopping: { firstRung: 2, divisor: 3 },
} as const;

const readingOf = (values: readonly number[]): MetricReading => ({
  last: { step: 9, value: String(values.at(-1)) },
  rungs: values.map(String),
});

class Search extends TestCluster {
  readonly #rules: SweepRules;

  constructor(rules: SweepRules = ASHA) {
    super();
    this.#rules = rules;
    this.register("a");
    const sweep = { name: "s", file: "", trials: 9, atOnce: 9, ...rules };
    this.must({ kind: "submitSweep", at: this.now, requestId: "sweep", submittedBy: "alice", sweep });
  }

  queued(): JobId {
    const { next = 0, again = [] } = this.state.sweeps.get(SWEEP) ?? {};
    const trial = { sweep: SWEEP, index: again[0]?.first ?? next, parameters: {}, ...this.#rules };
    this.must({ kind: "submitTrial", at: this.now, spec: testSpec({ trial }) });
    return jobId(this.state.newestJob);
  }

  /** Runs the next trial up to the rungs at which it has these values. */
  trial(...values: number[]): JobId {
    const job = this.queued();
    this.run(job, "a");
    this.note(job, values);
    return job;
  }

  note(job: JobId, values: readonly number[], attempt = 1): string {
    return this.apply({ kind: "noteRungs", at: this.now, job, attempt, reading: readingOf(values) }).kind;
  }

  end(job: JobId, values: readonly number[], code = 0): void {
    this.exit(job, "a", code);
    this.must(this.report(job, "a", { kind: "stopped", exits: [], reading: readingOf(values) }));
  }

  resubmit(): void {
    this.must({ kind: "resubmitSweep", at: this.now, requestId: "again", sweep: SWEEP });
  }

  /** The number of values at the first two rungs. A voter that restores the records in any order must agree. */
  entered(): readonly number[] | undefined {
    const records = [...recordsOf(this.state)];
    const reversed = [
      ...records.filter(({ kind }) => kind !== "job"),
      ...records.filter(({ kind }) => kind === "job").toReversed(),
    ];
    const [own, ...restored] = [this.state, restoreState(records, 1), restoreState(reversed, 1)].map(
      (state) => [0, 1].map((rung) => state.standingAtRung(SWEEP, rung, 0).others),
    );
    expect(restored).toEqual([own, own]);
    return own;
  }
}

describe("early stopping", () => {
  it.each([
    ["minimize", 1],
    ["maximize", -1],
  ] as const)("lets the first trial, ties and the best third go on (%s)", (goal, sign) => {
    const search = new Search({ ...ASHA, metric: { name: "loss", goal } });
    const values = [5, 5, 6, 1, Number.NaN, 4, 3, -Infinity];
    expect(values.filter((value) => !search.job(search.trial(sign * value)).stoppedEarly)).toEqual([
      5, 5, 1, 3,
    ]);
  });

  it("cancels a trial at the first rung that it fails, and does not resubmit it", () => {
    const search = new Search();
    search.trial(1, 1);
    const bad = search.trial(2, 0);
    search.end(bad, [2, 0], 143);
    expect(search.job(bad).state).toMatchObject({
      kind: "cancelled",
      reason: "stopped early at step 2: loss 2 ranked 2 of 2",
    });
    expect(search.entered()).toEqual([2, 1]);
    expect(() => search.resubmit()).toThrow("no trial of sweep 1 has failed");
  });

  it("enters nothing for a lost node, and nothing twice after a restart or a resubmit", () => {
    const search = new Search();
    const job = search.trial(1);
    search.expire("a");
    search.register("a", { bootId: "second" });
    search.run(job, "a");
    expect([search.note(job, [1, 1], 1), search.note(job, [7], 2)]).toEqual(["refused", "refused"]);
    search.end(job, [7, 7], 1);
    expect(search.entered()).toEqual([1, 0]);
    search.resubmit();
    expect(search.job(search.trial(8, 3)).reading?.rungs).toEqual(["1", "3"]);
    expect(search.entered()).toEqual([1, 1]);
  });

  it("leaves a trial that has finished its success, and enters its values", () => {
    const search = new Search();
    search.trial(1);
    const fast = search.trial();
    search.end(fast, [2, 2]);
    expect(search.job(fast).state.kind).toBe("succeeded");
    expect(search.entered()).toEqual([2, 0]);
  });
});

it("ranks running trials too and NaN last, but only one that succeeded is the best", () => {
  const search = new Search();
  const [diverged, failed, good, running] = [
    search.trial(),
    search.trial(),
    search.trial(),
    search.trial(1e-5),
  ];
  search.end(diverged, [Number.NaN]);
  search.end(failed, [0], 1);
  const trials = search.state.trialsOf(SWEEP);
  expect(bestTrial(trials.values())).toBeUndefined();
  search.end(good, [0.5]);
  expect(rankTrials(trials.values()).map(({ id }) => id)).toEqual([running, good, failed, diverged]);
  expect(bestTrial(trials.values())?.id).toBe(good);
});

describe("maxFailures", () => {
  it("stops a sweep at the failure that exceeds it, and counts anew after a resubmit", () => {
    const search = new Search({ maxFailures: 1 });
    const [first, second, running, waiting] = [
      search.trial(),
      search.trial(),
      search.trial(),
      search.queued(),
    ];
    search.end(first, [], 1);
    expect(search.job(waiting).state.kind).toBe("queued");
    search.end(second, [], 1);
    expect(search.state.sweeps.get(SWEEP)?.stopped).toContain("maxFailures (1) exceeded");
    expect([running, waiting].map((id) => search.job(id).state.kind)).toEqual(["running", "cancelled"]);
    search.resubmit();
    search.end(running, [], 1);
    expect(search.state.sweeps.get(SWEEP)?.stopped).toBeNull();
  });

  it("ends an array, and releases the jobs that wait for it", () => {
    const cluster = new Search();
    const array = { indexes: indexSet([0, 1, 2]), atOnce: null, maxFailures: 0 };
    cluster.must({
      kind: "submitJob",
      at: cluster.now,
      requestId: "array",
      submittedBy: "alice",
      spec: testSpec(),
      array,
    });
    const cleanUp = cluster.submit({ after: [{ rule: "afternotok", job: jobId(2) }] });
    cluster.run(jobId(3), "a");
    cluster.end(jobId(3), [], 1);
    expect([3, 4, 5, cleanUp].map((id) => cluster.job(id).state.kind)).toEqual([
      "failed",
      "cancelled",
      "cancelled",
      "queued",
    ]);
    expect(cluster.job(cleanUp).state).not.toHaveProperty("waitsFor");
  });
});
