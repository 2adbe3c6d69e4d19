import type { Traits } from "../planning/free-capacity.ts";

interface HasTraits {
  readonly traits: Traits;
}

/**
 * Groups nodes, or groups of nodes, by their value of this label. Leaves out those without the label. Machines of
 * different choices of a pool are always in different groups.
 */
export function byDomain<T extends HasTraits>(
  nodes: readonly T[],
  label?: string,
): readonly (readonly T[])[] {
  if (label === undefined) return byChoice(nodes);
  const domains = Map.groupBy(nodes, ({ traits }) => traits.kind?.domains.get(label));
  domains.delete(undefined);
  return [...domains.values()].flatMap(byChoice);
}

function byChoice<T extends HasTraits>(nodes: readonly T[]): readonly (readonly T[])[] {
  const choiceOfNode = ({ traits }: T): string | undefined => traits.kind?.choice;
  return nodes.some(choiceOfNode) ? [...Map.groupBy(nodes, choiceOfNode).values()] : [nodes];
}

/** Whether one gang may have all of these nodes if it asks for the same value of this label. */
export function areTogether(nodes: readonly HasTraits[], label?: string): boolean {
  return byDomain(nodes, label).some(({ length }) => length === nodes.length);
}
