import { expect, it } from "vitest";
import { missingPhrases } from "./stated.ts";

it("finds a phrase across a line break, bold type and a link", () => {
  const page = "It [waits](retries.md#lost-nodes) **at\nmost** 5 minutes (`nodeTimeout`).";
  expect(missingPhrases(page, ["waits at most 5 minutes (`nodeTimeout`)"])).toEqual([]);
});

it.each([
  ["after 15 minutes", "5 minutes"],
  ["after 1.5 minutes", "5 minutes"],
  ["at most 1,000 jobs", "at most 1"],
  ["at most 16 jobs", "at most 1"],
])("does not take %j for %j", (page, phrase) => {
  expect(missingPhrases(page, [phrase])).toEqual([phrase]);
});
