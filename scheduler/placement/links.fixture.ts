import type { LinkStrengths } from "../../model/node/inventory.ts";

/** Links of GPUs that are near to the GPUs of their own group, and far from all others. */
export function linksWithin(...groups: readonly (readonly number[])[]): LinkStrengths {
  const near = (one: number, other: number): boolean =>
    groups.some((group) => group.includes(one) && group.includes(other));
  const all = groups.flat().toSorted((a, b) => a - b);
  return all.map((one) => all.map((other) => (one === other ? 0 : near(one, other) ? 7 : 1)));
}
