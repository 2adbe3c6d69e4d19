import { CHOICES, IMPOSSIBLE, REFUSED_PAIRS, type Row } from "./choices.ts";
import { Pairwise } from "./pairwise.ts";

const ROWS = new Pairwise<Row>(CHOICES, [...REFUSED_PAIRS, ...IMPOSSIBLE]);

export function makeTable(seed: number): readonly Row[] {
  return ROWS.makeTable(seed);
}

export function describeRow(row: Partial<Row>): string {
  return ROWS.describe(row);
}
