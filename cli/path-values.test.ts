import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "./cli.fixture.ts";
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
