import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { durationAllowed, durationSeconds, isoDuration } from "./duration.ts";

describe("durationSeconds", () => {
  it.each([
    ["7.00:00:00", 604_800],
    ["7 days, 0:00:00", 604_800],
    ["1 day, 0:00:01", 86_401],
    ["01:30:05", 5_405],
    ["P7D", 604_800],
    ["P1W", 604_800],
    ["PT1H30M", 5_400],
    ["P1DT1S", 86_401],
    ["P", null],
    ["PT", null],
    ["P1DT", null],
    ["", null],
    ["2h", 7_200],
    ["90m", 5_400],
    ["1h30m", 5_400],
    ["1.5h", 5_400],
    ["1d 12h", 129_600],
    ["2 Hours", 7_200],
    ["7 days", 604_800],
    ["1 hour, 5 min", 3_900],
    ["0s", 0],
    ["PT12H", 43_200],
    ["PT1.5H", 5_400],
    ["12:00:00", 43_200],
    ["24:00:00", 86_400],
    ["168:00:00", 604_800],
    ["1-12:00:00", 129_600],
    ["1:12:00:00", 129_600],
    // Each of these is ambiguous, or is no whole number of seconds.
    ["90", null],
    ["12:30", null],
    ["3M", null],
    ["P1M", null],
    ["0.5s", null],
    ["1h5", null],
    ["-1h", null],
    ["h", null],
  ])("reads %j as %j", (text, seconds) => {
    expect(durationSeconds(text)).toBe(seconds);
  });

  it("reads what isoDuration writes", async () => {
    const seconds = fc.integer({ min: 1, max: 604_800 });
    await fc.assert(fc.property(seconds, (count) => durationSeconds(isoDuration(count)) === count));
  });
});

it.each([
  ["12:30", "12h30m or 12m30s, because 12:30 is ambiguous"],
  ["600", "a number with a unit, such as 600s or 600m"],
  ["0", "a duration such as 90m, 12h, PT12H, 12:00:00 or 1.00:00:00"],
  ["soon", "a duration such as 90m, 12h, PT12H, 12:00:00 or 1.00:00:00"],
])("says what to write for %j", (text, allowed) => {
  expect(durationAllowed(text)).toBe(allowed);
});
