// Apart from the schemas, so that a reader of metrics does not load zod.

/** With a divisor of 2, the last rung is beyond any real run. */
export const RUNGS_MAX = 48;
export const OTHER_NAMES_MAX = 12;
