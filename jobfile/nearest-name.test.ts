import { expect, it } from "vitest";
import { unknownName } from "./nearest-name.ts";

it.each([
  ["gpu-l2", ["gpu-11", "gpu-12"], "there is no node gpu-l2; did you mean gpu-12? There are gpu-11, gpu-12"],
  ["cpu-1", ["gpu-1"], "there is no node cpu-1; there are gpu-1"],
  ["c", ["a", "b"], "there is no node c; there are a, b"],
  ["a", [], "there is no node a; there is none yet"],
])("answers the unknown name %s with the names in %j", (found, known, text) => {
  expect(unknownName("node", found, known)).toBe(text);
});

it("counts the names that are too many to list", () => {
  const names = Array.from({ length: 25 }, (_, nth) => `n${nth}`);
  expect(unknownName("node", "x", names)).toMatch(/; there are n0, .*, n19 and 5 more$/);
});
