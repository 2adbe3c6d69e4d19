import { expect, it } from "vitest";
import { FairPool, MINUTE_MS, ON_NOTICE, ON_TIMER } from "./cycle.fair-pool.fixture.ts";
import { gpus, orderByArrival } from "./cycle.fixture.ts";
import { asSubmitted } from "./explain/decision.ts";
import { announceTurn } from "./explain/fair-preemption.ts";
import { startTimesOf } from "./explain/start/start-times.ts";
import type { JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";

const FOUR_HOURS = { maxRunSeconds: 14_400 };

/** Each node has one job of ada, ten minutes younger than the one before. */
function fill(spec: Partial<JobSpec>, nodes = 2): FairPool {
  const pool = new FairPool(nodes);
  for (let node = 1; node <= nodes; node++) {
    if (node > 1) pool.after(10);
    pool.runOn(`dev${node}`, "ada", 8, spec);
  }
  return pool;
}

/** The 90 % interval, in whole minutes from now. */
function estimate(pool: FairPool, job: JobId): readonly number[] | undefined {
  const interval = startTimesOf(pool.state, pool.job(job), pool.now)?.nineInTen;
  return interval && [interval.from, interval.to].map((at) => Math.round((at - pool.now) / MINUTE_MS));
}

it.each([FOUR_HOURS, {}])("the estimate lasts from the turn to the end of the grace period: %j", (limit) => {
  const pool = fill({ ...ON_NOTICE, ...limit, stopGrace: "2m" });
  const job = pool.ask("bob", 4);
  expect(estimate(pool, job)).toEqual([20, 22]);
  pool.after(20, "stay");
  expect(pool.stops).toEqual([`1 for ${job} by fairShare`]);
  expect(estimate(pool, job)).toEqual([0, 2]);
});

it("a job that is only planned gets the turn that it gets when submitted", () => {
  const pool = fill(ON_NOTICE);
  const spec = { ...pool.job(1).spec, ...gpus(4) };
  const planned = startTimesOf(pool.state, asSubmitted(pool.state, spec, "bob", pool.now), pool.now);
  expect(planned).not.toBeNull();
  expect(startTimesOf(pool.state, pool.job(pool.ask("bob", 4)), pool.now)).toEqual(planned);
});

it("a job that ends before the turn makes the estimate earlier", () => {
  const pool = fill({ ...ON_NOTICE, maxRunSeconds: 900 });
  expect(estimate(pool, pool.ask("bob", 4))?.[1]).toBeLessThan(10);
});

it("the estimate allows for the time between two marks, and is absent before the first", () => {
  const pool = fill({ ...ON_TIMER, ...FOUR_HOURS, stopGrace: "1m" });
  const job = pool.ask("bob", 4);
  expect(estimate(pool, job)).toBeUndefined();
  pool.save(pool.job(1).id);
  expect(estimate(pool, job)).toEqual([20, 31]);
});

it("a job that marks several times a minute gives an estimate, until its marks stay away", () => {
  const pool = new FairPool(1);
  const marking = { ...ON_TIMER, ...FOUR_HOURS, stopGrace: "1m" } as const;
  const victim = pool.runOn("dev1", "ada", 4, marking);
  pool.runOn("dev1", "ada", 4, FOUR_HOURS);
  const job = pool.ask("bob", 4);
  for (let mark = 1; mark <= 4; mark++) {
    pool.after(0.25);
    pool.save(victim);
  }
  expect(estimate(pool, job)).toEqual([29, 31]);
  pool.after(2);
  expect(estimate(pool, job)).toBeUndefined();
});

it("two jobs count on one victim only if it frees enough for both", () => {
  const pool = fill({ ...ON_NOTICE, ...FOUR_HOURS }, 3);
  const jobs = ["bob", "cy", "dee", "eve", "fay"].map((user) => pool.ask(user, 4, FOUR_HOURS));
  expect(jobs.map((job) => estimate(pool, job)?.[0])).toEqual([10, 10, 20, 20, undefined]);
  const isAnnounced = (job: JobId) => announceTurn(pool.state, pool.job(job), pool.now) !== "";
  expect(jobs.map(isAnnounced)).toEqual([true, true, true, true, false]);
  const running = () => jobs.filter((job) => pool.where(job) !== "queued");
  pool.after(10);
  expect(running()).toEqual(jobs.slice(0, 2));
  pool.after(10);
  expect(running()).toEqual(jobs.slice(0, 4));
});

it("the turn comes with the first possible victim, even if another user holds more", () => {
  const pool = fill(ON_NOTICE);
  for (const node of ["dev3", "dev4", "dev5"]) {
    pool.register(node);
    pool.runOn(node, "cy", 8, ON_NOTICE);
  }
  const job = pool.ask("bob", 4, FOUR_HOURS);
  expect(estimate(pool, job)?.[0]).toBe(20);
  pool.after(20);
  expect(pool.stops).toEqual([`1 for ${job} by fairShare`]);
});

it("a job with a reservation does not wait for preemptible backfill", () => {
  const pool = new FairPool(2);
  orderByArrival(pool);
  pool.runOn("dev1", "ada", 1, { maxRunSeconds: 3_600 });
  const wide = pool.ask("bob", 8, { nodeCount: 2 });
  pool.after(11);
  const backfill = pool.ask("ada", 4, { ...ON_NOTICE, maxRunSeconds: 86_400 });
  pool.after(0);
  expect(pool.job(backfill).state.kind).toBe("running");
  expect(estimate(pool, wide)?.[1]).toBeLessThan(70);
});
