import { expect, it } from "vitest";
import { FairPool, ON_NOTICE } from "./cycle.fair-pool.fixture.ts";

it("a gang that was preempted fifty times has a record of under 20 kB", () => {
  const pool = new FairPool(4, 0);
  const job = pool.runOn("dev1 dev2", "ada", 8, ON_NOTICE);
  pool.runOn("dev3 dev4", "ada", 8);
  for (let count = 1; count <= 50; count++) {
    const test = pool.ask("bob", 1, { maxRunSeconds: 3_600 });
    // The minimum run time doubles after every three preemptions.
    pool.after(5 + 2 ** Math.floor(count / 3));
    pool.finish(test);
    pool.after(0);
  }
  expect(pool.job(job).attempts).toBe(51);
  expect(JSON.stringify(pool.job(job)).length).toBeLessThan(20_000);
});
