/** The raft members by number, as one of them has applied them. */
export interface Members {
  readonly voters: readonly number[];
  /** Learners get the log but do not vote. */
  readonly learners: readonly number[];
  /** A change of several voters has begun and is not finished, so a majority of the old voters is needed too. */
  readonly joint: boolean;
  /** During such a change, the old voters. Absent otherwise. */
  readonly outgoing?: readonly number[];
}

export type MemberChange =
  | { readonly kind: "addLearner"; readonly member: number }
  /** Adds a voter, or promotes a learner. */
  | { readonly kind: "addVoter"; readonly member: number }
  | { readonly kind: "remove"; readonly member: number };

/** What the leader knows about a member's log and about its last message. */
export interface MemberProgress {
  /** The member's log is known to equal the leader's up to this index; 0 if nothing is known. */
  readonly match: number;
  /**
   * Time since the member's last message, counted in ticks, so never more than the real time. 0 for the leader itself,
   * null for a member not heard yet.
   */
  readonly silentMs: number | null;
}

/** A member that has been silent for longer counts as not answering. This is two election timeouts. */
export const ANSWERS_WITHIN_MS = 2_000;
/** A member that lacks at most this many entries has caught up. */
export const ENTRIES_BEHIND_MAX = 64;

export function answers(progress: MemberProgress | undefined): boolean {
  const silentMs = progress?.silentMs ?? null;
  return silentMs !== null && silentMs <= ANSWERS_WITHIN_MS;
}

/** How many of the voters that are up may fail before a majority is gone, in a joint change of either set. */
export function countToleratedFailures(
  { voters, outgoing }: Members,
  isUp: (voter: number) => boolean,
): number {
  const sets = outgoing?.length ? [voters, outgoing] : [voters];
  const spares = sets.map((set) => set.filter(isUp).length - (Math.floor(set.length / 2) + 1));
  return Math.max(0, Math.min(...spares));
}

/** A match of 0 does not mean a short log, but a member that has not answered yet. */
export function hasCaughtUp(progress: MemberProgress | undefined, lastIndex: number): boolean {
  const match = progress?.match ?? 0;
  return match > 0 && match + ENTRIES_BEHIND_MAX >= lastIndex;
}
