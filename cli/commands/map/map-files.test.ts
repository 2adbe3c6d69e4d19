import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("a later download of a map does not leave an output twice, under both of its names", async () => {
  const tasks = [{ id: 8, state: "succeeded", member: { index: 0 } }];
  await bench.serve({
    GetJob: (_, reply) => reply(null, { id: 7, state: "succeeded", array: { items: { batch: 500 } } }),
    ListJobs: (_, reply) => reply(null, { jobs: tasks }),
    ListJobFiles: (call) => {
      if (call.request.jobId === 7) return void call.emit("error", { code: status.FAILED_PRECONDITION });
      call.write({
        node: "n1",
        files: [{ path: "code/scores.csv", size: 3, changedAtMs: 1_700_000_000_000 }],
      });
      call.end();
    },
    ReadJobFile: (call) => {
      if (!call.request.withDigests) call.write({ data: Buffer.from("1,2") });
      call.end();
    },
  });
  const folder = join(bench.folder, "got");
  const get = () => bench.run(["job", "files", "get", "7", "--to", folder]);
  expect(await get()).toMatchObject({ exitCode: 0 });
  tasks.unshift({ id: 9, state: "succeeded", member: { index: 1 } });

  expect(await get()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("scores.000000.csv") });
  expect(readdirSync(folder)).toEqual(["scores.csv"]);
  // The user's own file of that name and size is no download.
  writeFileSync(join(folder, "scores.csv"), "3,4");
  expect(await get()).toMatchObject({ exitCode: 0 });
  expect(readdirSync(folder)).toEqual(["scores.000000.csv", "scores.000500.csv", "scores.csv"]);
});
