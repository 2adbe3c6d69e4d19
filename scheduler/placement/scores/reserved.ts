import type { Score } from "../score.ts";

/** Prefers reserved nodes, so that the users of a reservation leave the other nodes to everybody else. */
export const reserved: Score = (a, b) => Number(a.reservedFor === null) - Number(b.reservedFor === null);
