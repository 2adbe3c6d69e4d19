import { expect, it } from "vitest";
import { CHOICES, IMPOSSIBLE, REFUSED_PAIRS, type Factor } from "./choices.ts";
import { makeTable } from "./table.ts";

it.each([1, 2])("the table of seed %i has all pairs but the refused and the impossible ones", (seed) => {
  const table = makeTable(seed);
  const values = Object.entries(CHOICES).flatMap(([factor, choices]) =>
    Object.keys(choices).map((value) => [factor as Factor, value] as const),
  );
  const pairs = values.flatMap((one) =>
    values.filter(([factor]) => factor < one[0]).map((other) => [one, other]),
  );
  const missing = pairs.filter(
    (pair) => !table.some((row) => pair.every(([factor, value]) => row[factor] === value)),
  );
  const impossible = IMPOSSIBLE.filter((one) => Object.keys(one).length === 2);
  expect(new Set(missing.map(Object.fromEntries))).toEqual(new Set([...REFUSED_PAIRS, ...impossible]));
});
