/** Throws unless the condition holds. The member must not be used after that. */
export function invariant(condition: boolean, fault: string): asserts condition {
  if (!condition) broken(fault);
}

/** The same, for a fault whose text is costly to make. */
export function broken(fault: string): never {
  throw new Error(`raft cannot go on: ${fault}`);
}
