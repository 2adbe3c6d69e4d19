/** Stands for a member where there is none. */
export const NOBODY = 0;

/** A membership, as snapshots and the disk hold it. It is joint while it has outgoing voters. */
export interface ConfState {
  readonly voters: readonly number[];
  readonly votersOutgoing: readonly number[];
  readonly learners: readonly number[];
  /** Outgoing voters that become learners when the joint membership is left. */
  readonly learnersNext: readonly number[];
  /** Whether the leader proposes by itself to leave the joint membership. */
  readonly autoLeave: boolean;
}

export const EMPTY_CONF_STATE: ConfState = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

export function isJoint(membership: ConfState): boolean {
  return membership.votersOutgoing.length > 0;
}

export function isVoter(membership: ConfState, id: number): boolean {
  return membership.voters.includes(id) || membership.votersOutgoing.includes(id);
}

export function isMember(membership: ConfState, id: number): boolean {
  return isVoter(membership, id) || membership.learners.includes(id);
}

export function allVoters({ voters, votersOutgoing }: ConfState): readonly number[] {
  return ascending(new Set([...voters, ...votersOutgoing]));
}

export function allMembers(membership: ConfState): readonly number[] {
  return ascending([...allVoters(membership), ...membership.learners]);
}

export function ascending(ids: Iterable<number>): readonly number[] {
  return [...ids].toSorted((a, b) => a - b);
}

/** Whether changes can lead to this membership. */
export function isConsistent(membership: ConfState): boolean {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = membership;
  const hasRepeats = (ids: readonly number[]): boolean => new Set(ids).size < ids.length;
  if (hasRepeats([...voters, ...learners, ...learnersNext])) return false;
  if (hasRepeats([...votersOutgoing, ...learners])) return false;
  if (!learnersNext.every((id) => votersOutgoing.includes(id))) return false;
  if (autoLeave && !isJoint(membership)) return false;
  return voters.length > 0 || allMembers(membership).length === 0;
}

export function describeMembership(membership: ConfState, name: (id: number) => string): string {
  const groups = [
    ["voters", membership.voters],
    ["outgoing voters", membership.votersOutgoing],
    ["learners", membership.learners],
  ] as const;
  const filled = groups.filter(([, ids]) => ids.length > 0);
  return filled.map(([title, ids]) => `${title} ${ids.map(name).join(", ")}`).join("; ");
}
