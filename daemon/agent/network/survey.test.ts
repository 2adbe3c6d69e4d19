import { describe, expect, it } from "vitest";
import { chosenNetwork, cutOffPart } from "../../../scheduler/model/node/network-survey.ts";
import type { ProbeCall } from "./prober.ts";
import { surveyNetworks, type SurveyedNode } from "./survey.ts";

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
  async function surveyWith(isReached: Parameters<typeof gang>[0]) {
    const [one, other] = gang(isReached).nodes;
    const prober = { ...one!.prober, interfaces: [first, ...one!.prober.interfaces] };
    return (await surveyNetworks([{ ...one!, prober }, other!])).survey;
  }

  it("keeps the network, and is warned if the first address, which NCCL takes, does not connect", async () => {
    const survey = await surveyWith(({ to }) => to !== first.address);
    expect(chosenNetwork(survey)?.name).toBe(fast);
    expect(survey.at(-1)?.reason).toMatch(/^n1 at 10.1.0.1 does not reach n0 at 192.0.2.1 .*NCCL/);
  });

  it("is not warned if that connects, even at the second try", async () => {
    const survey = await surveyWith((_, round) => round !== 2);
    expect(survey.map(({ name }) => name)).toEqual([fast, slow]);
  });
});
