import { afterEach, expect, it } from "vitest";
import { cleanUp } from "../../daemon/agent/testing/agent.fixture.ts";
import { runManyJobs } from "./many-jobs.ts";

/** Syncing costs nothing there. */
process.env["TMPDIR"] = "/dev/shm";
afterEach(cleanUp);

it("stays at its size over 100,000 jobs, on the disk and in memory", async () => {
  const limitBytes = 200_000_000;
  const { mostBytes, heapBytes, lost, models } = await runManyJobs({
    jobs: 100_000,
    limitBytes,
    lookEvery: 2_000,
  });
  expect(models).toBe(1_000);
  expect(lost).toEqual([]);
  expect(mostBytes).toBeLessThan(limitBytes + 50_000_000);
  // What a voter keeps of each ended job: its number, name and outcome.
  expect(heapBytes[1] - heapBytes[0]).toBeLessThan(90_000 * 1_600);
});
