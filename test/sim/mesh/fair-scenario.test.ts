import { describe, expect, it } from "vitest";
import { FAIR_EVERY } from "./fair-scenario.ts";
import { FAIR_MARKS, simulator } from "./mesh.ts";

/** Each plot, and the first two again. */
const SEEDS = Array.from({ length: 9 }, (_, index) => FAIR_EVERY * (index + 1));

describe("a mesh with preemption: fair under faults", () => {
  it("keeps every invariant while each rule preempts jobs", async () => {
    const met = new Set<string>();
    for (const seed of SEEDS) {
      const { failure, marks } = await simulator.tryOnce(seed);
      expect(failure && (await simulator.explain(seed, failure))).toBeNull();
      for (const mark of marks) met.add(mark);
    }
    expect(FAIR_MARKS.filter((mark) => !met.has(mark))).toEqual([]);
  });
});
