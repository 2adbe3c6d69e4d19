import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { TestCluster, testFacts } from "../testing/cluster.fixture.ts";
import { choosePartners } from "./partners.ts";

/** The gang has the nodes `g0`, `g1`, ... */
function gangOf(size: number, spot: boolean, others: readonly string[]) {
  const cluster = new TestCluster();
  const gang = Array.from({ length: size }, (_, index) => `g${index}`);
  for (const name of [...others, ...gang]) cluster.register(name, { spot: spot && gang.includes(name) });
  const job = cluster.submit({ nodeCount: size, checkpoint: { path: "out", savedBy: "everyNode" } });
  cluster.run(job, ...gang);
  const partners = (): string =>
    choosePartners(
      cluster.state,
      cluster.job(job),
      gang.map(() => 1e9),
    )
      .map(([best]) => best ?? "-")
      .join(" ");
  return { cluster, job, partners };
}

it.each([
  [4, false, ["a"], "g1 g0 g3 g2"],
  [5, false, [], "g1 g0 g3 g4 g2"],
  [4, true, ["a", "b"], "a b a b"],
  [4, true, [], "g1 g0 g3 g2"],
])("spreads the parts of %d nodes (spot: %s) beside %j", (size, spot, others, expected) => {
  expect(gangOf(size, spot, others).partners()).toBe(expected);
});

it("sends only from the doomed nodes under a notice, each to another survivor", () => {
  const { cluster, job, partners } = gangOf(4, true, ["a"]);
  const fault = {
    kind: "eviction",
    reason: "evicted",
    since: 0,
    stopsJobs: true,
    notice: { id: "1", endsAt: null },
  };
  for (const name of ["g0", "g1"])
    cluster.must({
      kind: "registerNode",
      at: cluster.now,
      facts: { ...testFacts(name, { spot: true }), faults: [fault] },
    });
  cluster.cancel(job);
  expect(partners()).toBe("a g2 - -");
});

it.each([
  ["a drained node, even before its prefetch is done", false, false, false, "next"],
  ["a spot node, once the next node has the rest", true, false, true, "next"],
  ["no spot node while the next node lacks the rest", true, false, false, "a"],
  ["no node if the next one is spot", true, true, true, "a"],
])(
  "sends a last save straight to the next node from %s",
  (_, isSpot, isNextSpot, hasCheckpoint, expected) => {
    const { cluster, job } = gangOf(1, isSpot, ["a"]);
    cluster.register("next", { spot: isNextSpot });
    // So that it is never the best candidate by itself.
    cluster.drain(["next"]);
    cluster.cancel(job);
    const [partners] = choosePartners(
      cluster.state,
      cluster.job(job),
      [1e9],
      [{ node: nodeId("next"), hasCheckpoint }],
    );
    expect(partners?.[0]).toBe(expected);
  },
);
