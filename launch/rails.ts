import { FIREWALL_CURE, type NetworkSurvey } from "../model/node/network-survey.ts";
import { objection, type TriedNetwork } from "./choose-network.ts";
import type { Network, NodeInterfaces } from "./networks.ts";
import { PROBES_MAX } from "./probe-plan.ts";
import { chooseRdma, type RdmaChoice, type RdmaNode } from "./rdma.ts";

type RailNode = RdmaNode & Pick<NodeInterfaces, "interfaces">;

/** A node calls at least two others on each. */
export const RAILS_MAX = PROBES_MAX / 2;

/**
 * The rails of a gang: the subnets in which each node has exactly one of its chosen RoCE ports. A call over TCP says
 * nothing about other ports, because the kernel may route it through another card.
 */
export function findRails(nodes: readonly RailNode[]): readonly Network[] {
  const { ports } = chooseRdma(nodes);
  const subnets = nodes.map(({ links, interfaces }, index) => {
    const chosen = links.filter(
      ({ name, kind }) => kind === "RoCE" && (ports?.[index]?.includes(name) ?? true),
    );
    const cards = chosen.flatMap(({ address, rateGbps }) => {
      const card = interfaces.find((one) => one.address === address);
      return card === undefined ? [] : { ...card, speedMbps: rateGbps * 1_000 };
    });
    return Map.groupBy(cards, ({ cidr }) => cidr);
  });
  const names = [...(subnets[0]?.keys() ?? [])];
  const shared = names.filter((name) => subnets.every((own) => own.get(name)?.length === 1));
  return shared.slice(0, RAILS_MAX).map((name) => {
    const interfaces = subnets.flatMap((own) => own.get(name) ?? []);
    return { name, interfaces, speedMbps: Math.min(...interfaces.map(({ speedMbps }) => speedMbps)) || null };
  });
}

/**
 * Chooses the ports without those of dead rails. RoCE passes a host's firewall and the test does not, so a rail that
 * has failed counts as dead only if half of the rails have passed, and one of them is at least as fast.
 */
export function chooseTestedRdma(nodes: readonly RdmaNode[], rails: readonly TriedNetwork[]): RdmaChoice {
  const { passed = [], failed = [] } = Object.groupBy(rails, ({ cut }) =>
    cut.length === 0 ? "passed" : "failed",
  );
  const speed = ({ network }: TriedNetwork): number => network.speedMbps ?? 0;
  const isTestable = passed.length >= failed.length;
  const dead = failed.filter((rail) => isTestable && passed.some((other) => speed(other) >= speed(rail)));
  const tested = nodes.map(({ name, links }, index) => {
    const addresses = new Set(dead.map(({ network }) => network.interfaces[index]?.address));
    return {
      name,
      links: links.map((link) => (addresses.has(link.address) ? { ...link, kind: null } : link)),
    };
  });
  const warnings: NetworkSurvey = failed.map((rail) => {
    const { name: subnet, speedMbps } = rail.network;
    const [name, outcome] = dead.includes(rail)
      ? [`RoCE on ${subnet}`, "the job gets the other ports"]
      : [`TCP to test RoCE on ${subnet}`, "the job keeps these ports"];
    const { reason } = objection(nodes, rail.cut);
    return { name, speedMbps, reason: `${reason}; ${outcome}. Check the cables; ${FIREWALL_CURE}` };
  });
  const { ports, rejected } = chooseRdma(tested);
  return { ports, rejected: [...rejected, ...warnings] };
}
