import { expect, it } from "vitest";
import { size, span } from "./words.ts";

it("a time span has its two largest units", () => {
  expect([-1, 999, 59_000, 7_500_000, 90_000_000, 86_400_000].map(span)).toEqual([
    "0s",
    "0s",
    "59s",
    "2h 5m",
    "1d 1h",
    "1d",
  ]);
});

it("a size has its unit", () => {
  expect([0, 999, 1_500, 250_000_000].map(size)).toEqual(["0 B", "999 B", "1.5 kB", "250 MB"]);
});
