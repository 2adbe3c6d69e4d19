import { expect, it } from "vitest";
import { collidingPaths, composedName } from "./file-names.ts";

it.each([
  ["darwin", "\u00E9", ["A", "\u00E9"]],
  ["linux", "e\u0301", []],
] as const)("treats names as %s does", (platform, name, colliding) => {
  expect(composedName("e\u0301", platform)).toBe(name);
  expect([...collidingPaths(["a", "a", "A", "e\u0301", "\u00E9"], platform)]).toEqual(colliding);
});
