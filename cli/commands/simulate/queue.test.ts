import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import type { Comparison } from "./comparison.ts";

const bench = new TestBench();

/** A line of sacct. Times are in hours from 2026-11-15. */
function record(submit: number, start: number, hours: number, gpus: number): string {
  const times = [submit, start].map((hour) => Date.UTC(2026, 10, 15, hour) / 1_000);
  return [submit + 1_000, `user${gpus}`, ...times, hours * 3_600, "UNLIMITED", `gres/gpu=${gpus}`].join("|");
}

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
    expect(recorded.stdout).toMatch(/under an hour.* 2\.0 +500\.0 +500\.0 +1\.0\n/);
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

  it("shows on stderr how far a long run is", async () => {
    let now = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 60_000));
    onTestFinished(() => clock.mockRestore());
    const { stderr } = await simulate("trace.csv", "--format", "muri", "--output", "json");
    expect(stderr).toContain("preemption: fair: 1 of 2 jobs ended");
    expect(stderr).toContain("policy gpumesh: 1 of 2 jobs ended");
  });

  describe("with a busy day from sacct", () => {
    const day = Array.from({ length: 24 }, (_, hour) =>
      record(hour, hour + 1, 2 + (hour % 3), 5 + (hour % 2)),
    );
    const run = async (more: readonly string[], ...flags: readonly string[]): Promise<string> => {
      const file = join(folder, "jobs.txt");
      writeFileSync(
        file,
        ["JobID|User|Submit|Start|ElapsedRaw|Timelimit|AllocTRES", ...day, ...more].join("\n"),
      );
      const ran = await bench.run([
        "simulate",
        "queue",
        "--trace",
        file,
        "--format",
        "sacct",
        "--cluster",
        "2x8",
        ...flags,
      ]);
      return ran.stdout;
    };
    const compareWith = async (...more: readonly string[]): Promise<Comparison> =>
      (JSON.parse(await run(more, "--output", "json")) as { comparison: Comparison }).comparison;

    it("prints the period, and the real delay beside the models'", async () => {
      const text = await run([]);
      expect(text).toMatch(/SLURM WITH QOS +RECORDED\n/);
      expect(text).toMatch(/all jobs: mean.* 60\.0\n/);
      expect(text).toContain("Period: 2026-11-15T00:00:00 to 2026-11-16T00:45:00");
    });

    it("changes no metric for early jobs that ended as the day began", async () => {
      const early = Array.from({ length: 12 }, (_, index) => record(-10 * (index + 1), -10, 10, 1));
      expect(await compareWith(...early)).toEqual({ ...(await compareWith()), endedJobs: 12 });
    });

    it("lets early jobs hold GPUs for the rest of their time, and counts no delay of theirs", async () => {
      const plain = await compareWith();
      const running = await compareWith(record(-300, -100, 105, 16));
      expect(running).toMatchObject({
        earlyJobs: 1,
        period: plain.period,
        recorded: plain.recorded,
        off: { wide: null },
      });
      expect(running.slurm.all).toBeGreaterThan(Number(plain.slurm.all) + 240);
      expect(running.slurm.all).toBeLessThan(Number(plain.slurm.all) + 360);
      expect(await compareWith(record(-300, 5, 1, 1))).toMatchObject({
        earlyJobs: 1,
        recorded: plain.recorded,
      });
    });

    it("stretches the period for no stray job before or after the day", async () => {
      const { period, slurm } = await compareWith();
      const strays = [-400, -300, 300, 400].map((hour) => record(hour, hour, 1, 1));
      expect(slurm.idle).toBeGreaterThan(0);
      expect(await compareWith(...strays)).toMatchObject({ period, slurm: { idle: slurm.idle } });
    });
  });

  it.each([["0.6"], ["101"], ["60", "--policy", "fifo"]])("refuses --resumable %s", async (...words) => {
    expect(await simulate("trace.csv", "--format", "muri", "--resumable", ...words)).toMatchObject({
      exitCode: 2,
    });
  });

  it.each(["0x8", "8x0", "8*4", "32", "200000x8"])("says that --cluster %s is no size", async (size) => {
    const { stderr } = await simulate("trace.csv", "--format", "muri", "--cluster", size);
    expect(stderr).toContain(`--cluster "${size}": give a size`);
  });

  it.each(["sacct", "swf", "philly", "teams"])("names the real format for --format %s", async (format) => {
    expect((await simulate("trace.csv", "--format", format)).stderr).toContain("give --format muri");
    expect((await simulate("history.json", "--format", format)).stderr).toContain("give --format gpumesh");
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
