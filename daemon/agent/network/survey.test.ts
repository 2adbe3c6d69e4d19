import { describe, expect, it } from "vitest";
import { chosenNetwork, cutOffPart } from "../../../model/node/network-survey.ts";
import type { ProbeCall } from "./prober.ts";
import { surveyNetworks, surveyRdma, type SurveyedNode } from "./survey.ts";

const fast = "10.1.0.0/16";
const slow = "10.0.0.0/16";

/** A thousand nodes on two networks, and the largest number of calls that one of them made at a time. */
function gang(isReached: (call: ProbeCall, round: number) => boolean) {
  const calls = { most: 0 };
  const nodes = Array.from({ length: 1_000 }, (_, index): SurveyedNode => {
    const interfaces = [slow, fast].map((cidr, net) => {
      const address = `10.${net}.${index >> 8}.${index & 255}`;
      return { name: `eth${net}`, address, cidr, speedMbps: 10 ** (net + 3), up: true };
    });
    let round = 0;
    const prober = {
      listener: { port: 1, identity: "" },
      interfaces,
      rdma: [],
      call: async (asked: readonly ProbeCall[]) => {
        round++;
        calls.most = Math.max(calls.most, asked.length);
        return asked.map((call) => (isReached(call, round) ? null : "no answer"));
      },
      close: () => undefined,
    };
    return { name: `n${index}`, own: interfaces[0]!, prober };
  });
  return { nodes, calls };
}

const concerns = (address: string, { from, to }: ProbeCall): boolean => from === address || to === address;

describe("a gang of a thousand nodes", () => {
  it("keeps the fastest network if a node was only too busy to answer at first", async () => {
    const { nodes, calls } = gang((call, round) => round > 1 || !concerns("10.1.2.7", call));
    const { survey } = await surveyNetworks(nodes);
    expect(chosenNetwork(survey)?.name).toBe(fast);
    expect(calls.most).toBeLessThanOrEqual(32);
  });

  it("uses the other network if a node is cut off from the fastest", async () => {
    const { survey } = await surveyNetworks(gang((call) => !concerns("10.1.2.7", call)).nodes);
    expect(chosenNetwork(survey)?.name).toBe(slow);
  });

  it("reports the node that no network connects", async () => {
    const { survey, interfaces } = await surveyNetworks(
      gang((call) => !["10.0.2.7", "10.1.2.7"].some((address) => concerns(address, call))).nodes,
    );
    expect(interfaces).toBeNull();
    expect(cutOffPart(survey)).toBe(2 * 256 + 7);
  });
});

describe("a gang whose network has the second address of a card", () => {
  const first = { name: "eth1", address: "192.0.2.1", cidr: "192.0.2.0/24", speedMbps: null, up: true };
  function pair(isReached: Parameters<typeof gang>[0], scopeIds = [2, 2]) {
    const { nodes } = gang(isReached);
    return scopeIds.map((scopeId, index) => {
      const { prober, ...node } = nodes[index]!;
      const linkLocal = { address: `fe80::${index}`, scopeId };
      const own = prober.interfaces.map((one) => ({ ...one, linkLocal }));
      return { ...node, prober: { ...prober, interfaces: index === 0 ? [first, ...own] : own } };
    });
  }
  const allBut =
    (...addresses: string[]) =>
    ({ to }: ProbeCall) =>
      !addresses.includes(to);
  const noOtherSubnet = allBut(first.address, "10.0.0.0");

  it("keeps it if the first address, which NCCL takes, connects, even at the second try", async () => {
    const { survey } = await surveyNetworks(pair((_, round) => round !== 2));
    expect(survey).toMatchObject([{ name: fast, reason: null }, { name: slow }]);
  });

  it("takes the next network if the first address does not connect", async () => {
    const { survey, interfaces } = await surveyNetworks(pair(allBut(first.address)));
    expect(chosenNetwork(survey)?.name).toBe(slow);
    expect(interfaces).toMatchObject([{ cidr: slow }, { cidr: slow }]);
    expect(survey[0]?.reason).toMatch(/^n1 does not reach n0 .*NCCL.*192.0.2.1/);
  });

  it("points NCCL at link-local addresses if no other network connects", async () => {
    const { survey, interfaces } = await surveyNetworks(pair(noOtherSubnet));
    expect(interfaces).toMatchObject([{ cidr: fast, ncclLinkLocal: true }, { ncclLinkLocal: true }]);
    expect(survey.at(-1)?.reason).toContain("link-local");
  });

  it.each([
    ["those do not connect", pair(allBut(first.address, "10.0.0.0", "fe80::1"))],
    ["the interfaces have different indexes", pair(noOtherSubnet, [2, 3])],
  ])("only warns if %s", async (_, nodes) => {
    const { survey, interfaces } = await surveyNetworks(nodes);
    expect(chosenNetwork(survey)?.name).toBe(fast);
    expect(JSON.stringify(interfaces)).not.toMatch(/linkLocal/i);
    expect(survey.at(-1)?.reason).toContain("NCCL will fail");
  });
});

describe("a gang with RoCE ports", () => {
  type Wiring = (node: number, port: number) => { cidr?: string; address?: string; rateGbps?: number };
  /** Port P of node N has the address 10.2.P.N. */
  function wire(isReached: Parameters<typeof gang>[0], wiring: Wiring = () => ({}), ports = 2) {
    const { nodes, calls } = gang(isReached);
    const wired = nodes.slice(0, 40).map(({ prober, ...node }, index) => {
      const cards = Array.from({ length: ports }, (_, port) => {
        const place = { address: `10.2.${port}.${index}`, cidr: `10.2.${port}.0/24`, ...wiring(index, port) };
        return { name: `r${port}:1`, rateGbps: 100, speedMbps: null, up: true, ...place };
      });
      const rdma = cards.map((card) => ({ ...card, kind: "RoCE" as const, partitionKeys: [], gidIndex: 3 }));
      const interfaces = [...prober.interfaces, ...cards.filter(({ address }) => address !== "")];
      return { ...node, prober: { ...prober, rdma, interfaces } };
    });
    return { nodes: wired, calls };
  }
  const oneDead = (call: ProbeCall) => !concerns("10.2.1.7", call);

  it.each([surveyNetworks, surveyRdma])(
    "loses a rail on all nodes if one port is dead: $name",
    async (search) => {
      const { survey, interfaces } = await search(wire(oneDead).nodes);
      expect(new Set(interfaces?.map(({ rdma }) => rdma?.join()))).toEqual(new Set(["r0:1"]));
      expect(survey.at(-1)).toMatchObject({
        name: "RoCE on 10.2.1.0/24",
        reason: expect.stringContaining("n7"),
      });
    },
  );

  it.each([
    ["a node was only busy", wire((call, round) => round > 1 || oneDead(call)), 0],
    ["each has a subnet of its own", wire(oneDead, (node, port) => ({ cidr: `10.2.${port}.${node}/32` })), 0],
    ["all share one subnet", wire(oneDead, () => ({ cidr: "10.2.0.0/16" })), 0],
    ["a node names no addresses", wire(oneDead, (node) => (node === 3 ? { address: "" } : {})), 0],
    ["a firewall may close all rails", wire(() => false), 2],
    ["only a slower rail passes", wire(oneDead, (_, port) => ({ rateGbps: port === 0 ? 100 : 400 })), 1],
  ])("keeps all ports if %s", async (_, { nodes }, warnings) => {
    const { survey, interfaces } = await surveyRdma(nodes);
    expect(interfaces?.filter(({ rdma }) => rdma !== undefined)).toEqual([]);
    expect(survey).toHaveLength(warnings);
  });

  it("stays within a node's number of calls", async () => {
    const { nodes, calls } = wire(() => true, undefined, 20);
    await surveyRdma(nodes);
    expect(calls.most).toBe(32);
  });
});
