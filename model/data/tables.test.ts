import { expect, test } from "vitest";
import { isTable } from "./tables.ts";

test.each(["results.csv", "out/scores.tsv", "rows.jsonl", "RESULTS.CSV"])("%s is a table", (path) => {
  expect(isTable(path)).toBe(true);
});

test.each(["config.json", "train.log", "notes.txt", "rows.csv.gz", "rows.csv/model.pt", "csv"])(
  "%s is no table",
  (path) => {
    expect(isTable(path)).toBe(false);
  },
);
