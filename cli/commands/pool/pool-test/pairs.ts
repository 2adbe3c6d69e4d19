import { describeBandwidth, type Measurement, type Problem } from "./report.ts";

export type Pair = readonly [string, string];

export const ROUNDS_MAX = 3;
/** A node is slow below this share of the median. A link at half its rate is well below; noise is not. */
export const SLOW_SHARE = 0.7;

/** The first rounds of a round-robin tournament: no node is twice in a round, and no pair comes twice. */
export function pairRounds(nodes: readonly string[]): readonly (readonly Pair[])[] {
  if (nodes.length < 2) return [];
  const circle = nodes.length % 2 === 0 ? nodes.length - 1 : nodes.length;
  return Array.from({ length: Math.min(ROUNDS_MAX, circle) }, (_, round) =>
    nodes.slice(0, circle).flatMap((node, at): Pair[] => {
      const opposite = (round + circle - at) % circle;
      const partner = nodes[opposite === at ? circle : opposite];
      return opposite < at || partner === undefined ? [] : [[node, partner]];
    }),
  );
}

/**
 * More rounds, which give each slower node a fast partner once: all of its earlier partners may have been at fault. The
 * caller adds the results of each round to `pairs`.
 */
export function* retestRounds(pairs: readonly Measurement[]): Generator<readonly Pair[]> {
  const retested = new Set<string>();
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const ranked = rankNodes(pairs);
    const fast = ranked.filter(([, best]) => best >= SLOW_SHARE * (ranked[0]?.[1] ?? 0));
    const suspects = ranked.slice(fast.length).filter(([node]) => !retested.has(node));
    yield fast.flatMap(([partner]): Pair[] => {
      const [node] = suspects.pop() ?? [];
      if (node === undefined) return [];
      retested.add(node);
      return [[node, partner]];
    });
  }
}

/** Blames a node if it is slow, or fails, with every partner. Any other failure is that of its pair. */
export function pairProblems(pairs: readonly Measurement[]): readonly Problem[] {
  const ranked = rankNodes(pairs);
  const working = ranked.filter(([, best]) => best > 0);
  const median = working[Math.ceil(working.length / 2) - 1]?.[1] ?? 0;
  const suspects = ranked.filter(([, best]) => best < SLOW_SHARE * median);
  const broken = new Set(suspects.filter(([, best]) => best === 0).map(([node]) => node));
  const failures = new Map<string, Problem>();
  for (const pair of pairs) {
    if (pair.kind !== "failed") continue;
    const culprits = pair.nodes.filter((node) => broken.has(node));
    for (const nodes of culprits.length > 0 ? culprits.map((node) => [node]) : [pair.nodes])
      failures.set(nodes.join(), { nodes, step: "all-reduce", message: pair.error });
  }
  const slow = suspects
    .filter(([node]) => !broken.has(node))
    .map(([node, best]): Problem => ({
      nodes: [node],
      step: "bandwidth",
      message: `at most ${describeBandwidth(best)} to any other node; the median node reaches ${describeBandwidth(median)}`,
    }));
  return [...failures.values(), ...slow];
}

type Ranked = readonly (readonly [node: string, bestBytesPerSecond: number])[];

/** A pair is as slow as its slower node, so a node's best pair speaks for it. The fastest nodes come first. */
function rankNodes(pairs: readonly Measurement[]): Ranked {
  const bests = new Map<string, number>();
  for (const pair of pairs)
    for (const node of pair.nodes)
      bests.set(node, Math.max(bests.get(node) ?? 0, pair.kind === "measured" ? pair.busBytesPerSecond : 0));
  return [...bests].toSorted(([, a], [, b]) => b - a);
}
