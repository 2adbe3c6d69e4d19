import { expect, it } from "vitest";
import { findMissingPairs } from "../pairs/pairwise.ts";
import { splitIntoBatches } from "./batch.ts";
import { COLUMNS, IMPOSSIBLE, ROWS } from "./columns.ts";
import { makeTable, SAMPLE } from "./table.ts";

const table = makeTable();

it("the table has all pairs but the impossible ones", () => {
  const impossible = IMPOSSIBLE.filter((one) => Object.keys(one).length === 2);
  expect(findMissingPairs(COLUMNS, table)).toEqual(new Set(impossible));
});

it("each row runs in one batch", () => {
  const batched = splitIntoBatches(table).flat();
  expect(batched).toHaveLength(table.length);
  expect(new Set(batched)).toEqual(new Set(table));
});

it("the sample has possible rows with each value of each column but the start, in three batches", () => {
  expect(SAMPLE.filter((row) => !ROWS.isPossible(row))).toEqual([]);
  for (const [column, values] of Object.entries(COLUMNS).filter(([name]) => name !== "start")) {
    const sampled = SAMPLE.map((row) => row[column as keyof typeof COLUMNS]);
    expect(new Set(sampled), column).toEqual(new Set(Object.keys(values)));
  }
  expect(splitIntoBatches(SAMPLE)).toHaveLength(3);
});
