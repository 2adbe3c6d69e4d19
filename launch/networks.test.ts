import { describe, expect, it } from "vitest";
import type { NetworkInterface } from "../model/node/inventory.ts";
import { chosenNetwork, cutOffPart } from "../model/node/network-survey.ts";
import { chooseNetwork, surveyWithoutAnswer, whyNoNetwork } from "./choose-network.ts";
import { networksOf, type NodeInterfaces } from "./networks.ts";
import { askingPlan, detours, OTHERS_MAX, probePlan } from "./probe-plan.ts";

/** `eth0 10.0.0.1/24 10000`: name, address with the length of its prefix (24 or 64), and speed if that is known. */
function nodes(...machines: readonly (readonly string[])[]): readonly NodeInterfaces[] {
  return machines.map((lines, index) => {
    const interfaces = lines.map((line): NetworkInterface => {
      const [name = "", place = "", speed] = line.split(" ");
      const [address = ""] = place.split("/");
      const cidr = address.includes(":")
        ? `${address.split("::")[0]}::/64`
        : `${address.split(".").slice(0, 3).join(".")}.0/24`;
      return { name, address, cidr, speedMbps: speed === undefined ? null : Number(speed), up: true };
    });
    return { name: `n${index + 1}`, own: interfaces[0] ?? null, interfaces };
  });
}

describe("the networks of a gang", () => {
  it.each([
    [
      "the fastest comes first, ranked by its slowest interface",
      nodes(["a 10.0.0.1 10000", "b 10.1.0.1 100000"], ["a 10.0.0.2 10000", "x 10.1.0.2 25000"]),
      ["10.1.0.0/24", "10.0.0.0/24"],
    ],
    [
      "among equals, the one that the mesh uses comes first, then IPv4",
      nodes(["a 10.9.0.1", "b fd00::1", "c 10.1.0.1"], ["a 10.9.0.2", "b fd00::2", "c 10.1.0.2"]),
      ["10.9.0.0/24", "10.1.0.0/24", "fd00::/64"],
    ],
    [
      "nodes in several subnets may reach each other by the mesh's addresses",
      nodes(["a 10.0.1.1"], ["a 10.0.2.1"]),
      ["the addresses of the mesh"],
    ],
  ])("%s", (_, machines, names) => {
    expect(networksOf(machines).usable.map(({ name }) => name)).toEqual(names);
  });

  it("exclude subnets where a node has no address, and bridges that are the same on every machine", () => {
    const machines = nodes(
      ["eth0 10.0.0.1", "ib0 10.1.0.1 200000", "docker0 172.17.0.1 10000"],
      ["eth0 10.0.0.2", "ib0 10.1.0.2 200000", "docker0 172.17.0.1 10000"],
      ["eth0 10.0.0.3", "docker0 172.17.0.1 10000"],
    );
    const networks = networksOf(machines);
    expect(networks.usable.map(({ name }) => name)).toEqual(["10.0.0.0/24"]);
    expect(networks.others.map(({ name, reason }) => [name, reason])).toEqual([
      ["10.1.0.0/24", "n3 has no address on this network"],
      ["172.17.0.0/24", "n1 and n2 have the same address on this network: 172.17.0.1"],
    ]);
  });

  it("are those of the mesh for nodes on one machine, although all have the same address on this network", () => {
    const machines = nodes(["eth0 10.0.0.1", "b 10.2.0.1"], ["eth0 10.0.0.1", "b 10.2.0.1"]);
    expect(networksOf(machines).usable.map(({ name }) => name)).toEqual(["10.0.0.0/24"]);
  });
});

describe("the choice among them", () => {
  const machines = nodes(["a 10.0.0.1", "b 10.1.0.1 100000"], ["a 10.0.0.2", "b 10.1.0.2 100000"]);
  const networks = networksOf(machines);
  const [fast, slow] = networks.usable;
  const cut = [{ from: 1, to: 0, why: "no answer" }];

  it("is the best network that connects all nodes", () => {
    const survey = chooseNetwork(machines, networks, [
      { network: fast!, cut },
      { network: slow!, cut: [] },
    ]);
    expect(chosenNetwork(survey)?.name).toBe("10.0.0.0/24");
    expect(survey[0]).toMatchObject({ reason: "n2 does not reach n1 (no answer)", cut: [[1, 0]] });
    expect(whyNoNetwork(survey)).toBeNull();
  });

  it("is empty if no network connects all nodes, with a reason for each", () => {
    const survey = chooseNetwork(
      machines,
      networks,
      networks.usable.map((network) => ({ network, cut })),
    );
    expect(whyNoNetwork(survey)).toBe(
      "no network connects all nodes of the job. 10.1.0.0/24: n2 does not reach n1 (no answer); 10.0.0.0/24: n2 does not reach n1 (no answer); a firewall must allow TCP ports 1024 to 65535 between the nodes",
    );
  });
});

it("names and blames a node that nobody can ask as the reason why there is no network", () => {
  const gang = nodes(["a 10.0.0.1"], ["a 10.0.0.2"], ["a 10.0.0.3"]);
  const survey = surveyWithoutAnswer(gang, [
    { from: 0, to: 2 },
    { from: 1, to: 2 },
  ]);
  expect(whyNoNetwork(survey)).toBe(
    "no network connects all nodes of the job. the addresses of the mesh: n1 does not reach n3 (no answer), and 1 other pair is not connected either; a firewall must allow TCP ports 1024 to 65535 between the nodes",
  );
  expect(cutOffPart(survey)).toBe(2);
  expect(cutOffPart(surveyWithoutAnswer(gang.slice(1), [{ from: 0, to: 1 }]))).toBe(1);
});

describe("the plan of the probes", () => {
  it.each([
    [2, 1],
    [8, 3],
    [33, 1],
    [34, 1],
    [1_000, 8],
  ])(
    "connects %i nodes on %i networks in both directions, with few calls from each node",
    (count, networks) => {
      const pairs = probePlan(count, networks);
      const has = new Set(pairs.map(({ from, to }) => `${from} ${to}`));
      for (const { from, to } of pairs) expect(has).toContain(`${to} ${from}`);
      for (let node = 0; node < count; node++) {
        expect(has).toContain(`${node} ${(node + 1) % count}`);
        expect(pairs.filter(({ from }) => from === node).length * networks).toBeLessThanOrEqual(32);
      }
    },
  );

  it("contains every pair if the number of calls suffices", () => {
    expect(probePlan(5, 4)).toHaveLength(20);
  });

  it.each([
    [1, 1],
    [32, 32],
    [1_000, 32],
    [9_999, 100],
  ])("asks each of %i nodes once, and the first node asks at most %i of them itself", (count, most) => {
    const nodes = Array.from({ length: count }, (_, node) => node);
    const groups = askingPlan(nodes);
    expect(groups.flat()).toEqual(nodes);
    expect(groups.length).toBeLessThanOrEqual(most);
    for (const [, ...others] of groups) expect(others.length).toBeLessThanOrEqual(OTHERS_MAX);
  });

  it("lets other and more relays ask the silent nodes in each round", () => {
    const relays = ["a", "b", "c", "d", "e"];
    const rounds = [0, 1, 2, 3, 4].map((round) => detours(["x", "y"], relays, round));
    expect(rounds.map((ways) => ways.map(([relay]) => relay).join(""))).toEqual(["", "a", "bc", "de", ""]);
    expect(rounds[1]).toEqual([["a", "x", "y"]]);
  });
});

it("ranks a VPN below a card of unknown speed, even if the mesh uses the VPN", () => {
  const gang = nodes(["tap0 10.0.0.1 10000", "eth0 10.1.0.1"], ["tap0 10.0.9.2 10000", "eth0 10.1.0.2"]).map(
    (node) => ({
      ...node,
      interfaces: node.interfaces.map((one) =>
        one.name === "tap0" ? { ...one, virtual: true as const } : one,
      ),
    }),
  );
  expect(networksOf(gang).usable.map(({ interfaces }) => interfaces[0]?.name)).toEqual(["eth0", "tap0"]);
});
