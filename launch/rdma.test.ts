import { expect, it } from "vitest";
import { chooseRdma, gidIndexForAll, type RdmaLink } from "./rdma.ts";

const infiniBand = (name: string, ...partitionKeys: number[]): RdmaLink => ({
  name,
  kind: "InfiniBand",
  rateGbps: 100,
  partitionKeys,
  gidIndex: 0,
});
const ethernet = (name: string, gidIndex = 3): RdmaLink => ({ ...infiniBand(name), kind: "RoCE", gidIndex });
const accelerated: RdmaLink = { ...ethernet("mlx5_an0:1"), kind: null };
const efa: RdmaLink = { ...ethernet("rdmap16s27:1"), kind: "EFA", rateGbps: 400 };
const twice = <T>(one: T): T[] => [one, one];
const choose = (nodes: readonly (readonly RdmaLink[])[]) =>
  chooseRdma(nodes.map((links, index) => ({ name: `n${index + 1}`, links })));

it.each<[string, readonly (readonly RdmaLink[])[], readonly (readonly string[])[] | null]>([
  ["all of one kind", [[infiniBand("a:1"), infiniBand("b:1")], [infiniBand("a:1")]], null],
  ["none anywhere", [[], []], null],
  [
    "InfiniBand if a node also has Ethernet",
    [[infiniBand("a:1"), ethernet("an:1")], [infiniBand("b:1")]],
    [["a:1"], ["b:1"]],
  ],
  [
    "Ethernet if that is the kind that all nodes have",
    [[infiniBand("a:1"), ethernet("b:1")], [ethernet("c:1")]],
    [["b:1"], ["c:1"]],
  ],
  [
    "the kind with the highest total rate",
    twice([infiniBand("a:1"), ethernet("b:1"), ethernet("c:1")]),
    twice(["b:1", "c:1"]),
  ],
  ["never Azure's accelerated card", [[infiniBand("a:1"), accelerated], [accelerated]], [[], []]],
  [
    "no Ethernet port without an address, or much slower than the others",
    twice([ethernet("a:1"), ethernet("b:1", 0), { ...ethernet("c:1"), rateGbps: 10 }]),
    twice(["a:1"]),
  ],
  ["EFA is left to its plugin", twice([efa, infiniBand("a:1")]), null],
  ["all in one partition", twice([infiniBand("a:1", 0x800b, 0x7fff)]), null],
  ["all for a full and a limited member", [[infiniBand("a:1", 0x7fff)], [infiniBand("a:1", 0xffff)]], null],
  ["none for two limited members", twice([infiniBand("a:1", 0x7fff)]), [[], []]],
  ["all if a node names no keys", [[infiniBand("a:1", 0x800b)], [infiniBand("a:1")]], null],
  ["none if a node has lost its link", [[infiniBand("a:1")], []], [[], []]],
])("chooses the RDMA adapters for NCCL: %s", (_, nodes, used) => {
  expect(choose(nodes).ports).toEqual(used);
});

it.each<[string, readonly RdmaLink[], readonly string[] | undefined, number | undefined]>([
  ["the index that all ports share", [ethernet("a:1"), ethernet("b:1")], undefined, 3],
  ["none if the ports differ", [ethernet("a:1"), ethernet("b:1", 5)], undefined, undefined],
  ["the index of the ports in use", [ethernet("a:1"), ethernet("b:1", 5), infiniBand("c:1")], ["b:1"], 5],
  ["none if a port has no address", [ethernet("a:1"), ethernet("b:1", 0)], undefined, undefined],
  ["none for InfiniBand", [infiniBand("a:1")], undefined, undefined],
  ["none without a port", [], undefined, undefined],
])("tells NCCL the index of the RoCE addresses: %s", (_, links, used, index) => {
  expect(gidIndexForAll(links, used)).toBe(index);
});

it("says why a faster kind is not used, and nothing about slower ones", () => {
  const both = [infiniBand("a:1"), ethernet("b:1")];
  expect(choose([both, [ethernet("b:1")]]).rejected).toEqual([
    { name: "InfiniBand", speedMbps: 100_000, reason: "n2 has no active port" },
  ]);
  expect(choose([both, [infiniBand("a:1")]]).rejected).toEqual([]);
});

it("uses no InfiniBand between scale sets, and names a node of each", () => {
  const { ports, rejected } = choose([0x800b, 0x800b, 0x8011].map((key) => [infiniBand("a:1", key, 0x7fff)]));
  expect(ports).toEqual([[], [], []]);
  expect(rejected[0]?.reason).toContain("share no partition (n1 has key 0x800b, n3 has key 0x8011)");
});
