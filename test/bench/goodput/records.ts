/** A line of the training's records. */
export interface TrainingRecord {
  readonly kind: string;
  readonly value: number;
  readonly seconds: number;
}

export type Records = readonly TrainingRecord[];

/** The index of the record with which the training first reached a step. */
export function reached(records: Records, step: number): number {
  return records.findIndex(({ kind, value }) => kind === "step" && value >= step);
}

export function between(records: Records, from: number, to: number): number {
  return (records[reached(records, to)]?.seconds ?? NaN) - (records[reached(records, from)]?.seconds ?? NaN);
}

export function haveEqualWeights(runs: readonly Records[]): boolean {
  return new Set(runs.map((records) => records.at(-1)?.value)).size === 1;
}
