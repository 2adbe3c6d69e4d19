import { expect, it } from "vitest";
import { FORMAT } from "../../model/format.ts";
import { oldFormatComplaints } from "./old-formats.ts";

const count = (text: string, path = "state/apply/jobs.ts"): number =>
  oldFormatComplaints({ path, text }).length;

it.each([
  ["if (supports", '(state, "trees")) return;'].join(""),
  'needSupport(context, "trees");',
  "if (formatOf(view) < 9) return;",
  "const isOld = (attempt.format ?? 0) <= 4;",
  "if (mesh.format === 1) return;",
  "/** Format 5. */",
])("refuses %s, except in the migration", (text) => {
  expect([count(text), count(text, "migration/upgrade-record.ts")]).toEqual([1, 0]);
});

it.each([
  `if (formatOf(view) < ${FORMAT}) return;`,
  "if (formatOf(view) < FORMAT) return;",
  'format === "json"',
])("accepts %s", (text) => expect(count(text)).toBe(0));
