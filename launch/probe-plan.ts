/** The most other nodes that a node calls to find its gang's network, on all networks together. */
export const PROBES_MAX = 32;

/** The most other nodes that one node asks on behalf of the gang's first node. */
export const OTHERS_MAX = 100;

/** The most nodes that the first one asks itself. In a large gang, connections to all nodes would take it seconds. */
const ASKED_MAX = 32;

/**
 * The nodes that the gang's first node asks itself. Each is followed by the others that it must ask on behalf of the
 * first.
 */
export function askingPlan<Node>(nodes: readonly Node[]): readonly (readonly Node[])[] {
  const size = Math.ceil(nodes.length / Math.max(ASKED_MAX, Math.ceil(Math.sqrt(nodes.length))));
  return Array.from({ length: Math.ceil(nodes.length / size) }, (_, group) =>
    nodes.slice(group * size, (group + 1) * size),
  );
}

/**
 * Other ways to nodes that have not answered. Each way begins with a relay that may reach them, and that must ask
 * them.
 *
 * @param round 0 has no relays yet; each further round has other relays, and one more of them
 */
export function detours<Node>(
  missing: readonly Node[],
  relays: readonly Node[],
  round: number,
): readonly (readonly Node[])[] {
  const used = (round * (round - 1)) / 2;
  return relays.slice(used, used + round).map((relay) => [relay, ...missing.slice(0, OTHERS_MAX)]);
}

/** A pair of nodes, by index. */
export interface Pair {
  readonly from: number;
  readonly to: number;
}

/**
 * Which node calls which on each network. If the probes suffice, every node calls every other. Else a node calls
 * those at distances of 1, 2, 4, ... in both directions, so that tested pairs connect all nodes.
 *
 * @param networks the number of networks to try
 */
export function probePlan(nodes: number, networks: number): readonly Pair[] {
  const distances = distancesOf(nodes, Math.max(2, Math.floor(PROBES_MAX / networks)));
  return Array.from({ length: nodes }, (_, from) =>
    distances.map((distance) => ({ from, to: (from + distance) % nodes })),
  ).flat();
}

function distancesOf(nodes: number, most: number): readonly number[] {
  if (nodes - 1 <= most) return Array.from({ length: nodes - 1 }, (_, index) => index + 1);
  const distances = new Set<number>();
  for (let step = 1; step <= nodes / 2 && distances.size + 2 <= most; step *= 2)
    distances.add(step).add(nodes - step);
  return [...distances];
}
