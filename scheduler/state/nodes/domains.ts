import type { Traits } from "../planning/free-capacity.ts";

interface HasTraits {
  readonly traits: Traits;
}

/**
 * Groups nodes, or groups of nodes, by their value of this label. Leaves out those without the label. Without
 * `label`, all are in one group.
 */
export function byDomain<T extends HasTraits>(
  nodes: readonly T[],
  label?: string,
): readonly (readonly T[])[] {
  if (label === undefined) return [nodes];
  const domains = Map.groupBy(nodes, ({ traits }) => traits.kind?.domains.get(label));
  domains.delete(undefined);
  return [...domains.values()];
}

/** Whether one gang may have all of these nodes if it asks for the same value of this label. */
export function areTogether(nodes: readonly HasTraits[], label?: string): boolean {
  return byDomain(nodes, label).some(({ length }) => length === nodes.length);
}
