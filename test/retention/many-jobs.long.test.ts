import { afterEach, expect, it } from "vitest";
import { cleanUp } from "../../daemon/agent/testing/agent.fixture.ts";
import { runManyJobs } from "./many-jobs.ts";

/** Syncing costs nothing there. */
process.env["TMPDIR"] = "/dev/shm";
afterEach(cleanUp);

it("stays at its size over 30,000 jobs, on the disk and in memory", async () => {
  const limitBytes = 60_000_000;
  const { mostBytes, heapBytes, lost, models } = await runManyJobs({
    jobs: 30_000,
    limitBytes,
    lookEvery: 600,
  });
  expect(models).toBe(300);
  expect(lost).toEqual([]);
  expect(mostBytes).toBeLessThan(limitBytes + 15_000_000);
  // What a voter keeps of each ended job: its number, name and outcome.
  expect(heapBytes[1] - heapBytes[0]).toBeLessThan(27_000 * 1_600);
});
