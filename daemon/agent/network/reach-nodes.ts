import { setTimeout as sleep } from "node:timers/promises";
import { askingPlan, detours, type Pair } from "../../../launch/probe-plan.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { NodeProber } from "./prober.ts";
import { openRemoteProbers } from "./remote-prober.ts";

/** Nodes that have not answered by then are asked in other ways too. Each further round takes twice as long. */
const FIRST_ROUND_MS = 400;

export interface ReachOptions {
  readonly peers: Peers;
  /** Members outside the gang, which may reach a node that the gang's own nodes do not reach. */
  readonly helpers: readonly string[];
  readonly rounds: number;
}

export type Reached =
  /** One prober for each other node, in the gang's order. */
  | { readonly kind: "all"; readonly probers: readonly NodeProber[] }
  /** Some nodes were not reached. Each pair has the indexes of a node that tried and of the one that it tried. */
  | { readonly kind: "some"; readonly cut: readonly Pair[] };

/**
 * Opens probers on all other nodes of a gang for its first one, by any way that leads to them.
 *
 * @param signal ends the search, and closes the probers
 * @throws Error when the signal aborts
 */
export async function reachNodes(
  { peers, helpers, rounds }: ReachOptions,
  gang: readonly string[],
  signal: AbortSignal,
): Promise<Reached> {
  const others = new Set(gang.slice(1));
  const found = new Map<string, NodeProber>();
  const complete = Promise.withResolvers<void>();
  const ask = (way: readonly string[]): void => {
    for (const [index, opening] of openRemoteProbers(peers, way, signal).entries()) {
      const node = way[index] ?? "";
      opening.then(
        (prober) => {
          if (others.has(node) && !found.has(node)) found.set(node, prober);
          if (found.size === others.size) complete.resolve();
        },
        () => undefined,
      );
    }
  };
  const missing = (): readonly string[] => [...others].filter((node) => !found.has(node));
  const ways: (readonly string[])[] = [];
  for (let round = 0; round < rounds && missing().length > 0; round++) {
    const relays = [...found.keys(), ...helpers];
    const next = [...askingPlan(missing()), ...detours(missing(), relays, round)];
    next.forEach(ask);
    ways.push(...next);
    const time = sleep(FIRST_ROUND_MS * 2 ** round, undefined, { signal });
    await Promise.race([complete.promise, time]);
  }
  if (missing().length > 0) return { kind: "some", cut: triedInVain(gang, new Set(found.keys()), ways) };
  return { kind: "all", probers: [...others].flatMap((node) => found.get(node) ?? []) };
}

/** Each pair once. A node that was asked to reach others and was not found itself has said nothing about them. */
function triedInVain(
  gang: readonly string[],
  found: ReadonlySet<string>,
  ways: readonly (readonly string[])[],
): readonly Pair[] {
  const indexOf = new Map(gang.map((node, index) => [node, index]));
  const cut = new Map<string, Pair>();
  for (const [asked = "", ...behind] of ways) {
    const from = found.has(asked) ? indexOf.get(asked) : 0;
    for (const node of found.has(asked) ? behind : [asked]) {
      const to = indexOf.get(node);
      if (from !== undefined && to !== undefined && !found.has(node)) cut.set(`${from} ${to}`, { from, to });
    }
  }
  return [...cut.values()];
}
