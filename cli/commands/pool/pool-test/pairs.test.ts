import { expect, it } from "vitest";
import { pairProblems, pairRounds, retestRounds, type Pair } from "./pairs.ts";
import type { Measurement } from "./report.ts";

const names = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `${at}`);

/** Tests nodes with these speeds; 0 is a broken one. */
function blamed(speeds: readonly number[], cutLink = ""): readonly string[] {
  const measure = (nodes: Pair): Measurement => {
    const busBytesPerSecond = Math.min(...nodes.map((node) => speeds[Number(node)] ?? 0));
    return busBytesPerSecond === 0 || nodes.join() === cutLink
      ? { kind: "failed", nodes, error: "refused" }
      : { kind: "measured", nodes, ranks: 2, bytes: 4, busBytesPerSecond, transports: [] };
  };
  const pairs = pairRounds(names(speeds.length)).flat().map(measure);
  for (const round of retestRounds(pairs)) pairs.push(...round.map(measure));
  expect(pairs.length).toBeLessThanOrEqual(2.5 * speeds.length);
  return pairProblems(pairs)
    .map(({ nodes, step }) => `${nodes.join()} ${step}`)
    .toSorted();
}

it.each([3, 4, 5, 8, 33, 1_000])("each of %i nodes meets two or three others, one at a time", (count) => {
  const rounds = pairRounds(names(count));
  for (const round of rounds) expect(new Set(round.flat()).size).toBe(2 * round.length);
  expect(new Set(rounds.flat().map(String)).size).toBe(rounds.flat().length);
  const meetings = [...Map.groupBy(rounds.flat(2), String).values()];
  expect(meetings.filter(({ length }) => length === 2 || length === 3)).toHaveLength(count);
});

it.each([3, 4, 5, 6, 7])("any minority of %i nodes that is slow or broken is named exactly", (count) => {
  for (let set = 0; set < 2 ** count; set += 1) {
    const bad = names(count).filter((_, at) => (set >> at) % 2 === 1);
    if (2 * bad.length >= count) continue;
    for (const [speed, step] of [
      [50, "bandwidth"],
      [0, "all-reduce"],
    ] as const)
      expect(blamed(names(count).map((node, at) => (bad.includes(node) ? speed : 95 + at)))).toEqual(
        bad.map((node) => `${node} ${step}`),
      );
  }
});

it("a failure that no single node explains is that of the pair", () => {
  expect(blamed([9, 9, 9, 9], "0,1")).toEqual(["0,1 all-reduce"]);
  expect(blamed([9, 0])).toEqual(["0,1 all-reduce"]);
});
