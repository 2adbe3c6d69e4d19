import { expect, it } from "vitest";
import { FORMAT } from "../model/format.ts";
import { nodeId } from "../model/ids.ts";
import { parseNodeFacts } from "../model/schemas.ts";
import { TestCluster, testFacts } from "./testing/cluster.fixture.ts";
import { VOTER_REPLACE_AFTER_MS_DEFAULT } from "./apply/voting.ts";
import { formatOf } from "./format.ts";

/** Upgrades the nodes one after the other. Returns the format in force after each upgrade. */
function upgrade(cluster: TestCluster, format: number, names: readonly string[]): readonly number[] {
  return names.map((name) => {
    cluster.register(name, { format });
    return formatOf(cluster.state);
  });
}

it("unknown fields from a newer daemon are left out", () => {
  const facts = testFacts("n1", { mig: ["1g.10gb"] });
  const later = JSON.stringify(facts).replaceAll('{"', '{"cameLater":1,"');
  expect(parseNodeFacts(later)).toEqual({ kind: "value", value: facts });
});

it("a format comes into force with the last node that understands it, and stays in force", () => {
  const cluster = new TestCluster();
  for (const name of ["n1", "n2", "n3"]) cluster.register(name);
  expect(upgrade(cluster, FORMAT + 2, ["n1", "n2"])).toEqual([FORMAT, FORMAT]);
  expect(upgrade(cluster, FORMAT + 1, ["n3"])).toEqual([FORMAT + 1]);
  expect(upgrade(cluster, FORMAT + 2, ["n3"])).toEqual([FORMAT + 2]);
  for (const name of ["n1", "n2", "n3"]) cluster.expire(name);
  expect(formatOf(cluster.state)).toBe(FORMAT + 2);
});

it("a node that was lost for long does not hold up a format, and may return once it understands the present one", () => {
  const cluster = new TestCluster();
  for (const name of ["n1", "n2"]) cluster.register(name);
  cluster.expire("n2");
  expect(upgrade(cluster, FORMAT + 1, ["n1"])).toEqual([FORMAT]);
  cluster.skip(VOTER_REPLACE_AFTER_MS_DEFAULT);
  expect(upgrade(cluster, FORMAT + 1, ["n1"])).toEqual([FORMAT + 1]);

  const older = { kind: "registerNode", at: cluster.now, facts: testFacts("n2") } as const;
  expect(cluster.apply(older)).toMatchObject({
    kind: "refused",
    code: "not-permitted",
    reason: expect.stringContaining("upgrade gpumesh on this machine"),
  });
  cluster.register("n2", { format: FORMAT + 1 });
  expect(cluster.state.nodes.get(nodeId("n2"))?.state.kind).toBe("ready");
});
