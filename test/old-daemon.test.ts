import { expect, it } from "vitest";
import { Boots } from "../daemon/leader/boots.ts";
import { NOW, storeOfMesh } from "../daemon/leader/leader.fixture.ts";
import { Registrations } from "../daemon/leader/registrations.ts";
import { WHY_OUTDATED } from "../model/format.ts";
import { nodeId } from "../model/ids.ts";
import { testFacts } from "../state/testing/cluster.fixture.ts";

const node = nodeId("n1");

/** Only the fields that every release has sent. */
const FIRST_FACTS = {
  id: node,
  address: "n1:7480",
  network: null,
  pool: "default",
  spot: false,
  failureDomain: null,
  bootId: "another boot",
  inventory: { hostname: "n1", cpus: 4, memoryMiB: 1024, slots: 4, gpus: [], interfaces: [], driver: null },
};

it.each([
  ["0.1.0", 1],
  ["0.7.0", 8],
])("a daemon of %s that registers is told to upgrade, and changes nothing", async (version, format) => {
  const store = await storeOfMesh(node);
  const boots = new Boots({ heardAtMs: () => -Infinity, silentMs: () => Infinity }, () => false);
  const registrations = new Registrations(store, () => NOW, boots);
  await registrations.open(node, JSON.stringify(testFacts(node)));
  const before = store.view().nodes.get(node);

  const old = JSON.stringify({ ...FIRST_FACTS, version, format });
  await expect(registrations.open(node, old)).rejects.toThrow(WHY_OUTDATED);
  expect(store.view().nodes.get(node)).toEqual(before);
});
