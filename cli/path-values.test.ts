import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "./cli.fixture.ts";
import { callerPath, type Cli } from "./cli.ts";
import { EXIT } from "./exit-code.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it.each([
  "run --checkpoint s3://bucket/run ls",
  "run --workdir gs://bucket/run ls",
  "job files get 1 --to s3://bucket/run",
  "mesh backup az://bucket/run",
  "data put words s3://bucket/run",
])("a URL is no path in: %s", async (words) => {
  expect(await bench.run(words.split(" "))).toMatchObject({
    exitCode: EXIT.usage,
    stderr: expect.stringContaining("not a URL"),
  });
});

it("an empty --to is refused", async () => {
  expect(await bench.run(["job", "files", "get", "1", "--to", ""])).toMatchObject({
    exitCode: EXIT.usage,
    stderr: expect.stringContaining("--to is empty"),
  });
});

it("an empty path is not the caller's working directory", () => {
  const cli = { agent: {}, cwd: "/data/project" } as Cli;
  expect(["", "out"].map((path) => callerPath(cli, path))).toEqual(["", "/data/project/out"]);
});
