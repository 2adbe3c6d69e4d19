export interface Backoff {
  /** The delay after the first failure; above 0. */
  readonly firstMs: number;
  readonly maxMs: number;
}

/** The delay after `failures` failures in a row, counted from 1. It doubles with each, up to the limit. */
export function backoffMs({ firstMs, maxMs }: Backoff, failures: number): number {
  return Math.min(maxMs, firstMs * 2 ** (failures - 1));
}
