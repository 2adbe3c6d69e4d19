import { expect, it } from "vitest";
import { relativeTime, size, span, time, withLocalTimes } from "./words.ts";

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

it("a relative time has seconds only in its first minute", () => {
  expect([500, -59_000, -719_000, 7_530_000].map(relativeTime)).toEqual([
    "0s ago",
    "59s ago",
    "11m ago",
    "in 2h 5m",
  ]);
});

it("the mesh's times become local, and a program's stay", () => {
  const instant = "2026-05-01T03:04:05Z";
  const rest = `9999-99-99T99:99:99Z exited with code 1: no data for ${instant}`;
  expect(withLocalTimes(`since ${instant}; ${rest}`)).toBe(`since ${time(Date.parse(instant))}; ${rest}`);
});
