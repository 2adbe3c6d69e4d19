import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { selectAmong } from "../../client/selection.fixture.ts";
import { TestBench, type Ran } from "../../cli.fixture.ts";
import { attempt, job } from "../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(argv);

describe("gpumesh job show, why and plan", () => {
  it("list the failed tasks of an array, and accept a task by its index", async () => {
    const array = { indexes: "0-9", members: 10, atOnce: 3, membersByState: { succeeded: 9, failed: 1 } };
    const member = { id: 20, state: "failed", exitCode: 3, reason: "task-0 exited with 3" };
    const task = job({ ...member, member: { arrayId: 12, index: 7 } });
    const whole = job({ id: 12, array, state: "failed", reason: "9 succeeded, 1 failed" });
    await bench.serve({
      SelectJobs: selectAmong([task, whole]),
      GetJob: ({ request: { jobId } }, reply) => reply(null, jobId === task.id ? task : whole),
      ListJobs: ({ request }, reply) => {
        expect(request).toEqual({ states: ["failed"], limit: 10, arrayId: 12, sweepId: 0, cursor: 0 });
        reply(null, { jobs: [task] });
      },
    });
    const { stdout } = await gpumesh("job", "show", "12");
    expect(stdout).toMatch(/^array 12 \(train\) has failed: 9 succeeded, 1 failed\n/);
    expect(stdout).toMatch(/tasks +10 \(0-9\), at most 3 at one time\n/);
    expect(stdout).toMatch(/\n12_7 +3 +task-0 exited with 3\n/);
    expect((await gpumesh("job", "show", "12_7")).stdout).toMatch(/^job 12_7 /);
  });

  it("show the last output of the rank that made the job fail", async () => {
    const reason = "task-1 on node node-a exited with code 1: ValueError";
    const failed = { state: "failed", exitCode: 1, reason, attempts: [attempt({}, ["task-0", "task-1"])] };
    const asked: unknown[] = [];
    await bench.serve({
      GetJob: (_, reply) => reply(null, job(failed)),
      ReadLog: (call) => {
        const { command, stream, offset } = call.request;
        asked.push({ command, stream, offset });
        call.write({ offset: 900, data: Buffer.from("Traceback\n\tstep\x1b[0m\n") });
        call.write({ offset: 920, data: Buffer.from("ValueError\n") });
        call.end();
      },
    });
    const { stdout } = await gpumesh("job", "show", "7");
    expect(stdout).toMatch(
      /\n\nThe last lines of task-1 on standard error:\n {2}Traceback\n {4}step\\x1b\[0m\n {2}ValueError\n$/,
    );
    expect(asked).toEqual([{ command: "task-1", stream: "STDERR", offset: -4_096 }]);
  });

  it.each([
    ["failed", "task-0 exited with 1", "gpumesh doctor"],
    ["running", "no checkpoint yet", "gpumesh job files 12"],
  ])("say where to look next for a job that is %s: %s", async (outcome, summary, command) => {
    await bench.serve({ ExplainJob: (_, reply) => reply(null, { outcome, summary }) });
    expect((await gpumesh("job", "why", "12")).stdout).toContain(command);
  });

  it("say what would start a waiting job, and what would happen to a new one", async () => {
    const waits = {
      outcome: "waits",
      summary: "needs 2 nodes",
      changes: [
        { kind: "nodeCount", to: "1" },
        { kind: "sameLabel", to: "" },
        { kind: "priority", to: "1", preempts: [4, 5] },
        { kind: "cancel", to: "4" },
        { kind: "pool", to: "big", command: "gpumesh job update 12 --pool big" },
      ],
    };
    const jobFiles: string[] = [];
    await bench.serve({
      ExplainJob: (_, reply) => reply(null, waits),
      PlanJob: ({ request }, reply) => {
        jobFiles.push(request.jobFile);
        reply(null, { outcome: "getsRoom", nodes: ["dev1"], preempts: [4], alternative: 2 });
      },
    });
    expect((await gpumesh("job", "why", "12")).stdout).toBe(
      "job 12 waits: needs 2 nodes\n\nAny one of these would start it now:\n  nodes: 1\n  without sameLabel\n" +
        "  priority: 1   # once jobs 4, 5 are preempted\n  gpumesh job cancel 4\n  gpumesh job update 12 --pool big\n",
    );
    const file = join(bench.folder, "job.yaml");
    writeFileSync(file, "name: x");
    expect((await gpumesh("job", "plan", "-f", file)).stdout).toBe(
      "it would start on dev1 by alternative 2 once job 4 is preempted\n",
    );
    expect(jobFiles).toEqual(["name: x"]);
  });
});

describe("gpumesh job submit", () => {
  it("names a task of an array to follow, because the array itself has no output", async () => {
    const array = { indexes: "3-9", members: 7, atOnce: 0, membersByState: { queued: 7 } };
    await bench.serve({
      SubmitJob: (_, reply) => reply(null, { jobId: 12, faults: [] }),
      WatchJob: (call) => void call.write(job({ id: 12, array, state: "running" })),
    });
    const { stderr } = await bench.run(["job", "submit", "-f", "-"], "a job");
    expect(stderr).toContain("gpumesh job logs -f 12_3\n");
    expect(stderr).toContain("gpumesh job wait 12\n");
  });
});

it("gpumesh job list prints one line for each job, and the whole reason as JSON", async () => {
  const reason = `needs 3 whole nodes; ${"x".repeat(500)}`;
  await bench.serve({ ListJobs: (_, reply) => reply(null, { jobs: [job({ state: "queued", reason })] }) });
  const { stdout } = await gpumesh("job", "list");
  expect(stdout).toMatch(/ needs 3 whole nodes; x{79}\.\.\.\n$/);
  expect((await gpumesh("job", "list", "--output", "json")).stdout).toContain(reason);
  expect((await gpumesh("ps")).stdout).toBe(stdout);
});
