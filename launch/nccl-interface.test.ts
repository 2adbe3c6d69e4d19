import { expect, it } from "vitest";
import { selectForNccl } from "./nccl-interface.ts";
import { network } from "./testing/launch-scenario.ts";

const bridges = Array.from({ length: 16 }, (_, nth) => `br${nth} 172.18.${nth}.1`);

it.each([
  ["the only address", [], "eth1 10.0.0.1", "=eth1", "10.0.0.1"],
  ["a second address", [], "eth0 10.0.0.1", "=eth0", "192.0.2.1"],
  ["the first IPv6 address", [], "eth0 fd00::1", "=eth0", "fd00::1"],
  ["a label", ["wg0 fd00::1"], "eth0:1 10.0.0.1", "^=lo,eth0", "10.0.0.1"],
  ["one of two labels", ["eth0:0 10.9.0.1"], "eth0:1 10.0.0.1", "=eth0:1", "192.0.2.1"],
  ["a label beside too many names", bridges, "eth0:1 10.0.0.1", "=eth0:1", "192.0.2.1"],
])("knows which address NCCL takes for %s", (_, others, wanted, pattern, address) => {
  const all = ["lo 127.0.0.1", "eth0 192.0.2.1", ...others, wanted].map((line) =>
    network(...(line.split(" ") as [string, string])),
  );
  expect(selectForNccl(all.at(-1)!, all)).toMatchObject({ pattern, taken: { address } });
});
