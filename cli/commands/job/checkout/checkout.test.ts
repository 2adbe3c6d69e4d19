import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { resolve } from "../../../../jobfile/resolve.ts";
import type { JobSpec } from "../../../../model/job/job.ts";
import type { ApiHandlers } from "../../../../proto/gen/gpumesh/v1/Api.ts";
import { TestBench } from "../../../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

const plain = resolve({ customToolkitSettings: { commandLine: "true" } });
const content = (digit: string) => ({ id: digit.repeat(64), bytes: 1, nodes: ["n"] });
const folder = (): string => join(bench.folder, "back");

function serveJob(
  spec: Partial<JobSpec>,
  ReadJobUpload: ApiHandlers["ReadJobUpload"] = (call) => void call.end(),
) {
  const invocation = { pinnedImage: "trainer:latest@sha256:abc" };
  return bench.serve({
    GetJob: (_, reply) => reply(null, { id: 7, specJson: JSON.stringify({ ...plain, ...spec }), invocation }),
    ListDataSets: (_, reply) => reply(null, { dataSets: [{ name: "same", version: content("1").id }] }),
    ReadJobUpload,
  });
}

it("pins the image and the hub's commit, and warns of a data set that it cannot pin", async () => {
  const hub = { endpoint: "", commit: "c0ffee", key: "", files: 1, bytes: 1 };
  await serveJob({
    container: { image: "trainer:latest" },
    deadline: 1_000,
    data: [
      { name: "same", content: content("1") },
      { name: "replaced", content: content("2") },
      { name: "model", from: "hf://org/model@main", hub },
      { name: "save", from: "job://sft/out", origin: { job: 5, source: "job://5@save2/out" } },
    ],
  });
  const { stderr } = await bench.run(["job", "checkout", "7", folder()]);
  const file = readFileSync(join(folder(), "job.yaml"), "utf8");
  expect(file).toContain('image: "trainer:latest@sha256:abc"');
  expect(file).toContain('"hf://org/model@c0ffee"');
  expect(file).toContain('"job://5@save2/out"');
  expect(file).not.toContain("deadline");
  expect(stderr).toMatch(/^warning: the data set replaced has been replaced[^\n]*\n$/);
});

it.each([
  ["", 1, "it has expired"],
  ["images", 0, "warning: the job's data images has expired"],
])("fails for expired code, but not for expired data: %j", async (expired, exitCode, said) => {
  const data = [{ name: "images", path: "images", upload: true as const, content: content("2") }];
  await serveJob({ code: content("1"), data }, (call) => {
    if (call.request.data === expired)
      call.emit("error", { code: status.FAILED_PRECONDITION, details: "it has expired" });
    else call.end();
  });
  const ran = await bench.run(["job", "checkout", "7", folder()]);
  expect(ran).toMatchObject({ exitCode, stderr: expect.stringContaining(said) });
  expect(existsSync(folder())).toBe(exitCode === 0);
});

it("leaves no folder after Ctrl-C", async () => {
  const asked = Promise.withResolvers<void>();
  await serveJob({ code: content("1") }, () => asked.resolve());
  const run = bench.start(["job", "checkout", "7", folder()]);
  await asked.promise;
  run.interrupt();
  expect([await run.exitCode, existsSync(folder())]).toEqual([130, false]);
});
