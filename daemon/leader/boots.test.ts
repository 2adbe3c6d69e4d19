import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { TestCluster, testFacts } from "../../state/testing/cluster.fixture.ts";
import { Boots, LeftBehind } from "./boots.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Another boot of a ready node says hello once a second. Returns what becomes of it, and when. */
function fate(options: { isElsewhere: boolean; isConnected: boolean; renewsForMs: number }): string {
  const cluster = new TestCluster();
  cluster.register("a");
  const began = performance.now();
  const heardAtMs = (): number => Math.min(performance.now(), began + options.renewsForMs);
  const reported: string[] = [];
  const boots = new Boots(
    { heardAtMs, silentMs: () => performance.now() - heardAtMs() },
    () => options.isConnected,
    (node) => reported.push(node),
  );
  const facts = {
    ...testFacts("a", { bootId: "other" }),
    ...(options.isElsewhere && { address: "twin:7480" }),
  };
  for (let second = 0; second < 60; second += 1, vi.advanceTimersByTime(1_000)) {
    try {
      boots.check(facts, cluster.state.nodes.get(nodeId("a")));
      return `accepted after ${second} s`;
    } catch (error) {
      if (error instanceof LeftBehind) return `refused as a clone of ${reported.join()} after ${second} s`;
    }
  }
  return "undecided";
}

it.each([
  ["a reboot", false, false, 0, "accepted after 0 s"],
  ["a reboot whose old connection is still open", false, true, 0, "accepted after 3 s"],
  ["a reboot whose last renewals come late", false, true, 2_000, "accepted after 5 s"],
  ["a reboot with a new address", true, false, 0, "accepted after 9 s"],
  ["a clone", true, true, Infinity, "refused as a clone of a after 3 s"],
  [
    "a clone that advertises the original's address",
    false,
    true,
    Infinity,
    "refused as a clone of a after 3 s",
  ],
])("decides on %s", (_, isElsewhere, isConnected, renewsForMs, expected) => {
  expect(fate({ isElsewhere, isConnected, renewsForMs })).toBe(expected);
});
