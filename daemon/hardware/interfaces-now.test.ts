import { expect, it } from "vitest";
import { readPhysicalSpeed } from "./interfaces-now.ts";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";

it.each([
  ["eth0", 1_000],
  ["virtio", 0],
  ["tap0", null],
  ["bond0", 2_000],
  ["bond0.7", 2_000],
  ["br0", 1_000],
])("rates %s by the cards below it: %s", async (name, speed) => {
  const { root } = makeFileTree({
    "eth0/device": "",
    "eth0/speed": 1_000,
    "eth1/device": "",
    "eth1/speed": 1_000,
    "virtio/device": "",
    "virtio/speed": -1,
    "tap0/speed": 10_000,
    "bond0/lower_eth0": "",
    "bond0/lower_eth1": "",
    "bond0.7/lower_bond0": "",
    "br0/speed": 10_000,
    "br0/lower_eth0": "",
    "br0/lower_tap0": "",
  });
  expect(await readPhysicalSpeed(name, root)).toBe(speed);
});
