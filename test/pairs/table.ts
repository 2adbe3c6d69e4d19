import { Random } from "../sim/random.ts";
import { CHOICES, IMPOSSIBLE, REFUSED_PAIRS, type Factor, type Row } from "./choices.ts";

const FACTORS = Object.keys(CHOICES) as readonly Factor[];
const EXCLUDED = [...REFUSED_PAIRS, ...IMPOSSIBLE].map(valuesIn);
const CANDIDATES = 20;

/** Rows that together have each pair of values, by the greedy method of AETG (Cohen and others, 1997). */
export function makeTable(seed: number): readonly Row[] {
  const random = new Random(String(seed));
  const missing = new Map(allPairs().map((pair) => [describeRow(pair), pair]));
  const gain = (row: Partial<Row>) => pairsIn(row).filter((pair) => missing.has(pair)).length;
  const best = (rows: readonly Partial<Row>[]) => {
    const gains = rows.map(gain);
    return rows[gains.indexOf(Math.max(...gains))] as Row;
  };
  const fill = (row: Partial<Row>, factor: Factor) =>
    factor in row ? row : best(random.shuffled(extend(row, factor)));
  const drawRow = () => random.shuffled(FACTORS).reduce(fill, random.pick([...missing.values()]));

  const table: Row[] = [];
  while (missing.size > 0) {
    const row = best(Array.from({ length: CANDIDATES }, drawRow));
    for (const pair of pairsIn(row)) missing.delete(pair);
    table.push(row);
  }
  return table;
}

export function describeRow(row: Partial<Row>): string {
  return valuesIn(row).join(", ");
}

function allPairs(): readonly Partial<Row>[] {
  return everyTwo(FACTORS).flatMap(([first, second]) =>
    extend({}, first).flatMap((one) => extend(one, second)),
  );
}

/** The row with each value of the factor that it can have. */
function extend(row: Partial<Row>, factor: Factor): readonly Partial<Row>[] {
  const rows = Object.keys(CHOICES[factor]).map((value) => ({ ...row, [factor]: value }));
  return rows.filter(isPossible);
}

function isPossible(row: Partial<Row>): boolean {
  const values = valuesIn(row);
  return !EXCLUDED.some((excluded) => excluded.every((value) => values.includes(value)));
}

function pairsIn(row: Partial<Row>): readonly string[] {
  return everyTwo(valuesIn(row)).map((two) => two.join(", "));
}

function valuesIn(row: Partial<Row>): readonly string[] {
  return FACTORS.filter((factor) => factor in row).map((factor) => `${factor}=${row[factor]}`);
}

function everyTwo<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.flatMap((first, index) => items.slice(index + 1).map((second) => [first, second] as const));
}
