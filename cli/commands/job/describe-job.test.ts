import { expect, it } from "vitest";
import { NO_GOODPUT } from "../../../model/metrics/goodput.ts";
import { attempt, job } from "../../client/test-mesh.fixture.ts";
import { describeJob } from "./describe-job.ts";

const HOUR = 3_600_000;

it("a job that loses its nodes is told how often to save its work", () => {
  expect(describeJob(job({}))).not.toContain("interruptions");
  const evicted = job({ evictions: 3, lostMs: (4 / 3) * HOUR, ranMs: 6 * HOUR, saveGapMs: HOUR });
  const text = describeJob(evicted);
  expect(text).toMatch(/^interruptions +3, one every 2h; 1h20m of work lost$/m);
  expect(text).toMatch(
    /^best to save +every 15m if a save takes 1m, every 33m if a save takes 5m; now it saves every 1h$/m,
  );
});

it("a job that has lost no work with its nodes is not told to save more often", () => {
  const text = describeJob(job({ evictions: 3, lostMs: 0, ranMs: 6 * HOUR }));
  expect(text).toMatch(/^interruptions +3, one every 2h; no work lost$/m);
  expect(text).not.toContain("best to save");
});

it("the time for which a job was paused is not lost work", () => {
  const goodput = { ...NO_GOODPUT, pausedMs: HOUR, repeatedMs: HOUR / 6, usefulMs: HOUR };
  const text = describeJob(job({ evictions: 1, lostMs: (7 / 6) * HOUR, ranMs: 3 * HOUR, goodput }));
  expect(text).toContain("; 10m of work lost");
});

it("the advice is for the time that the job's save has taken", () => {
  const text = describeJob(job({ evictions: 3, lostMs: HOUR, ranMs: 6 * HOUR, saveMs: 15_000 }));
  expect(text).toMatch(/^best to save +every 7m, since a save takes 15s$/m);
});

it.each([
  ["before the job's first eviction", { evictions: 0, ranMs: 1_000 }, "none yet", "15m"],
  [
    "if the job has had more luck",
    { evictions: 1, lostMs: HOUR, ranMs: 9 * HOUR },
    "1, one every 9h; 1h of work lost",
    "15m",
  ],
  [
    "only if the job has not had less",
    { evictions: 4, lostMs: HOUR, ranMs: 2 * HOUR },
    "4, one every 30m; 1h of work lost",
    "8m",
  ],
])("the advice goes by the pool %s", (_, own, evictions, every) => {
  const text = describeJob(job({ ...own, saveMs: 60_000, poolEvictions: 50, poolRanMs: 100 * HOUR }));
  expect(text).toContain(`  ${evictions}; pool average without preemptions: one every 2h\n`);
  expect(text).toContain(`  every ${every}, since a save takes 1m\n`);
});

it("a job with fifty attempts lists its newest ten, and says where the others are", () => {
  const attempts = Array.from({ length: 50 }, (_, nth) => attempt({ number: nth + 1, outcome: "preempted" }));
  const text = describeJob(job({ attempts }));
  expect(text.match(/^\d+(?= .* preempted)/gm)?.map(Number)).toEqual([
    41, 42, 43, 44, 45, 46, 47, 48, 49, 50,
  ]);
  expect(text).toContain("gpumesh job show 7 --output json");
  expect(describeJob(job({ attempts: attempts.slice(0, 10) }))).not.toContain("--output json");
});
