import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE } from "../cycle.fair-pool.fixture.ts";
import { orderByArrival, plan, preemptOnlyByPriority } from "../cycle.fixture.ts";
import type { JobId } from "../../model/ids.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { gpusRequestedBy } from "../../model/queueing/quota.ts";
import { PreemptionCandidates } from "./candidates.ts";

// No job here ends by itself, so no fault is hidden by the mere passing of time.

const RUNS = { numRuns: 40 };
const specs = (...choices: Partial<JobSpec>[]) => fc.constantFrom(...choices);
const users = fc.constantFrom("ada", "ada", "bob", "cy");
const nodeCounts = fc.constantFrom(1, 1, 2);

/** Lets the minutes pass, and the jobs end that have reached their time limit. */
function pass(pool: FairPool, minutes: number): void {
  pool.after(minutes);
  for (const { id } of Array.from(pool.state.endingJobs())) pool.stop(id);
  pool.after(0);
}

describe("in a fair pool", () => {
  it("a reserved job starts once the jobs before its reservation have gone", async () => {
    const later = fc.record({
      user: users,
      gpus: fc.constantFrom(1, 2, 3, 4, 8),
      nodeCount: nodeCounts,
      spec: specs(ON_NOTICE, ON_NOTICE, ON_NOTICE, {}),
    });
    const property = fc.property(
      fc.integer({ min: 2, max: 3 }),
      fc.array(later, { minLength: 5, maxLength: 10 }),
      (nodes, jobs) => {
        const pool = new FairPool(nodes, 0);
        orderByArrival(pool);
        const obstacle = pool.runOn("dev1", "ada", 1);
        const wide = pool.ask("dan", 8, { nodeCount: nodes });
        pool.after(11);
        expect(findReservation(pool.job(wide))?.kind).toBe("future");
        for (const { user, gpus, nodeCount, spec } of jobs) {
          pool.ask(user, gpus, { ...spec, nodeCount });
          pool.after(2);
        }
        pool.finish(obstacle);
        pool.after(0);
        expect(pool.job(wide).state.kind).toBe("running");
      },
    );
    await fc.assert(property, RUNS);
  });

  it("a preemption leaves few GPUs idle, or its victims are back within about an hour", async () => {
    const later = fc.record({
      user: users,
      gpus: fc.constantFrom(1, 1, 2, 8),
      spec: specs({}, ON_NOTICE, { name: "trial" }, { ...ON_NOTICE, name: "trial" }),
      limit: specs({}, {}, { maxRunSeconds: 300 }, { maxRunSeconds: 3_600 }, { maxRunSeconds: 172_800 }),
    });
    let returns = 0;
    const property = fc.property(
      specs({}, ON_NOTICE),
      fc.array(later, { minLength: 2, maxLength: 5 }),
      (second, jobs) => {
        const pool = new FairPool(4, 0);
        // So each user's "trial" is expected to be short.
        for (const user of ["ada", "bob", "cy"]) pool.finish(pool.runOn("dev1", user, 1, { name: "trial" }));
        pool.runOn("dev1 dev2 dev3", "ada", 8, ON_NOTICE);
        pool.runOn("dev4", "ada", 8, second);
        pool.after(240);
        for (const { user, gpus, spec, limit } of jobs) {
          pool.ask(user, gpus, { ...spec, ...limit });
          pass(pool, 5);
        }
        const preemptions = pool.log.filter((command) => command.kind === "makeRoom");
        for (let round = 0; round < 15; round++) pass(pool, 5);

        const sizeOf = (job: JobId) => gpusRequestedBy(pool.job(job).spec);
        const placements = pool.log.filter((command) => command.kind === "placeGang");
        for (const { at, job, victims } of preemptions) {
          const equals = victims.filter(({ rule }) => rule === "fairShare" || rule === "longJob");
          const idle = equals.reduce((sum, victim) => sum + sizeOf(victim.job), -sizeOf(job));
          if (idle <= Math.max(7, sizeOf(job))) continue;
          returns++;
          for (const victim of equals) {
            const next = placements.find((one) => one.job === victim.job && one.attempt > victim.attempt);
            expect((next?.at ?? Infinity) - at).toBeLessThan(75 * MINUTE_MS);
          }
        }
      },
    );
    await fc.assert(property, RUNS);
    expect(returns).toBeGreaterThan(3);
  });
});

describe("when many urgent jobs preempt in one plan", () => {
  const NODES = ["bare1", "bare2", "docker1", "docker2"];
  const running = fc.record({ gpus: fc.constantFrom(2, 4, 8), nodeCount: nodeCounts, minutes: fc.nat(20) });
  const urgent = fc.record({
    gpus: fc.constantFrom(4, 8),
    nodeCount: nodeCounts,
    spec: specs({}, { container: { image: "train" } }),
  });
  const fullPools = fc.record({
    low: fc.array(running, { minLength: 8, maxLength: 10 }),
    high: fc.array(urgent, { minLength: 3, maxLength: 6 }),
  });

  function fill({ low, high }: typeof fullPools extends fc.Arbitrary<infer Drawn> ? Drawn : never) {
    const pool = new FairPool(0, null);
    const withoutDocker = { volumes: [{ kind: "container", missing: "no Docker" }] } as const;
    for (const name of NODES) pool.register(name, { ...(name.startsWith("bare") && withoutDocker) });
    preemptOnlyByPriority(pool);
    for (const { gpus, nodeCount, minutes } of low) {
      pool.ask("ada", gpus, { nodeCount, priority: "low" });
      pool.after(minutes);
    }
    for (const { gpus, nodeCount, spec } of high)
      pool.ask("bob", gpus, { ...spec, nodeCount, priority: "high" });
    return pool;
  }

  it("no job reserves a node that its filters refuse", async () => {
    const reserved = (await fc.sample(fullPools, RUNS)).flatMap((drawn) => {
      const pool = fill(drawn);
      const preemptions = plan(pool).filter((command) => command.kind === "makeRoom");
      const withImage = preemptions.filter(({ job }) => pool.job(job).spec.container !== undefined);
      return withImage.flatMap((command) => command.room.map(({ node }) => node));
    });
    expect(new Set(reserved)).toEqual(new Set(["docker1", "docker2"]));
  });

  it("cached and fresh searches agree", async () => {
    const property = fc.property(fullPools, (drawn) => {
      const pool = fill(drawn);
      const cached = plan(pool);
      const reuse = vi.spyOn(PreemptionCandidates.prototype, "reuseFor").mockReturnValue(false);
      const fresh = plan(pool);
      reuse.mockRestore();
      expect(cached).toEqual(fresh);
    });
    await fc.assert(property, RUNS);
  });
});
