// Needs: shared data, prepared data
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sharedData } from "../machine.ts";

it("stops the same trials as Optuna, at the same steps, and finds the same winner", () => {
  const folder = join(sharedData, "curves");
  const expected = readFileSync(join(folder, "optuna-stops.tsv"), "utf8").trim().split(/\r?\n/);
  const tables = expected.slice(1).map((line) => join(folder, `${line.split("\t")[0]}.csv`));
  const printed = execFileSync(process.execPath, [join(import.meta.dirname, "asha.ts"), ...tables], {
    encoding: "utf8",
  });
  expect(printed.trim().split("\n")).toEqual(expected);
});
