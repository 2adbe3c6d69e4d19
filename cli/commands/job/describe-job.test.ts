import { expect, it } from "vitest";
import { job } from "../../client/test-mesh.fixture.ts";
import { describeJob } from "./describe-job.ts";

const hour = 3_600_000;

it("a job that loses its nodes is told how often to save its work", () => {
  expect(describeJob(job({}))).not.toContain("evictions");
  const evicted = job({ evictions: 3, lostMs: (4 / 3) * hour, ranMs: 6 * hour, saveGapMs: hour });
  const text = describeJob(evicted);
  expect(text).toMatch(/^evictions +3, one every 2h; 1h20m of work lost$/m);
  expect(text).toMatch(
    /^best to save +every 15m if a save takes 1m, every 33m if a save takes 5m; now it saves every 1h$/m,
  );
});

it("a job that has lost no work with its nodes is not told to save more often", () => {
  const text = describeJob(job({ evictions: 3, lostMs: 0, ranMs: 6 * hour }));
  expect(text).toMatch(/^evictions +3, one every 2h; no work lost$/m);
  expect(text).not.toContain("best to save");
});
