import {
  chosenNetwork,
  FIREWALL_CURE,
  MESH_ADDRESSES,
  NCCL_ADDRESSES,
  type NetworkSurvey,
  type SurveyedNetwork,
} from "../model/node/network-survey.ts";
import type { Network, Networks, NodeInterfaces } from "./networks.ts";
import type { Pair } from "./probe-plan.ts";

/** A pair where the first node does not reach the second. */
export interface CutPair extends Pair {
  /** E.g. `no answer`. */
  readonly why: string;
}

/** The result of the probes on one network. */
export interface TriedNetwork {
  readonly network: Network;
  readonly cut: readonly CutPair[];
}

/** Enough for all pairs of a small gang. More pairs would make the job's record too large. */
const CUT_PAIRS_MAX = 64;

/** Chooses the best network on which no probe failed, and says what speaks against each of the others. */
export function chooseNetwork(
  nodes: readonly Pick<NodeInterfaces, "name">[],
  { usable, others }: Networks,
  tried: readonly TriedNetwork[],
): NetworkSurvey {
  const best = tried.find(({ cut }) => cut.length === 0)?.network;
  const assessed = usable.map((network): SurveyedNetwork => {
    const { name, speedMbps } = network;
    const cut = tried.find((one) => one.network === network)?.cut ?? [];
    if (cut.length > 0) return { name, speedMbps, ...objection(nodes, cut) };
    return { name, speedMbps, reason: network === best ? null : `${best?.name ?? ""} is preferred` };
  });
  return [...assessed, ...others];
}

/** The survey if some nodes cannot even be asked for their networks. */
export function surveyWithoutAnswer(
  nodes: readonly Pick<NodeInterfaces, "name">[],
  pairs: readonly Pair[],
): NetworkSurvey {
  const cut = pairs.map((pair) => ({ ...pair, why: "no answer" }));
  return [{ name: MESH_ADDRESSES, speedMbps: null, ...objection(nodes, cut) }];
}

/** Says that the first addresses of the chosen interfaces do not connect, although the chosen ones do. */
export function warnOfNcclAddresses(
  nodes: readonly Pick<NodeInterfaces, "name">[],
  { network: { speedMbps }, cut }: TriedNetwork,
  hasLinkLocal: boolean,
): SurveyedNetwork {
  const outcome = hasLinkLocal ? "NCCL uses link-local IPv6 instead, but Gloo will fail" : "NCCL will fail";
  const cure = "Put the address that connects first (docs/jobs/networking.md)";
  return { name: NCCL_ADDRESSES, speedMbps, reason: `${objection(nodes, cut).reason}; ${outcome}. ${cure}` };
}

export function objection(
  nodes: readonly Pick<NodeInterfaces, "name">[],
  cut: readonly CutPair[],
): Pick<SurveyedNetwork, "reason" | "cut"> {
  const [first] = cut;
  const others = cut.length - 1;
  const more =
    others === 0
      ? ""
      : `, and ${others} other ${others === 1 ? "pair is" : "pairs are"} not connected either`;
  return {
    reason: `${nodes[first?.from ?? 0]?.name} does not reach ${nodes[first?.to ?? 0]?.name} (${first?.why})${more}`,
    cut: cut.slice(0, CUT_PAIRS_MAX).map(({ from, to }) => [from, to] as const),
  };
}

/** Why a gang cannot start, in one line; null if a network connects all of its nodes. */
export function whyNoNetwork(survey: NetworkSurvey): string | null {
  if (chosenNetwork(survey) !== undefined) return null;
  const reasons = survey.map(({ name, reason }) => `${name}: ${reason}`);
  const found = reasons.length === 0 ? "no two of them have addresses in one subnet" : reasons.join("; ");
  const cure = survey.some(({ cut }) => cut !== undefined) ? `; ${FIREWALL_CURE}` : "";
  return `no network connects all nodes of the job. ${found}${cure}`;
}
