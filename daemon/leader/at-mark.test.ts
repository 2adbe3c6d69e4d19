import { expect, it } from "vitest";
import { whyNotAtMark, type FrozenGang, type FrozenNode } from "./at-mark.ts";

const MARK = 1_000_000;
const AT_MARK = {
  askedAt: MARK + 100,
  frozenAt: MARK + 200,
  markedAt: MARK,
  beganAt: 0,
  gapMs: 60_000,
  hasMarkedBefore: true,
  changedAt: MARK - 1,
  changedPath: "",
  openPath: "",
  named: null,
};

function check(
  nodes: readonly Partial<FrozenNode>[],
  gang: Partial<FrozenGang> = {},
): Promise<string | null> {
  return whyNotAtMark({
    nodes: nodes.map((seen, index) => ({ node: `n${index + 1}`, ...AT_MARK, ...seen })),
    directory: "out",
    recorded: { ageMs: 100, gapMs: 60_000 },
    readStorageClock: async () => ({ aheadMsMax: 20, errorMs: 40 }),
    ...gang,
  });
}

it.each([
  ["only the first node marks", [{}, { markedAt: 0 }]],
  ["one node has finished the save earlier", [{ markedAt: MARK - 5_000 }, {}]],
  ["a node's clock is ahead", [{}, { askedAt: 2 * MARK + 200, markedAt: 2 * MARK }]],
  ["a user has made the mark", [{ markedAt: 0 }]],
])("a gang is at its mark if %s", async (_, nodes) => {
  expect(await check(nodes)).toBeNull();
});

it.each([
  ["n1 has begun another save", [{ beganAt: MARK + 1 }]],
  ["n2 has begun another save", [{}, { markedAt: 0, beganAt: MARK + 50 }]],
  ["n2 has not marked", [{}, { markedAt: MARK - 60_000 }]],
  ["n1 has not marked", [{ markedAt: 0 }, { hasMarkedBefore: false }]],
  ["out/shard-1 is open", [{}, { openPath: "shard-1" }]],
  ["out/model.pt has changed", [{}, { changedAt: MARK + 50, changedPath: "model.pt" }]],
  ["too close together", [{ gapMs: 300 }]],
])("a stop is called off: %s", async (why, nodes) => {
  expect(await check(nodes)).toContain(why);
});

it.each([-90_000, 90_000])(
  "changes count by the storage's clock, which is %d ms ahead",
  async (aheadMsMax) => {
    const gang = { readStorageClock: async () => ({ aheadMsMax, errorMs: 40 }) };
    expect(await check([{ changedAt: MARK + aheadMsMax - 1 }], gang)).toBeNull();
    expect(await check([{ changedAt: MARK + aheadMsMax + 1 }], gang)).toContain("has changed");
  },
);

it("a job without a directory must be frozen within a tenth of the time between its marks", async () => {
  expect(await check([{ frozenAt: MARK + 6_000 }], { directory: undefined })).toBeNull();
  expect(await check([{ frozenAt: MARK + 6_001 }], { directory: undefined })).toContain("may have begun");
});

it.each([
  [{ newestFiles: { "best.pt": 50, "eta.json": 90 } }, null],
  [{ newestFiles: { "shard-1": 51 } }, "out/shard-1 has changed since its mark"],
  [{ openPath: "shard-1" }, "out/shard-1 is open for writing"],
])("after a named mark, another node sees %j: %s", async (seen, why) => {
  const none = { savedAt: 0, statusPaths: [], changedPath: "", newestFiles: {}, openPath: "" };
  const checks = [
    { ...none, savedAt: 50, statusPaths: ["eta.json"] },
    { ...none, ...seen },
  ];
  expect(await check(checks.map((named) => ({ markedAt: 0, named })))).toBe(why);
});
