import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import type { CreateSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateSweepRequest.ts";
import { attempt, failure, job } from "../../client/test-mesh.fixture.ts";
import { pickFrom } from "./metric.ts";
import { PatternReader, type Reading } from "../../../runtime/pattern-reader.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

const sweep = {
  id: 9,
  name: "search",
  trials: 6,
  atOnce: 2,
  trialsByState: { succeeded: 3, running: 2 },
  submittedBy: "alice",
};

function trial(id: number, LR: string): ReturnType<typeof job> {
  const of = { sweepId: 9, index: id - 10, parameters: { LR } };
  return job({ id, state: "succeeded", trial: of, attempts: [attempt({ outcome: "succeeded" })] });
}

describe("gpumesh sweep", () => {
  it("sends the same request for the same file, unless --again asks for a new sweep", async () => {
    const requests: string[] = [];
    await bench.serve({
      CreateSweep: ({ request }, reply) => {
        const isKnown = requests.includes(request.requestId);
        requests.push(request.requestId);
        reply(null, { jobId: 9, faults: [], ageMs: isKnown ? 100_000 : 0 });
      },
      GetSweep: (_, reply) => reply(null, { ...sweep, submittedAtMs: 1_777_636_800_000 }),
    });
    const file = join(bench.folder, "sweep.yaml");
    writeFileSync(file, "name: search");
    const told: boolean[] = [];
    for (const again of [[], [], ["--again"]]) {
      const { stdout, stderr } = await gpumesh("sweep", "create", "-f", file, ...again);
      expect(stdout).toBe("9\n");
      told.push(
        stderr.startsWith(
          "Sweep 9 was already created from the same file at 2026-05-01T12:00:00Z, so nothing was",
        ),
      );
    }
    expect(told).toEqual([false, true, false]);
    expect(requests[1]).toBe(requests[0]);
    expect(requests[2]).not.toBe(requests[0]);
  });

  it("is another sweep if other files match its pattern", async () => {
    const requests: CreateSweepRequest__Output[] = [];
    await bench.serve({
      CreateSweep: ({ request }, reply) => {
        requests.push(request);
        reply(null, { jobId: 9, faults: [] });
      },
      GetSweep: (_, reply) => reply(null, sweep),
    });
    const path = (name: string): string => join(bench.folder, name);
    writeFileSync(path("sweep.yaml"), 'parameters: {SHARD: {files: "*.tar"}}');
    const create = (): Promise<Ran> => gpumesh("sweep", "create", "-f", path("sweep.yaml"));
    expect((await create()).exitCode).toBe(2);
    for (const name of ["a.tar", "a.tar", "b.tar"]) {
      writeFileSync(path(name), "");
      expect((await create()).stdout).toBe("9\n");
    }
    const [first, again, other] = requests;
    expect(first?.sweepFile).toBe(JSON.stringify({ parameters: { SHARD: { values: [path("a.tar")] } } }));
    expect(again?.requestId).toBe(first?.requestId);
    expect(other?.requestId).not.toBe(first?.requestId);
  });

  it("is in the list, which comes in pages", async () => {
    const sweeps = Array.from({ length: 250 }, (_, nth) => ({ ...sweep, id: 250 - nth }));
    await bench.serve({
      ListSweeps: ({ request: { limit, cursor } }, reply) => {
        const left = sweeps.filter(({ id }) => cursor === 0 || id < cursor);
        const more = Math.max(0, left.length - limit);
        reply(null, {
          sweeps: left.slice(0, limit),
          more,
          cursor: more === 0 ? 0 : (left[limit - 1]?.id ?? 0),
        });
      },
    });
    const { stdout, stderr } = await gpumesh("sweep", "list");
    expect(stdout).toMatch(/^ID +NAME .*\n250 +search +\S+ +alice +6, 3 succeeded, 2 running, 1 to come\n/);
    expect(stderr).toBe("220 older entries are not shown: add --limit all\n");
    const all = JSON.parse((await gpumesh("sweep", "list", "--output", "json")).stdout);
    expect([all.sweeps.length, all.sweeps.at(-1).id, all.more]).toEqual([250, 1, 0]);
  });

  it("shows its progress, with the parameters of each trial", async () => {
    await bench.serve({
      GetSweep: (_, reply) => reply(null, sweep),
      ListJobs: (_, reply) => reply(null, { jobs: [trial(11, "0.1")] }),
      GetJob: (_, reply) => reply(null, trial(11, "0.1")),
    });
    expect((await gpumesh("job", "show", "11")).stdout).toMatch(/\nsweep +9: LR=0\.1\n/);
    const { stdout } = await gpumesh("sweep", "show", "9");
    expect(stdout).toMatch(/trials +6, 3 succeeded, 2 running, 1 to come\n/);
    expect(stdout).toMatch(/\n11 +succeeded +0 +LR=0\.1/);
  });

  it("does not rank a trial by a copy of its log that may lack the last value", async () => {
    const trials = [trial(10, "0.1"), trial(11, "0.01")];
    await bench.serve({
      GetSweep: (_, reply) => reply(null, sweep),
      ListJobs: (_, reply) => reply(null, { jobs: trials }),
      GetJob: ({ request }, reply) => reply(null, trials.find(({ id }) => id === request.jobId) ?? job()),
      ReadLog: (call) => {
        call.write({ data: Buffer.from("loss=1\n"), end: true, mayBeTruncated: call.request.jobId === 11 });
        call.end();
      },
    });
    const { stdout } = await gpumesh("sweep", "best", "9", "--metric", "loss", "--output", "json");
    expect(JSON.parse(stdout)).toMatchObject({
      trials: [{ job: { id: 10 } }],
      leftOut: [{ jobId: 11, reason: expect.stringContaining("may lack the last lines") }],
    });
  });

  it("ranks a trial that printed an infinite value last", async () => {
    const trials = [trial(10, "0.1"), trial(11, "0.01")];
    await bench.serve({
      GetSweep: (_, reply) => reply(null, sweep),
      ListJobs: (_, reply) => reply(null, { jobs: trials }),
      GetJob: ({ request }, reply) => reply(null, trials.find(({ id }) => id === request.jobId) ?? job()),
      ReadLog: (call) => {
        call.write({ data: Buffer.from(call.request.jobId === 10 ? "loss=-inf\n" : "loss=1\n"), end: true });
        call.end();
      },
    });
    const { stdout } = await gpumesh("sweep", "best", "9", "--metric", "loss", "--minimize");
    expect(stdout).toMatch(/\n1 +11 .*\n-Infinity +10 /);
  });

  it("names the best trial by a metric in its output", async () => {
    const trials = [trial(10, "0.1"), trial(11, "0.01"), trial(12, "1"), trial(13, "2")];
    await bench.serve({
      GetSweep: (_, reply) => reply(null, sweep),
      ListJobs: (_, reply) => reply(null, { jobs: trials }),
      GetJob: ({ request }, reply) => reply(null, trials.find(({ id }) => id === request.jobId) ?? job()),
      ReadLog: (call) => {
        if (call.request.jobId === 13) {
          call.emit("error", failure(status.NOT_FOUND, "its folder was removed"));
          return;
        }
        const text = { 10: "loss=0.5\nloss=0.3\n", 11: "loss=0.2\n", 12: "diverged\n" }[call.request.jobId];
        // The metric is at the beginning of a line that comes in two pieces.
        const begin = Buffer.from(`${text?.trimEnd()}${" ".repeat(200_000)}`);
        call.write({ offset: 0, data: begin });
        call.write({ offset: begin.length, data: Buffer.from("end\n"), end: true });
        call.end();
      },
    });
    const best = ["sweep", "best", "9", "--metric", "loss=(\\S+)", "--minimize"];
    const { stdout, stderr, exitCode } = await gpumesh(...best);
    expect(stdout.split("\n").slice(1, 3)).toEqual([
      expect.stringMatching(/^0\.2 +11 +LR=0\.01$/),
      expect.stringMatching(/^0\.3 +10 +LR=0\.1$/),
    ]);
    const lost = "the rest of stdout of task-0 (attempt 1) on node node-a is lost: its folder was removed";
    expect(stderr).toBe(
      `1 of 4 trials left out: job 12: nothing in its stdout or stderr matches --metric\n1 of 4 trials left out: job 13: ${lost}\n`,
    );
    expect(exitCode).toBe(1);
    expect(JSON.parse((await gpumesh(...best, "--output", "json")).stdout)).toMatchObject({
      trials: [{ figure: 0.2 }, { figure: 0.3 }],
      leftOut: [{ jobId: 12 }, { jobId: 13, reason: lost }],
    });
    expect(await gpumesh("sweep", "best", "9", "--metric", "(")).toMatchObject({ exitCode: 2 });
    expect((await gpumesh(...best.with(4, "loss"))).stdout).toBe(stdout);
    expect((await gpumesh("sweep", "best", "9")).stderr).toContain("sweep 9 has no metric");
  });

  it.each(["loss", "loss=(.+)"])("finds the metric %s in stderr", async (metric) => {
    await bench.serve({
      GetSweep: (_, reply) => reply(null, sweep),
      ListJobs: (_, reply) => reply(null, { jobs: [trial(10, "0.1")] }),
      GetJob: (_, reply) => reply(null, trial(10, "0.1")),
      ReadLog: (call) => {
        call.write({
          data: Buffer.from(call.request.stream === "STDERR" ? "loss=0.5\n" : "done\n"),
          end: true,
        });
        call.end();
      },
    });
    expect((await gpumesh("sweep", "best", "9", "--metric", metric)).stdout).toMatch(/\n0\.5 +10 /);
  });

  it("ranks by its own metric without reading logs", async () => {
    const of = { sweepId: 9, index: 0, parameters: {} };
    const jobs = [
      job({ id: 11, state: "cancelled", trial: { ...of, value: "NaN", step: 5, stoppedEarly: true } }),
      job({ id: 10, state: "running", trial: { ...of, value: "1e-7", step: 8 } }),
    ];
    await bench.serve({
      GetSweep: (_, reply) =>
        reply(null, {
          ...sweep,
          trialsByState: { running: 1, cancelled: 1 },
          stoppedEarly: 1,
          metric: { name: "loss", goal: "minimize" },
          warning: "the nodes have different images",
          ranking: jobs.toReversed().map(({ id, trial }) => ({ jobId: id, trial })),
        }),
      ListJobs: (_, reply) => reply(null, { jobs }),
    });
    const best = await gpumesh("sweep", "best", "9");
    expect(best.stderr).toBe("warning: the nodes have different images\n");
    expect(best.stdout).toMatch(/\n1e-7 +10 +running +8.*\nNaN +11 +stopped early +5/);
    const { stdout } = await gpumesh("sweep", "show", "9");
    expect(stdout).toContain("6, 1 running, 1 stopped early, 4 to come");
    expect(stdout).toMatch(/\n10 +running +1e-7 .*\n11 +stopped early +NaN/);
  });

  it("is not found by the name of another user's sweep", async () => {
    await bench.serve({
      ListSweeps: (_, reply) => reply(null, { sweeps: [{ ...sweep, submittedBy: "bob" }] }),
    });
    expect((await gpumesh("sweep", "stop", "search")).stderr).toContain(
      "no sweep named search; sweep 9 of bob has that name",
    );
  });

  it.each([
    [0, { succeeded: 1, failed: 5 }, ""],
    [1, { failed: 6 }, ""],
    [1, { succeeded: 1 }, "stopped by alice"],
  ])("is waited for, with exit code %d for %j", async (exitCode, trialsByState, stopped) => {
    await bench.serve({
      GetSweep: (_, reply) => reply(null, { ...sweep, trialsByState, ended: true, stopped }),
      ListJobs: (_, reply) => reply(null, { jobs: [] }),
    });
    expect(await gpumesh("sweep", "wait", "9")).toMatchObject({
      exitCode,
      stdout: expect.stringContaining("search"),
    });
  });
});

describe("a metric", () => {
  function read(text: string, pattern: RegExp): readonly Reading[] {
    const readings: Reading[] = [];
    const reader = new PatternReader(pattern, (reading) => void readings.push(reading));
    reader.push(text);
    reader.end();
    return readings;
  }

  it.each([
    ["loss=1e-05", /loss=([0-9.]+)/, 1e-5],
    ["loss=2.5E-05,", /loss=([0-9.E]+)/, 2.5e-5],
    ["loss=0.93", /loss=(\d+)/, 0.93],
    ["loss=0.93", /loss=0\.(\d+)/, 0.93],
    ["loss: 12.5", /loss.*(\d+\.\d+)/, 12.5],
    ["loss: -0.5", /loss\D+([0-9.]+)/, -0.5],
    ["val-loss: -0.5", /val-(?:loss|cost)\D+([0-9.]+)/, -0.5],
    ["loss: -0.5", /loss: -(\d+)/, 0.5],
    ["loss: 0.93", /loss:(\s*\d+)/, 0.93],
    ["loss: 12.5 ", /loss.*(\d\s)/, 12.5],
    ["acc ----0.93", /acc\D+([\d.]+)/, 0.93],
    ["r: -3.5 top-1", /r: \D*([\d.]+) top-(1|5)/, -3.5],
    ["(r) -3.5", /[(](?:r)\) -(?<value>\S+)/, 3.5],
    ["ppl 1,234.5", /.*(\d+\.\d+)/, 234.5],
    ["loss=1e-05", /loss=(\S+)/, 1e-5],
    ["epoch-3.", /epoch-(\d+)/, 3],
    ["loss=nan", /loss=(\S+)/, NaN],
  ])("in %s by %s is %s", (line, pattern, value) => {
    expect(read(line, pattern).map((one) => one.value)).toEqual([value]);
  });

  it.each([
    ["last", 2],
    ["mean", 3],
    ["min", 1],
    ["max", 6],
  ] as const)("picks the %s", (pick, value) => {
    expect(
      pickFrom(
        read("a=3 a=1\na=6 a=x a= a=nan a=2", /a=(\w*)/).map((one) => one.value),
        pick,
      ),
    ).toBe(value);
    expect(pickFrom([], pick)).toBeNull();
  });

  it("that would take for ever is refused", () => {
    const line = `${"a".repeat(100)}!`;
    expect(() => read(line, /^(a+)+$/g)).toThrow("--metric ^(a+)+$ takes too long");
  });
});
