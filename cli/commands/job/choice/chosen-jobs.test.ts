import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ApiHandlers } from "../../../../proto/gen/gpumesh/v1/Api.ts";
import { TestBench, type Ran } from "../../../cli.fixture.ts";
import type { Job } from "../../../client/client.ts";
import { selectAmong } from "../../../client/selection.fixture.ts";
import { failure, job } from "../../../client/test-mesh.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());
const gpumesh = (...argv: readonly string[]): Promise<Ran> => bench.run(["job", ...argv]);

/** The newest first; the caller is ada. */
const jobs = [
  job({ id: 25, name: "eval", state: "queued", submittedBy: "bob" }),
  job({ id: 24, name: "train", state: "queued" }),
  job({ id: 23, name: "3d", state: "failed", exitCode: 3 }),
  job({ id: 22, name: "train", state: "running" }),
  job({ id: 21, name: "train", state: "succeeded" }),
  job({ id: 12, name: "prepare", state: "succeeded" }),
];

/** A mesh with these jobs. Returns the numbers of those that were cancelled. */
async function serveJobs(): Promise<readonly number[]> {
  const cancelled: number[] = [];
  const handlers: Partial<ApiHandlers> = {
    SelectJobs: selectAmong(jobs),
    ListJobs: ({ request: { limit, filter } }, reply) => {
      const fitting = jobs.filter(
        ({ submittedBy }) => !filter?.users.length || filter.users.includes(submittedBy),
      );
      reply(null, { jobs: fitting.slice(0, limit), more: Math.max(0, fitting.length - limit) });
    },
    GetJob: ({ request: { jobId } }, reply) => {
      const found = jobs.find(({ id }) => id === jobId);
      if (found === undefined) reply(failure(status.NOT_FOUND, `there is no job ${jobId}`));
      else reply(null, found);
    },
    WatchJob: (call) => {
      call.write(jobs.find(({ id }) => id === call.request.jobId) ?? job());
      call.end();
    },
    CancelJob: ({ request: { jobId } }, reply) => {
      if (jobId === 12) {
        reply(failure(status.FAILED_PRECONDITION, "it has ended"));
        return;
      }
      cancelled.push(jobId);
      reply(null, {});
    },
  };
  await bench.serve(handlers);
  return cancelled;
}

describe("jobs on the command line", () => {
  it.each<[readonly string[], readonly number[]]>([
    [["20-25"], [24, 22]],
    [["25-25"], []],
    [["25"], [25]],
    [
      ["20-25", "--user", "all"],
      [25, 24, 22],
    ],
    [["*a*", "--user", "bob"], [25]],
    [
      ["--state", "queued", "--user", "all"],
      [25, 24],
    ],
    [
      ["22", "24"],
      [22, 24],
    ],
    [["eval-2", "22"], []],
    [["--state", "queued"], [24]],
    [["--state", "queued", "--user", "me"], [24]],
    [["--user", "bob"], [25]],
    [["*a*"], [24, 22]],
    [["tr?in"], [24, 22]],
    [["rai*"], []],
  ])("are ended by number, range, state and user: cancel %j", async (words, expected) => {
    const cancelled = await serveJobs();
    const ran = await gpumesh("cancel", ...words);
    expect(new Set(cancelled)).toEqual(new Set(expected));
    expect(ran.exitCode).toBe(expected.length === 0 ? 1 : 0);
  });

  it("may end by themselves after a filter has chosen them for a cancel", async () => {
    await bench.serve({
      SelectJobs: selectAmong([job({ id: 7, state: "running" })]),
      CancelJob: (_, reply) =>
        reply(failure(status.FAILED_PRECONDITION, "job 7 cannot be cancelled: it has already succeeded")),
    });
    expect(await gpumesh("cancel", "--user", "me")).toMatchObject({
      exitCode: 0,
      stdout: "job 7 has already succeeded\n",
    });
    expect((await gpumesh("cancel", "7")).exitCode).not.toBe(0);
  });

  it("of other users are counted if a range leaves them alone", async () => {
    await serveJobs();
    expect((await gpumesh("cancel", "20-25")).stderr).toContain("This leaves 1 job of bob");
  });

  it.each<[readonly string[], readonly number[]]>([
    [["--state", "succeeded"], [21]],
    [["--ended-before", "1d"], [21]],
    [["--state", "succeeded", "--user", "bob"], [20]],
    [
      ["--user", "all"],
      [20, 21],
    ],
    [
      ["20", "21"],
      [20, 21],
    ],
  ])("of other users are removed only by number or by --user: remove --yes %j", async (words, expected) => {
    const removed: number[] = [];
    await bench.serve({
      FindEndedJobs: (_, reply) => reply(null, { jobIds: [20, 21], users: ["bob", "ada"] }),
      RemoveJobs({ request }, reply) {
        removed.push(...request.jobIds);
        reply(null, {});
      },
    });
    expect(await gpumesh("remove", "--yes", ...words)).toMatchObject({ exitCode: 0 });
    expect(removed).toEqual(expected);
  });

  it("are a sweep in place of its trials, if a pattern matches its name", async () => {
    const cancelled: number[] = [];
    const trial = (id: number, sweepId: number) =>
      job({ id, name: `exp-${id}`, state: "running", trial: { sweepId, index: 0 } as Job["trial"] });
    await bench.serve({
      SelectJobs: selectAmong(
        [trial(6, 5), trial(4, 3)],
        [
          { id: 5, name: "other", user: "ada", hasEnded: false },
          { id: 3, name: "exp", user: "ada", hasEnded: false },
          { id: 2, name: "exp", user: "bob", hasEnded: false },
          { id: 1, name: "exp", user: "ada", hasEnded: true },
        ],
      ),
      CancelJob: ({ request }, reply) => {
        cancelled.push(request.jobId);
        reply(null, {});
      },
    });
    await gpumesh("cancel", "exp*");
    expect(new Set(cancelled)).toEqual(new Set([6, 3]));
  });

  it("are those that the leader selects, without any list", async () => {
    const cancelled: number[] = [];
    await bench.serve({
      SelectJobs: ({ request }, reply) => {
        expect(request).toMatchObject({ words: ["exp*"], purpose: "change" });
        reply(null, { jobs: [{ id: 3, label: "3", isSweep: true }] });
      },
      CancelJob: ({ request }, reply) => {
        cancelled.push(request.jobId);
        reply(null, {});
      },
    });
    expect((await gpumesh("cancel", "exp*")).stdout).toMatch(/^sweep 3 is being cancelled/);
    expect(cancelled).toEqual([3]);
  });

  it("are all trials of a sweep, once it has ended, for a wait", async () => {
    let hasEnded = false;
    await bench.serve({
      SelectJobs: (_, reply) => reply(null, { jobs: [{ id: 3, label: "3", isSweep: true }] }),
      GetSweep: (_, reply) => reply(null, { id: 3, ended: (hasEnded = true) }),
      ListJobs: (_, reply) =>
        reply(null, { jobs: jobs.filter(({ id }) => id === 21 || (id === 23 && hasEnded)) }),
      WatchJob: (call) => void call.write(jobs.find(({ id }) => id === call.request.jobId) ?? job()),
    });
    const { exitCode, stdout } = await gpumesh("wait", "exp*");
    expect([exitCode, stdout.match(/^job \d+/gm)]).toEqual([3, ["job 23", "job 21"]]);
  });

  it("are listed, and none is ended, if a name means several", async () => {
    const cancelled = await serveJobs();
    const ran = await gpumesh("cancel", "train");
    expect(ran).toMatchObject({ exitCode: 2, stdout: "" });
    expect(ran.stderr).toContain("2 of your jobs named train have not ended: 24 (queued), 22 (running)");
    expect(cancelled).toEqual([]);
  });

  it("are the caller's newest by name, also if it begins with a digit", async () => {
    await serveJobs();
    expect(await gpumesh("show", "train")).toMatchObject({
      stderr: "",
      stdout: expect.stringMatching(/^job 24 \(train\) is queued/),
    });
    expect(await gpumesh("wait", "3d")).toMatchObject({ exitCode: 3 });
    expect(await gpumesh("show", "eval")).toMatchObject({
      exitCode: 1,
      stderr: "gpumesh: you have no job named eval; job 25 of bob has that name\n",
    });
  });

  it("give one document alone, and several in a list", async () => {
    await serveJobs();
    const one = await gpumesh("show", "22", "-o", "json");
    expect(JSON.parse(one.stdout)).toEqual(jobs[3]);
    const two = await gpumesh("show", "21", "22", "-o", "json");
    expect(JSON.parse(two.stdout)).toMatchObject({ jobs: [{ jobId: 21 }, { jobId: 22, state: "running" }] });
  });

  it("that are refused do not stop the others", async () => {
    const cancelled = await serveJobs();
    const ran = await gpumesh("cancel", "12", "22");
    expect(ran).toMatchObject({ exitCode: 1, stderr: "job 12: it has ended\n" });
    expect(cancelled).toEqual([22]);
  });

  it("are waited for together, and the first failure gives the exit code", async () => {
    await serveJobs();
    const ran = await gpumesh("wait", "21", "23", "12");
    expect(ran.exitCode).toBe(3);
    expect(ran.stdout.match(/^job \d+/gm)).toEqual(["job 21", "job 23", "job 12"]);
  });

  it.each([
    [
      ["show", "12", "--state", "queued"],
      "cannot combine job 12 with --state or --user: give either jobs or filters",
    ],
    [["stacks", "tr*"], "tr* names several jobs, but this command takes one: give one number"],
    [["cancel", "25-20"], "25-20: give the lower number first"],
    [["rerun", "20-25"], "20-25 names several jobs, but this command takes one: give one number"],
  ])("are refused before anything is asked: %j", async (words, message) => {
    expect(await gpumesh(...words)).toEqual({ exitCode: 2, stdout: "", stderr: `gpumesh: ${message}\n` });
  });

  it("are listed by user", async () => {
    await serveJobs();
    const { stdout, stderr } = await gpumesh("list", "--user", "me", "--limit", "2");
    expect(stdout.match(/^\d+/gm)).toEqual(["24", "23"]);
    expect(stderr).toBe("3 older entries are not shown: add --limit all\n");
  });
});
