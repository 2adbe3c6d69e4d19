import { expect, it } from "vitest";
import { findDependents, findNeighbours } from "./affected.ts";

const files = Object.entries({
  "a/run.ts": 'read(join(import.meta.dirname, "step.sh"))',
  "a/start.ts": 'await import("./run.ts")',
  "b/process.test.ts": 'spawn(join(root, "a/start.ts"))',
  "b/run.test.ts": 'import { run } from "../a/run.ts";',
  "b/types.test.ts": 'import type { Run } from "../a/run.ts";',
}).map(([path, text]) => ({ path, text }));

it("follows imports, scripts and programs, but not types", () => {
  const tests = (changed: string) =>
    [...findDependents(files, [changed])].filter((path) => path.startsWith("b/"));
  expect(tests("a/step.sh").toSorted()).toEqual(["b/process.test.ts", "b/run.test.ts"]);
  expect(tests("a/start.ts")).toEqual(["b/process.test.ts"]);
});

it("finds the tests in a changed file's folder, and none above or below it", () => {
  const tests = ["top.test.ts", "a/one.test.ts", "a/two.test.ts", "a/deep/three.test.ts", "ab/four.test.ts"];
  expect(findNeighbours(tests, ["a/run.ts"])).toEqual(["a/one.test.ts", "a/two.test.ts"]);
});
