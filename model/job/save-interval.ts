/** What has happened to a job. */
export interface Past {
  /** How often it has lost its nodes. */
  readonly evictions: number;
  /** How long it has run in all. */
  readonly ranMs: number;
}

/**
 * How long a job should work between two saves, so that it loses the least time to saves and evictions together: Young,
 * "A first order approximation to the optimum checkpoint interval", CACM 17(9), 1974.
 *
 * Few evictions say little about the next one. So it counts a quarter of an eviction more, and a job that never
 * loses its nodes saves ever more rarely.
 *
 * @param saveMs how long one save takes
 */
export function bestSaveIntervalMs(saveMs: number, { evictions, ranMs }: Past): number {
  return Math.max(saveMs, Math.sqrt((2 * saveMs * ranMs) / (evictions + 0.25)));
}
