import type { NodeId } from "../ids.ts";

/**
 * Daemons whose answers let a node's ranks continue without a leader, and whose reports let a leader declare a node
 * lost. A node continues while more than half of them answer it. A leader declares a node lost only if at least half of
 * them have stopped answering it. So no node is ever in both states.
 */
export interface Witnesses {
  /** Counts the mesh's sets from 1; 0 is the empty set before the first. */
  readonly generation: number;
  readonly members: readonly NodeId[];
}

/**
 * While nodes change from one set to the next, some rely on the current set and some on the next. So a judgement
 * needs both.
 */
export interface WitnessSets {
  readonly current: Witnesses;
  /** Its generation is one above the current one's; null while no change is under way. */
  readonly next: Witnesses | null;
}

export const NO_WITNESSES: Witnesses = { generation: 0, members: [] };

/** The most members of a set, so that a node has few to ask. */
export const WITNESSES_MAX = 15;

/** The sets that a judgement needs. */
export function standing({ current, next }: WitnessSets): readonly Witnesses[] {
  return next === null ? [current] : [current, next];
}
