import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { Job__Output as Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import { attempt, failure, job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

/** Answers all calls about one job that has ended. Its logs are given by `command/STREAM`. */
function endedJob(ended: Job, logs: Readonly<Record<string, string | Buffer>>): Partial<ApiHandlers> {
  return {
    GetJob: (_, reply) => reply(null, ended),
    WatchJob: (call) => call.end(void call.write(ended)),
    ReadLog: (call) => {
      const { command, stream, offset } = call.request;
      const data = Buffer.from(logs[`${command}/${stream}`] ?? "");
      call.end(void call.write({ offset, data: data.subarray(offset), end: true }));
    },
  };
}

describe("gpumesh job logs", () => {
  it("passes the bytes of one command unchanged, each stream to its own", async () => {
    const ended = job({ state: "succeeded", attempts: [attempt({ outcome: "succeeded" })] });
    const bytes = Buffer.from([0, 1, 0x1b, 0x5b, 0xff, 0x0a, 0x41]);
    await bench.serve(endedJob(ended, { "task-0/STDOUT": bytes, "task-0/STDERR": "warned" }));
    const run = bench.start(["job", "logs", "7"]);
    expect(await run.exitCode).toBe(0);
    expect(run.stdoutBytes()).toEqual(bytes);
    expect(run.stderr()).toBe("warned");
    const json = await gpumesh("job", "logs", "7", "--stdout-only", "--output", "json");
    expect(JSON.parse(json.stdout)).toEqual({
      kind: "data",
      attempt: 1,
      command: "task-0",
      stream: "stdout",
      offset: 0,
      data: bytes.toString("base64"),
    });
  });

  it("puts the command's name before each line if there are several commands", async () => {
    const ended = job({
      state: "succeeded",
      attempts: [attempt({ outcome: "succeeded" }, ["task-0", "task-1"])],
    });
    await bench.serve(endedJob(ended, { "task-0/STDOUT": "a\nb", "task-1/STDERR": "c\n" }));
    const ran = await gpumesh("job", "logs", "7");
    expect(ran).toEqual({ exitCode: 0, stdout: "[task-0] a\n[task-0] b\n", stderr: "[task-1] c\n" });
    expect((await gpumesh("job", "logs", "--command", "task-0", "7")).stdout).toBe("a\nb");
  });

  it("puts the time of each line after the command's name, and into JSON", async () => {
    const ended = job({
      state: "succeeded",
      attempts: [attempt({ outcome: "succeeded" }, ["task-0", "task-1"])],
    });
    await bench.serve({
      ...endedJob(ended, {}),
      ReadLog: (call) => {
        const { command, timestamps } = call.request;
        const data = Buffer.from(command === "task-1" ? "a\n" : "");
        call.end(void call.write({ data, end: true, writtenAtMs: timestamps ? 1_500 : 0 }));
      },
    });
    const words = ["job", "logs", "7", "--stdout-only", "--timestamps"];
    expect((await gpumesh(...words)).stdout).toBe("[task-1] 1970-01-01T00:00:01.500Z a\n");
    expect(JSON.parse((await gpumesh(...words, "-o", "json")).stdout)).toMatchObject({ writtenAtMs: 1_500 });
  });

  it.each([[["job", "logs", "7"]], [["run", "train"]]])(
    "%j prints what is left after a gap, and fails",
    async (words) => {
      const ended = job({ state: "succeeded", attempts: [attempt({ outcome: "succeeded" })] });
      await bench.serve({
        ...endedJob(ended, {}),
        SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
        ReadLog: (call) => {
          if (call.request.stream === "STDERR") return call.end(void call.write({ end: true }));
          call.write({ offset: 92, data: Buffer.from("dropped\n"), afterGap: true });
          return call.end(void call.write({ offset: 100, data: Buffer.from("rest\n"), end: true }));
        },
      });
      const ran = await gpumesh(...words);
      expect(ran).toMatchObject({ exitCode: 1, stdout: "dropped\nrest\n" });
      expect(ran.stderr).toContain("stdout of task-0 (attempt 1) was dropped");
    },
  );

  it("shows one rank where each has its own output", async () => {
    const ended = job({
      state: "succeeded",
      attempts: [attempt({ outcome: "succeeded" }, ["task-0", "task-1"])],
    });
    await bench.serve(endedJob(ended, { "task-0/STDOUT": "a\n", "task-1/STDOUT": "b\n" }));
    expect((await gpumesh("job", "logs", "7", "--rank", "1")).stdout).toBe("b\n");
    expect((await gpumesh("job", "logs", "7", "--rank", "2")).stderr).toContain("has no command task-2");
  });

  it("shows the output of all tasks of an array, each line with its task", async () => {
    const array = { indexes: "0-2", members: 3, atOnce: 0, membersByState: { succeeded: 2, queued: 1 } };
    const members = [0, 1, 2].map((index) =>
      job({
        id: 8 + index,
        member: { arrayId: 7, index },
        ...(index === 2 ? { state: "queued", startedAtMs: 0 } : { state: "succeeded" }),
        attempts: index === 2 ? [] : [attempt({ outcome: "succeeded" })],
      }),
    );
    await bench.serve({
      GetJob: ({ request: { jobId } }, reply) =>
        reply(null, jobId === 7 ? job({ array, state: "running" }) : members[jobId - 8]),
      ListJobs: (_, reply) => reply(null, { jobs: members.toReversed() }),
      ReadLog: (call) => {
        const { jobId, stream, offset } = call.request;
        const data = Buffer.from(stream === "STDOUT" ? `of ${jobId}` : "");
        call.end(void call.write({ offset, data: data.subarray(offset), end: true }));
      },
    });
    const ran = await gpumesh("job", "logs", "7");
    expect(ran).toEqual({ exitCode: 0, stdout: "[7_0] of 8\n[7_1] of 9\n", stderr: "" });
  });

  it.each([
    ["3", "[4] of 4\n[5] of 5\n"],
    ["-f 3", "[4] of 4\n[5] of 5\n"],
    ["exp*", "[2] of 2\n[4] of 4\n[5] of 5\n"],
    ["-f exp*", "[2] of 2\n[4] of 4\n[5] of 5\n"],
  ])("shows the output of a sweep's trials and of several jobs: %s", async (words, lines) => {
    const ended = (id: number) =>
      job({ id, state: "succeeded", attempts: [attempt({ outcome: "succeeded" })] });
    await bench.serve({
      SelectJobs: (_, reply) => reply(null, { jobs: [{ id: 3, isSweep: true }, { id: 2 }] }),
      GetJob: ({ request: { jobId } }, reply) =>
        jobId === 3 ? reply(failure(status.NOT_FOUND, "3 is a sweep, not a job")) : reply(null, ended(jobId)),
      WatchJob: (call) => call.end(void call.write(ended(call.request.jobId))),
      GetSweep: (_, reply) => reply(null, { id: 3, ended: true }),
      ListJobs: (_, reply) => reply(null, { jobs: [ended(5), ended(4)] }),
      ReadLog: (call) => {
        const { jobId, stream } = call.request;
        call.end(
          void call.write({ data: Buffer.from(stream === "STDOUT" ? `of ${jobId}\n` : ""), end: true }),
        );
      },
    });
    const { exitCode, stdout } = await gpumesh("logs", ...words.split(" "));
    expect([exitCode, stdout.split(/^/m).toSorted().join("")]).toEqual([0, lines]);
  });

  it.each([
    ["1", "c\n"],
    ["3", "b\nc\n"],
  ])("gives the last %s lines of those since a time", async (tail, stdout) => {
    const text = Buffer.from("a\nb\nc\n");
    await bench.serve({
      ...endedJob(job({ state: "succeeded", attempts: [attempt({ outcome: "succeeded" })] }), {}),
      ReadLog: (call) => {
        const offset = call.request.sinceMs > 0 ? 2 : Math.max(0, call.request.offset);
        call.end(void call.write({ offset, data: text.subarray(offset), end: true }));
      },
    });
    const ran = await gpumesh("logs", "7", "--stdout-only", "-n", tail, "--since", "10m");
    expect(ran).toMatchObject({ exitCode: 0, stdout });
  });

  it("says that --tail has cut a line that is too long", async () => {
    await bench.serve({
      GetJob: (_, reply) => reply(null, job({ attempts: [attempt()] })),
      ReadLog: (call) => {
        call.write({ offset: 1e9, data: Buffer.from("\r99%") });
        call.end();
      },
    });
    expect(await gpumesh("logs", "7", "--stdout-only", "-n", "10")).toEqual({
      exitCode: 0,
      stdout: "\r99%",
      stderr: expect.stringContaining("too long for --tail"),
    });
  });

  it("says why another attempt begins", async () => {
    const first = attempt({ outcome: "retried", endedAtMs: 3_000, reason: "node b was lost: silent" });
    const both = job({ state: "succeeded", attempts: [first, attempt({ number: 2, outcome: "succeeded" })] });
    await bench.serve({
      ...endedJob(both, { "task-0/STDOUT": "x\n" }),
      WatchJob: (call) => {
        call.write(job({ state: "queued", attempts: [first] }));
        call.write(both);
        call.end();
      },
    });
    expect(await gpumesh("job", "logs", "-f", "7")).toEqual({
      exitCode: 0,
      stdout: "x\nx\n",
      stderr:
        "this is attempt 2 of job 7; to see another, add --attempt 1\nattempt 2 begins; the previous attempt ended: node b was lost: silent\n",
    });
  });

  it("ends with the reason why the job failed, even if it never started", async () => {
    const refused = attempt({ startedAtMs: 0, outcome: "failed", endedAtMs: 3_000 });
    const failed = job({
      state: "failed",
      exitCode: 125,
      reason: "b: python3: not found",
      attempts: [refused],
    });
    await bench.serve(endedJob(failed, {}));
    expect(await gpumesh("job", "logs", "-f", "7")).toEqual({
      exitCode: 0,
      stdout: "",
      stderr: "job 7 (train) failed with exit code 125: b: python3: not found\n",
    });
  });

  it("leaves the job running at Ctrl-C", async () => {
    let cancelled = false;
    await bench.serve({
      WatchJob: (call) => void call.write(job({ attempts: [attempt()] })),
      GetJob: (_, reply) => reply(null, job({ attempts: [attempt()] })),
      ReadLog: (call) =>
        void call.write({ offset: 0, data: Buffer.from(`${call.request.stream}\n`), end: false }),
      CancelJob: (_, reply) => {
        cancelled = true;
        reply(null, {});
      },
    });
    const run = bench.start(["job", "logs", "-f", "7"]);
    await expect.poll(run.stdout).toBe("STDOUT\n");
    run.interrupt();
    expect(await run.exitCode).toBe(130);
    expect(run.stderr()).toContain("gpumesh job logs -f 7");
    expect(cancelled).toBe(false);
  });
});

describe("gpumesh job wait, run and cancel", () => {
  it.each([
    ["succeeded", 0, 0],
    ["failed", 3, 3],
    ["failed", 0, 1],
    ["cancelled", 0, 130],
  ])("wait exits as the job that %s with %d did", async (state, exitCode, expected) => {
    await bench.serve(endedJob(job({ state, exitCode }), {}));
    expect((await gpumesh("job", "wait", "7")).exitCode).toBe(expected);
  });

  it("wait fails for a task with more failed items than its map allows", async () => {
    const member = { arrayId: 6, index: 0, failedItems: 1, hasTooManyFailedItems: true };
    await bench.serve(endedJob(job({ state: "succeeded", member }), {}));
    const { exitCode, stdout } = await gpumesh("job", "wait", "7");
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("more failed items than its map allows")]);
  });

  it("run names the log of a failed task, and how to repeat it", async () => {
    const array = { indexes: "0-1", members: 2, atOnce: 0, membersByState: { succeeded: 1, failed: 1 } };
    const task = job({ id: 9, state: "failed", exitCode: 3, member: { arrayId: 7, index: 1 } });
    await bench.serve({
      ...endedJob(job({ state: "failed", array }), {}),
      SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
      ListJobs: (_, reply) => reply(null, { jobs: [task] }),
    });
    const { stderr } = await gpumesh("run", "--no-upload", "--array", "0-1", "--", "train");
    expect(stderr).toMatch(/exit code 3\n.*gpumesh job logs 7_1\n.*gpumesh job rerun 7 --failed\n/);
  });

  it.each(["job wait 7", "run train"])("%s prints each warning once", async (line) => {
    await bench.serve({
      ...endedJob(job({ state: "succeeded", warning: "mixed\nlocked" }), {}),
      SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
    });
    const { stderr } = await gpumesh(...line.split(" "));
    expect(stderr.match(/.*(mixed|locked)/g)).toEqual(["warning: job 7: mixed", "warning: job 7: locked"]);
  });

  it("run submits the command, shows its output, and exits with its code", async () => {
    const jobFiles: unknown[] = [];
    const here = `cd '${process.cwd()}' 2>/dev/null; `;
    const ended = job({ state: "failed", exitCode: 5, attempts: [attempt({ outcome: "failed" })] });
    await bench.serve({
      ...endedJob(ended, { "task-0/STDOUT": "out", "task-0/STDERR": "err\n" }),
      SubmitJob: ({ request }, reply) => {
        jobFiles.push(JSON.parse(request.jobFile));
        reply(null, { jobId: 7, faults: [] });
      },
    });
    const ran = await gpumesh("run", "--nodes", "2", "--env", "A=1", "--env", "B=2", "train", "--nodes", "3");
    expect(jobFiles).toEqual([
      {
        name: "train",
        nodes: 2,
        environmentVariables: [
          { name: "A", value: "1" },
          { name: "B", value: "2" },
        ],
        customToolkitSettings: { commandLine: `${here}train --nodes 3` },
      },
    ]);
    expect(ran).toMatchObject({ exitCode: 5, stdout: "out" });
    expect(ran.stderr).toMatch(/submitted[^]*err\n[^]*failed with exit code 5\n$/);
    await gpumesh("run", "--", "-x", "--output");
    expect(jobFiles[1]).toMatchObject({ customToolkitSettings: { commandLine: `${here}-x --output` } });
  });

  it("run cancels its job at the first Ctrl-C, and returns at the second", async () => {
    const cancels: number[] = [];
    const handlers: Partial<ApiHandlers> = {
      SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
      WatchJob: (call) => void call.write(job({ attempts: [attempt()] })),
      GetJob: (_, reply) => reply(null, job({ attempts: [attempt()] })),
      ReadLog: (call) => void call.write({ offset: 0, data: Buffer.from("x"), end: false }),
      CancelJob: (call, reply) => {
        cancels.push(call.request.jobId);
        reply(null, {});
      },
    };
    await bench.serve(handlers);
    const run = bench.start(["run", "--", "sleep", "1000"]);
    await expect.poll(run.stdout).toBe("x");
    run.interrupt();
    await expect
      .poll(run.stderr)
      .toMatch(/Cancelling job 7, which has 30s to save its work[^]*job cancel 7 --now/);
    await expect.poll(() => cancels).toEqual([7]);
    run.interrupt();
    expect(await run.exitCode).toBe(130);
    expect(run.stderr()).toContain("gpumesh job show 7");
  });

  it("cancel --now says so if the job keeps its outcome", async () => {
    await bench.serve({ CancelJob: (_, reply) => reply(null, { tooLate: "has already succeeded" }) });
    expect((await gpumesh("job", "cancel", "7", "--now")).stdout).toBe("job 7 has already succeeded\n");
  });

  it("cancel says how to wait for the end, and gives the job no time only with --now", async () => {
    const asked: unknown[] = [];
    const CancelJob: ApiHandlers["CancelJob"] = ({ request: { jobId, now } }, reply) => {
      asked.push({ jobId, now });
      reply(null, {});
    };
    await bench.serve({ CancelJob });
    for (const flags of [[], ["--now"]])
      expect(await gpumesh("job", "cancel", "7", ...flags)).toMatchObject({
        exitCode: 0,
        stdout: "job 7 is being cancelled; to wait for its end: gpumesh job wait 7\n",
      });
    expect(asked).toEqual([{ jobId: 7 }, { jobId: 7, now: true }]);
  });
});

it("gpumesh run says for whom its job was preempted while the job still waits", async () => {
  const reason = "job 8 of bob (fair share) takes its place; no work was lost";
  const waiting = job({
    state: "queued",
    reason: `attempt 1 was preempted: ${reason}; needs 1 GPU`,
    attempts: [attempt({ outcome: "preempted", reason })],
  });
  await bench.serve({
    ...endedJob(waiting, {}),
    SubmitJob: (_, reply) => reply(null, { jobId: 7, faults: [] }),
    WatchJob: (call) => void call.write(waiting),
    CancelJob: (_, reply) => reply(null, {}),
  });
  const run = bench.start(["run", "--no-upload", "--", "true"]);
  await expect
    .poll(run.stderr)
    .toContain(`job 7: attempt 1 was preempted: ${reason}\njob 7 waits: needs 1 GPU`);
  run.interrupt();
  run.interrupt();
  await run.exitCode;
});
