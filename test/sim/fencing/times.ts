/** L: how long a lease lasts after the send of the renewal or ping that was answered. */
export const LEASE_MS = 6_000;

/**
 * 1 + 2ρ: the most by which one clock runs faster than another. Far above the product's 1.02, so that a rule that
 * ignores it fails.
 */
export const DRIFT = 1.25;

/** K: after this time by any clock, a rank whose deadline has passed is dead. */
export const KILL_MS = 2_000;

export const SLACK_MS = 500;

/** Longer than some faults, and shorter than others. */
export const NODE_TIMEOUT_MS_MAX = 8_000;
