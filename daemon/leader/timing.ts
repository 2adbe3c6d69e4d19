/**
 * L: how long a node may run ranks after it sent a renewal that was accepted, or a ping that the witnesses answered.
 */
export const LEASE_MS = 6_000;
/** rho: the largest relative error of a clock's rate. */
const CLOCK_RATE_ERROR = 0.01;
const SLACK_MS = 500;

/**
 * A node is silent after this time without a renewal, counted from the newest one received, or from this leader's
 * election if that is later.
 */
export const SILENCE_MS = LEASE_MS * (1 + 2 * CLOCK_RATE_ERROR) + SLACK_MS;

/** K: the shim's poll interval and the time to freeze. After this time a rank whose lease ran out does not run. */
export const KILL_MS = 2_000;

/**
 * The time between SIGTERM and SIGKILL for ranks that are stopped by order. A gang should end within 5 s of the
 * decision.
 */
export const STOP_GRACE_MS = 4_000;

/** The shortest time that any other clock may show for a time that one clock measured. */
export function byAnyClock(ms: number): number {
  return ms / (1 + 2 * CLOCK_RATE_ERROR);
}
