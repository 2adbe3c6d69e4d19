import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { Heap } from "./heap.ts";
import { startTimesOf, type StartTimes } from "./start-times.ts";

const HOUR_S = 3_600;

/** One node, whose jobs take all of it. Those that have ended used half of their limits. */
class Pool {
  readonly cluster = new TestCluster();

  constructor() {
    this.cluster.register("dev1");
    const earlier = this.run(2);
    this.cluster.skip(HOUR_S * 1_000);
    this.cluster.exit(earlier, "dev1");
    this.cluster.stop(earlier);
    this.cluster.skip(1_000 * HOUR_S * 1_000);
  }

  submit(limitH: number | null, user = "alice"): JobId {
    const limit = limitH === null ? {} : { maxRunSeconds: limitH * HOUR_S };
    return this.cluster.submit({ shape: { kind: "share", gpus: 8, slots: 1 }, ...limit }, undefined, user);
  }

  run(limitH: number | null): JobId {
    const id = this.submit(limitH, "bob");
    this.cluster.run(id, "dev1");
    return id;
  }

  timesOf(id: JobId): StartTimes | null {
    return startTimesOf(this.cluster.state, this.cluster.job(id), this.cluster.now);
  }

  /** The middle of the narrower interval. */
  hoursUntil(id: JobId): number {
    const { from = NaN, to = NaN } = this.timesOf(id)?.half ?? {};
    return ((from + to) / 2 - this.cluster.now) / HOUR_S / 1_000;
  }
}

it("adds up what runs and what goes first, by how much of their limits jobs have used", () => {
  const pool = new Pool();
  pool.run(10);
  const [large, small] = [pool.submit(8), pool.submit(4)];
  expect(pool.hoursUntil(small)).toBeCloseTo(5, 1);
  expect(pool.hoursUntil(large)).toBeCloseTo(7, 1);
});

it("expects more small jobs from somebody who keeps submitting them, and only larger jobs wait for those", () => {
  const pool = new Pool();
  for (let hour = 0; hour < 40; hour++) {
    pool.cluster.cancel(pool.submit(1));
    pool.cluster.skip(HOUR_S * 1_000);
  }
  pool.run(10);
  const [small, large] = [pool.submit(1, "carol"), pool.submit(8, "dan")];
  expect(pool.hoursUntil(small)).toBeCloseTo(5, 1);
  expect(pool.hoursUntil(large)).toBeGreaterThan(10);
});

it("says nothing behind a job without a time limit", () => {
  const pool = new Pool();
  pool.run(null);
  expect(pool.timesOf(pool.submit(1))).toBeNull();
});

it("a heap gives its values in the order of their numbers", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer()), (numbers) => {
      const heap = new Heap<number>();
      for (const number of numbers) heap.add(number, number);
      for (const number of numbers.toSorted((a, b) => a - b)) {
        expect(heap.first?.value).toBe(number);
        heap.removeFirst();
      }
      expect(heap.first).toBeUndefined();
    }),
  );
});
