import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { cycle, nextDue } from "../cycle.ts";
import { jobId } from "../../model/ids.ts";
import { UNTRIED, type JobRecord } from "../../model/job/job.ts";
import { Queue } from "../queue/order.ts";
import { simulate } from "./simulate.ts";
import { lagsAt } from "../../state/queue-order.ts";
import type { StateView } from "../../state/state-view.ts";
import { TestCluster, testFacts, testSpec } from "../../state/testing/cluster.fixture.ts";
import { allBranches } from "../../state/indexes/order-index.ts";

const HOUR_MS = 3_600_000;
const NOW = 1_700_000_000_000;

const mostly = <const T>(usual: T, rare: T): fc.Arbitrary<T> =>
  fc.constantFrom(usual, usual, usual, usual, rare);
/** Few values, so that many jobs tie. */
const hours = fc.constantFrom(1, 2, 3, 4, 6, 8, 20, 50);
const specs = fc
  .record({
    name: fc.constantFrom("a", "b", "c", "d"),
    priority: mostly("normal", "high"),
    gpus: mostly(2, 4),
    limit: fc.option(hours, { freq: 2 }),
  })
  .map(({ gpus, limit, ...rest }) =>
    testSpec({
      ...rest,
      shape: { kind: "share", gpus, slots: 1 },
      savesOnNotice: true,
      ...(limit !== null && { maxRunSeconds: limit * 3_600 }),
    }),
  );

function queued(id: number, more: Pick<JobRecord, "spec"> & Partial<JobRecord>): JobRecord {
  const state = { kind: "queued", since: NOW, notBefore: null, because: null } as const;
  const asked = { requestId: `job-${id}`, submittedAt: NOW, queuedFrom: NOW, submittedBy: "alice" };
  return { id: jobId(id), ...asked, state, ...UNTRIED, ...more };
}

const usedIn = (count: number) => ({
  runSeconds: count * 3_600,
  gpuSeconds: 0,
  slotSeconds: 0,
  evictions: 0,
});

function cluster(): TestCluster {
  const made = new TestCluster();
  made.register("dev1", { gpus: 4 });
  return made;
}

/** Reads the view with its index, and again as a plain list of lines. */
function expectSameWithoutIndex(view: StateView, read: () => unknown): void {
  const indexed = read();
  const plain = vi.spyOn(view, "indexedQueue");
  plain.mockReturnValue({ index: null, unindexed: [...view.jobClasses()] });
  expect(indexed).toEqual(read());
  plain.mockRestore();
}

describe("the index of the queue's order", () => {
  it("hands out the same jobs with the same lags as the plain order, while jobs come and end", async () => {
    const instants = hours.map((count) => NOW + count * HOUR_MS);
    const jobs = fc.record({
      spec: specs,
      submittedBy: mostly("alice", "bob"),
      queuedFrom: instants,
      hasDeadline: mostly(false, true),
      hasRun: fc.option(hours, { freq: 2 }),
      endsAfter: fc.option(hours, { freq: 2 }),
    });
    const answers = fc.array(fc.constantFrom("place", "refuse", "pass"), { minLength: 1 });
    const queues = fc.array(jobs, { maxLength: 80, size: "max" });
    await fc.assert(
      fc.property(queues, fc.array(specs, { maxLength: 3 }), answers, (given, arrays, said) => {
        const on = cluster();
        const { state } = on;
        for (const spec of arrays) on.submitArray(2, null, spec);
        const order = (): unknown => {
          const lagOf = lagsAt(state, NOW);
          const queue = new Queue(allBranches(state.indexedQueue()), lagOf);
          const served: string[] = [];
          for (let job = queue.next(); job !== null; job = queue.next()) {
            served.push(`${job.id} ${lagOf(job)}`);
            const answer = said[job.id % said.length];
            if (answer === "refuse" || answer === "pass") queue[answer]();
          }
          return served;
        };
        const records = given.map(({ hasDeadline, hasRun, endsAfter, ...rest }, nth) => {
          const spec = { ...rest.spec, ...(hasDeadline && { deadline: 2 * NOW }) };
          return {
            job: queued(100 + nth, { ...rest, spec, ...(hasRun !== null && { used: usedIn(hasRun) }) }),
            endsAfter,
          };
        });
        for (const { job } of records) state.putJob(job);
        for (const { job, endsAfter } of records) {
          if (endsAfter === null) continue;
          state.putJob({ ...job, state: { kind: "succeeded", endedAt: NOW }, used: usedIn(endsAfter) });
          expectSameWithoutIndex(state, order);
        }
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it("changes neither the next decision nor its time, throughout a workload", async () => {
    const jobs = fc.tuple(specs, hours, hours).map(([spec, at, run]) => ({
      spec,
      submitAt: at * HOUR_MS,
      runMs: Math.min(run * HOUR_MS, (spec.maxRunSeconds ?? Infinity) * 500),
      checkpointEveryMs: HOUR_MS,
    }));
    const options = { token: () => "" };
    const onDecided = (view: StateView, now: number): void =>
      expectSameWithoutIndex(view, () => {
        const due = nextDue(view, now);
        return [cycle(view, now, options), due, cycle(view, due ?? now, options)];
      });
    const nodes = ["dev1", "dev2"].map((name) => testFacts(name, { gpus: 4 }));
    await fc.assert(
      fc.property(fc.array(jobs, { minLength: 30, maxLength: 40 }), (workload) => {
        expect(simulate(nodes, workload, { ...options, onDecided })).toHaveLength(workload.length);
      }),
      { seed: 1, numRuns: 4 },
    );
  });

  it("looks at few of 2,000 jobs with different time limits when the shortest does not fit", () => {
    const { state } = cluster();
    for (let id = 1; id <= 2_000; id++)
      state.putJob(queued(id, { spec: testSpec({ maxRunSeconds: 9_000 - id }) }));
    const lagOf = vi.fn<(job: JobRecord) => number>(lagsAt(state, NOW));
    const queue = new Queue(allBranches(state.indexedQueue()), lagOf);
    expect(queue.next()?.id).toBe(2_000);
    queue.refuse();
    expect(queue.next()).toBeNull();
    expect(lagOf.mock.calls.length).toBeLessThan(100);
  });
});
