import type { Past } from "../../../../model/job/save-interval.ts";

/** An attempt's time on its nodes, in ms. */
export interface Stay {
  readonly from: number;
  readonly to: number;
}

export interface Costs {
  /** How long each attempt runs before it works. */
  readonly beginMs: number;
  readonly saveMs: number;
}

/**
 * The work (ms) that a job has done by the end of its last stay, if it loses its nodes after each of the others with all
 * that it has not saved.
 *
 * @param everyMs how long it then works until its next save
 */
export function keptMs(
  stays: readonly Stay[],
  { beginMs, saveMs }: Costs,
  everyMs: (past: Past) => number,
): number {
  let keptMs = 0;
  let ranMs = 0;
  for (const [evictions, { from, to }] of stays.entries()) {
    let at = from + beginMs;
    let workMs = everyMs({ evictions, ranMs: ranMs + at - from });
    for (; at + workMs + saveMs <= to; workMs = everyMs({ evictions, ranMs: ranMs + at - from })) {
      keptMs += workMs;
      at += workMs + saveMs;
    }
    if (evictions === stays.length - 1) keptMs += Math.min(workMs, Math.max(0, to - at));
    ranMs += to - from;
  }
  return keptMs;
}
