import { Random } from "../sim/random.ts";

const CANDIDATES = 20;

/** The rows that have one value of each factor, and none of the excluded combinations. */
export class Pairwise<Row extends Readonly<Record<string, string>>> {
  readonly #choices: Readonly<Record<keyof Row, object>>;
  readonly #factors: readonly string[];
  readonly #excluded: readonly (readonly string[])[];

  /** @param choices for each factor, an object whose keys are its values */
  constructor(choices: Readonly<Record<keyof Row, object>>, excluded: readonly Partial<Row>[]) {
    this.#choices = choices;
    this.#factors = Object.keys(choices);
    this.#excluded = excluded.map((row) => this.#valuesIn(row));
  }

  /** Rows that together have each pair of values, by the greedy method of AETG (Cohen and others, 1997). */
  makeTable(seed: number): readonly Row[] {
    const random = new Random(String(seed));
    const missing = new Map(this.#allPairs().map((pair) => [this.describe(pair), pair]));
    const gain = (row: Partial<Row>) => this.#pairsIn(row).filter((pair) => missing.has(pair)).length;
    const best = (rows: readonly Partial<Row>[]) => {
      const gains = rows.map(gain);
      return rows[gains.indexOf(Math.max(...gains))] as Row;
    };
    const fill = (row: Partial<Row>, factor: string) =>
      factor in row ? row : best(random.shuffled(this.#extend(row, factor)));
    const drawRow = () => random.shuffled(this.#factors).reduce(fill, random.pick([...missing.values()]));

    const table: Row[] = [];
    while (missing.size > 0) {
      const row = best(Array.from({ length: CANDIDATES }, drawRow));
      for (const pair of this.#pairsIn(row)) missing.delete(pair);
      table.push(row);
    }
    return table;
  }

  describe(row: Partial<Row>): string {
    return this.#valuesIn(row).join(", ");
  }

  isPossible(row: Partial<Row>): boolean {
    const values = this.#valuesIn(row);
    return !this.#excluded.some((excluded) => excluded.every((value) => values.includes(value)));
  }

  #allPairs(): readonly Partial<Row>[] {
    return everyTwo(this.#factors).flatMap(([first, second]) =>
      this.#extend({}, first).flatMap((one) => this.#extend(one, second)),
    );
  }

  /** The row with each value of the factor that it can have. */
  #extend(row: Partial<Row>, factor: keyof Row): readonly Partial<Row>[] {
    const rows = Object.keys(this.#choices[factor]).map((value) => ({ ...row, [factor]: value }));
    return rows.filter((one) => this.isPossible(one));
  }

  #pairsIn(row: Partial<Row>): readonly string[] {
    return everyTwo(this.#valuesIn(row)).map((two) => two.join(", "));
  }

  #valuesIn(row: Partial<Row>): readonly string[] {
    return this.#factors.filter((factor) => factor in row).map((factor) => `${factor}=${row[factor]}`);
  }
}

/** The pairs of values that no row of the table has. It shares no code with `Pairwise`, whose tests call it. */
export function findMissingPairs(
  choices: Readonly<Record<string, object>>,
  table: readonly Readonly<Record<string, string>>[],
): ReadonlySet<object> {
  const values = Object.entries(choices).flatMap(([factor, ofFactor]) =>
    Object.keys(ofFactor).map((value) => [factor, value] as const),
  );
  const pairs = values.flatMap((one) =>
    values.filter(([factor]) => factor < one[0]).map((other) => [one, other]),
  );
  const missing = pairs.filter(
    (pair) => !table.some((row) => pair.every(([factor, value]) => row[factor] === value)),
  );
  return new Set(missing.map(Object.fromEntries));
}

function everyTwo<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.flatMap((first, index) => items.slice(index + 1).map((second) => [first, second] as const));
}
