import { expect, it } from "vitest";
import { CHOICES, IMPOSSIBLE, REFUSED_PAIRS } from "./choices.ts";
import { findMissingPairs } from "./pairwise.ts";
import { makeTable } from "./table.ts";

it.each([1, 2])("the table of seed %i has all pairs but the refused and the impossible ones", (seed) => {
  const impossible = IMPOSSIBLE.filter((one) => Object.keys(one).length === 2);
  expect(findMissingPairs(CHOICES, makeTable(seed))).toEqual(new Set([...REFUSED_PAIRS, ...impossible]));
});
