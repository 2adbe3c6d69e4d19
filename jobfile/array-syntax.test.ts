import { describe, expect, it } from "vitest";
import { formatIndexes } from "../model/index-set.ts";
import { parseArray } from "./array-syntax.ts";

describe("parseArray", () => {
  it.each([
    ["0-999%50", "0-999", 50],
    ["7", "7", null],
    ["5,1-3", "1-3,5", null],
    ["0-95:10", "0-90:10", null],
    ["0-8:2,1-9:2", "0-9", null],
    ["0-99999", "0-99999", null],
  ])("reads %s", (text, indexes, atOnce) => {
    const parsed = parseArray(text);
    expect(parsed.kind === "array" && formatIndexes(parsed.array.indexes)).toBe(indexes);
    expect(parsed).toMatchObject({ array: { atOnce } });
  });

  it.each([
    ["", "such as 0-999"],
    ["a", "such as 0-999"],
    ["1-", "such as 0-999"],
    ["0-9%", "such as 0-999"],
    ["-3", "such as 0-999"],
    ["0-100000", "from 0 to 99999"],
    ["0-9999999999999999999999", "from 0 to 99999"],
    ["9-1", "1-9: the lower index first"],
    ["0-9:0", "a step of 1 or more in 0-9:0"],
    ["0-9,4", "each index once; 4 occurs twice"],
    ["0-9%0", "1 or more after the %"],
  ])("refuses %j", (text, what) => {
    const parsed = parseArray(text);
    expect(parsed.kind === "fault" && parsed.allowed).toContain(what);
  });
});
