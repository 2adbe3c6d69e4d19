/** Why these voters have no majority. */
export interface QuorumFault {
  readonly voters: readonly number[];
  readonly answering: readonly number[];
  readonly needed: number;
}

/** Null if the members that answer now are a majority of the voters. */
export function quorumFault(
  voters: readonly number[],
  answers: (member: number) => boolean,
): QuorumFault | null {
  const answering = voters.filter(answers);
  const needed = Math.floor(voters.length / 2) + 1;
  return answering.length >= needed ? null : { voters, answering, needed };
}

/**
 * Checks a change of voters, which passes through a joint membership. The members that answer must be a majority of the
 * voters before and of the voters after it (Raft thesis, section 4.3). Returns the first fault, or null.
 */
export function faultOfChange(
  before: readonly number[],
  after: readonly number[],
  answers: (member: number) => boolean,
): QuorumFault | null {
  return quorumFault(before, answers) ?? quorumFault(after, answers);
}

/** For example `a quorum needs 2 of the voters (n1, n2, n3), but only n1 answers`. */
export function describeQuorumFault(fault: QuorumFault, nameOf: (member: number) => string): string {
  const names = (members: readonly number[]): string => members.map(nameOf).join(", ");
  const { voters, answering, needed } = fault;
  const those =
    answering.length === 0
      ? "none answers"
      : `only ${names(answering)} ${answering.length === 1 ? "answers" : "answer"}`;
  return `a quorum needs ${needed} of the voters (${names(voters)}), but ${those}`;
}
