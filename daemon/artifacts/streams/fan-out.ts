/** Each node of a chain delays the next by one block. */
const CHAIN_NODES_MAX = 64;

/**
 * The node from which this one takes a tree that its whole gang needs; undefined if it asks the holders. The nodes form
 * chains and pass blocks on as they arrive, so each sends the tree at most once, at the full rate of its link.
 */
export function chooseUpstream(
  self: string,
  gang: readonly string[],
  holders: readonly string[],
): string | undefined {
  const receivers = gang.filter((node) => !holders.includes(node));
  const chains = Math.max(holders.length, Math.ceil(receivers.length / CHAIN_NODES_MAX));
  return receivers[receivers.indexOf(self) - chains];
}
