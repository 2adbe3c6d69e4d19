import { expect, it } from "vitest";
import { pathBelow } from "./place-files.ts";

it("saves below any folder, the root included, and never outside it", () => {
  expect(pathBelow("/", "out/model.pt")).toBe("/out/model.pt");
  expect(() => pathBelow("/a", "../ab/model.pt")).toThrow("../ab/model.pt");
});
