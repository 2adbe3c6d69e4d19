import { expect, it } from "vitest";
import { countToleratedFailures } from "./members.ts";

it.each([
  { voters: [1], down: [], tolerated: 0 },
  { voters: [1, 2, 3], down: [], tolerated: 1 },
  { voters: [1, 2, 3], down: [3], tolerated: 0 },
  { voters: [1, 2, 3, 4, 5], down: [3], tolerated: 1 },
  { voters: [1, 2, 4], outgoing: [1, 2, 3], down: [3], tolerated: 0 },
])("voters $voters without $down tolerate $tolerated failures", ({ down, tolerated, ...sets }) => {
  const members = { learners: [], joint: "outgoing" in sets, ...sets };
  expect(countToleratedFailures(members, (voter) => !new Set<number>(down).has(voter))).toBe(tolerated);
});
