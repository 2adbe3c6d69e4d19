import { expect, it } from "vitest";
import { formatSlurmInstant, parseSlurmInstant } from "./instant.ts";

const NOW = new Date(2026, 0, 31, 13, 30).getTime();

it.each([
  ["now+90", "2026-01-31T13:31:30"],
  ["now+1hour", "2026-01-31T14:30:00"],
  ["now-2days", "2026-01-29T13:30:00"],
  ["4:00PM", "2026-01-31T16:00:00"],
  ["12:15", "2026-02-01T12:15:00"],
  ["midnight", "2026-02-01T00:00:00"],
  ["tomorrow", "2026-02-01T00:00:00"],
  ["2026-07-20T12:34", "2026-07-20T12:34:00"],
  ["07/20/27-08:00:05", "2027-07-20T08:00:05"],
  ["0720", "2026-07-20T00:00:00"],
])("reads %s as local time", (text, expected) => {
  expect(formatSlurmInstant(parseSlurmInstant(text, NOW) ?? 0)).toBe(expected);
});

it.each(["", "2026-02-30", "25:00", "now+1year", "now+"])("refuses %j", (text) => {
  expect(parseSlurmInstant(text, NOW)).toBeNull();
});
