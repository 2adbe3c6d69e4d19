import type { ConfState } from "./membership.ts";

type Halves = Pick<ConfState, "voters" | "votersOutgoing">;

/** The highest number that a quorum has reached, such as an index or a read round. Infinity without voters. */
export function reachedByQuorum(halves: Halves, reached: (id: number) => number): number {
  const incoming = reachedByMajority(halves.voters, reached);
  const outgoing = reachedByMajority(halves.votersOutgoing, reached);
  return Math.min(incoming, outgoing);
}

export function isQuorum(halves: Halves, counts: (id: number) => boolean): boolean {
  return reachedByQuorum(halves, (id) => Number(counts(id))) > 0;
}

/** `answers` says of each member that has answered whether it has granted its vote. */
export function countVotes(halves: Halves, answers: ReadonlyMap<number, boolean>): "won" | "lost" | "open" {
  if (isQuorum(halves, (id) => answers.get(id) === true)) return "won";
  return isQuorum(halves, (id) => answers.get(id) !== false) ? "open" : "lost";
}

/** Compares all pairs. For a handful of voters that is faster than sorting, and allocates nothing. */
function reachedByMajority(voters: readonly number[], reached: (id: number) => number): number {
  if (voters.length === 0) return Infinity;
  let highest = 0;
  for (const voter of voters) {
    const value = reached(voter);
    if (value <= highest) continue;
    let asFar = 0;
    for (const other of voters) if (reached(other) >= value) asFar++;
    if (2 * asFar > voters.length) highest = value;
  }
  return highest;
}
