import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestBench, type Ran } from "../../cli.fixture.ts";

const bench = new TestBench();

describe("gpumesh simulate queue", () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "gpumesh-simulate-"));
    writeFileSync(join(folder, "trace.csv"), "num_gpu,submit_time,duration\n8,0,3600000\n4,0,3600000\n");
    const specJson = JSON.stringify({
      shape: { kind: "share", gpus: 4 },
      checkpoint: {},
      savesOnNotice: true,
    });
    const hog = { submittedBy: "ann", submittedAtMs: 0, ranMs: 36_000_000, specJson };
    const colleague = { submittedBy: "bob", submittedAtMs: 6_000_000, ranMs: 300_000, specJson };
    writeFileSync(join(folder, "history.json"), JSON.stringify({ jobs: [colleague, hog, hog] }));
    writeFileSync(join(folder, "bad.csv"), "num_gpu,submit_time,duration\n8,0,long\n");
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  const simulate = async (file: string, ...more: readonly string[]): Promise<Ran> =>
    bench.run(["simulate", "queue", "--trace", join(folder, file), "--cluster", "1x8", ...more]);

  it("prints the metrics as JSON", async () => {
    const { stdout } = await simulate(
      "trace.csv",
      "--format",
      "muri",
      "--policy",
      "fifo",
      "--output",
      "json",
    );
    expect(JSON.parse(stdout)).toEqual({
      policy: "fifo",
      jobs: 2,
      finished: 2,
      avgJctS: 5_415,
      p99JctS: 7_220,
      avgWaitS: 1_805,
      makespanS: 7_220,
      jain: expect.any(Number) as number,
      worstFtf: expect.any(Number) as number,
      lostGpuS: 0,
    });
    expect((await simulate("trace.csv", "--format", "muri", "--durations", "known")).stdout).toMatch(
      /^policy +gpumesh\njobs +2 of 2/,
    );
  });

  it("compares fair preemption, its absence and Slurm's rules, and says what it assumes", async () => {
    const recorded = await simulate("history.json", "--format", "gpumesh");
    expect(recorded.stdout).toMatch(/under an hour.* 2\.0 +500\.0 +500\.0\n/);
    expect(recorded.stdout).not.toContain("Assumed");
    const none = await simulate("history.json", "--format", "gpumesh", "--resumable", "0");
    expect(none.stdout).toMatch(/under an hour.* 500\.0 +500\.0 +500\.0\n/);
    expect((await simulate("trace.csv", "--format", "muri")).stdout).toContain("Assumed: 60 %");
  });

  it("adds the comparison to the JSON of the default policy", async () => {
    const json = async (...more: readonly string[]): Promise<object> =>
      JSON.parse(
        (await simulate("history.json", "--format", "gpumesh", "--output", "json", ...more)).stdout,
      ) as object;
    expect(await json()).toMatchObject({
      ...(await json("--policy", "gpumesh")),
      comparison: { fair: { short: 2 }, off: { short: 500 }, slurm: { short: 500 }, resumableJobs: 3 },
    });
  });

  it.each([["0.6"], ["101"], ["60", "--policy", "fifo"]])("refuses --resumable %s", async (...words) => {
    expect(await simulate("trace.csv", "--format", "muri", "--resumable", ...words)).toMatchObject({
      exitCode: 2,
    });
  });

  it("says what does not fit, and which choices there are", async () => {
    const { stderr, exitCode } = await simulate("bad.csv", "--format", "muri");
    expect([stderr, exitCode]).toEqual([
      `gpumesh: ${join(folder, "bad.csv")}:2:5: duration is "long": expected a number from 0\n`,
      2,
    ]);
    expect((await simulate("none.csv", "--format", "muri")).stderr).toMatch(
      /cannot read .*none\.csv: ENOENT/,
    );
    expect((await simulate("trace.csv", "--format", "slurm")).stderr).toContain("muri, philly, swf, gpumesh");
    expect((await simulate("trace.csv", "--format", "muri", "--policy", "best")).stderr).toContain(
      "gpumesh, arrival, fifo, sjf, srsf, tiresias, themis, easy",
    );
  });
});
