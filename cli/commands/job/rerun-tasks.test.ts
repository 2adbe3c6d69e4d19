import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

interface TestArray {
  readonly rerunOf?: number;
  /** The states, by index. */
  readonly tasks: Readonly<Record<number, string>>;
}

const FIRST = { tasks: { 0: "succeeded", 1: "failed", 2: "failed" } };

/** Serves these arrays, all named `shards`, and downloads one. Each task has printed its job number. */
async function download(word: string, arrays: Readonly<Record<number, TestArray>>, isMap = false) {
  const jobs = Object.entries(arrays)
    .toReversed()
    .map(([id, { rerunOf, tasks }]) => ({
      id: Number(id),
      name: "shards",
      submittedBy: "ann",
      state: Object.values(tasks).find((state) => state !== "succeeded") ?? "succeeded",
      specJson: JSON.stringify({ rerunOf }),
      array: isMap ? { items: { batch: 1 } } : {},
    }));
  const listTasks = (arrayId: number) =>
    Object.entries(arrays[arrayId]?.tasks ?? {})
      .toReversed()
      .map(([index, state]) => ({
        id: arrayId + 1 + Number(index),
        state,
        member: { arrayId, index: Number(index) },
        attempts: [{ startedAtMs: 1 }],
      }));
  await bench.serve({
    SelectJobs: (_, reply) => reply(null, { jobs: jobs.slice(0, 1) }),
    GetJob: ({ request }, reply) =>
      reply(
        null,
        jobs.find(({ id }) => id === request.jobId),
      ),
    ListJobs: ({ request }, reply) =>
      reply(null, { jobs: request.arrayId ? listTasks(request.arrayId) : jobs }),
    ListJobFiles: (call) => {
      if (call.request.jobId in arrays) return void call.emit("error", { code: status.FAILED_PRECONDITION });
      call.write({
        node: "n1",
        files: [{ path: "work/stdout.txt", size: 3, changedAtMs: 1_700_000_000_000 }],
      });
      call.end();
    },
    ReadJobFile: (call) => {
      if (!call.request.withDigests) call.write({ data: Buffer.from(`${call.request.jobId} `) });
      call.end();
    },
  });
  const folder = join(bench.folder, "got");
  const { exitCode, stderr } = await bench.run(["job", "files", "get", word, "--to", folder]);
  const got = isMap ? readFileSync(join(folder, "stdout.txt"), "utf8") : readdirSync(folder).join(" ");
  return { exitCode, stderr, got };
}

const RERUN = { rerunOf: 10, tasks: { 1: "succeeded", 2: "succeeded" } };

it.each([
  ["a number has only that array's tasks", "20", { 10: FIRST, 20: RERUN }, "20_1 20_2"],
  [
    "a name leaves out an older array that is no rerun",
    "shards",
    { 10: FIRST, 20: { tasks: RERUN.tasks } },
    "20_1 20_2",
  ],
  [
    "a whole rerun replaces all tasks",
    "shards",
    { 10: FIRST, 20: { ...FIRST, rerunOf: 10 } },
    "20_0 20_1 20_2",
  ],
  [
    "a name has the newest run of each task",
    "shards",
    {
      5: { tasks: { 3: "succeeded" } },
      10: FIRST,
      20: { rerunOf: 10, tasks: { 1: "succeeded", 2: "failed" } },
      30: { rerunOf: 10, tasks: { 2: "succeeded" } },
    },
    "10_0 20_1 30_2",
  ],
])("%s", async (_, word, arrays, got) => {
  expect(await download(word, arrays)).toMatchObject({ exitCode: 0, got });
});

it("a map's name has the outputs of all items, in their order", async () => {
  const first = { tasks: { 0: "failed", 1: "succeeded", 2: "failed" } };
  const arrays = { 10: first, 20: { rerunOf: 10, tasks: { 0: "succeeded", 2: "succeeded" } } };
  expect(await download("shards", arrays, true)).toMatchObject({ exitCode: 0, got: "21 12 23 " });
});

it("a map's download fails while a failed task has no rerun", async () => {
  const arrays = { 10: FIRST, 20: { rerunOf: 10, tasks: { 1: "succeeded" } } };
  expect(await download("shards", arrays, true)).toMatchObject({ exitCode: 1, got: "11 22 " });
});
