import { workOf, type Need } from "./need.ts";
import { STEP_MS } from "./queue-position.ts";

const HOUR_MS = 3_600_000;

/** For each doubling of a job's GPU-hours. */
export const SIZE_PENALTY_MS = 16 * HOUR_MS;
/** For a user who holds the whole pool. */
export const HELD_PENALTY_MS = 120 * HOUR_MS;
/** The most for the recent use of a user, and again for that of a workspace. A day of the whole pool costs half of it. */
export const USE_PENALTY_MS_MAX = 24 * HOUR_MS;

/** The terms (ms) by which a job stands later in the queue. */
export interface Penalty {
  readonly sizeMs: number;
  /** For the share of the pool that its user holds now. */
  readonly heldMs: number;
  readonly userUseMs: number;
  readonly workspaceUseMs: number;
}

export function sizePenaltyMs(need: Need): number {
  return SIZE_PENALTY_MS * Math.log2(1 + workOf(need) / HOUR_MS);
}

/** @param poolDays the recent use, in days of the whole pool */
export function usePenaltyMs(poolDays: number): number {
  return (USE_PENALTY_MS_MAX * poolDays) / (1 + poolDays);
}

/** The sum less the credit, damped so that it stays below one step of priority. A cap would make all large jobs equal. */
export function totalMs({ sizeMs, heldMs, userUseMs, workspaceUseMs }: Penalty, creditMs = 0): number {
  const sumMs = Math.max(0, sizeMs + heldMs + userUseMs + workspaceUseMs - creditMs);
  return Math.floor((STEP_MS - 1) * Math.tanh(sumMs / STEP_MS));
}
