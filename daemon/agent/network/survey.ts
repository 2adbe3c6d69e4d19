import {
  chooseNetwork,
  warnOfNcclAddresses,
  type TriedNetwork,
} from "../../../scheduler/launch/choose-network.ts";
import { selectForNccl } from "../../../scheduler/launch/nccl-interface.ts";
import { networksOf, type Network, type NodeInterfaces } from "../../../scheduler/launch/networks.ts";
import { probePlan, type Pair } from "../../../scheduler/launch/probe-plan.ts";
import { chooseRdma, gidIndexForAll } from "../../../scheduler/launch/rdma.ts";
import {
  chosenNetwork,
  NAT_ADDRESSES,
  NCCL_ADDRESSES,
  type GangInterface,
  type NetworkSurvey,
} from "../../../scheduler/model/node/network-survey.ts";
import type { NodeProber, ProbeCall } from "./prober.ts";

/** A node of a gang that takes part in the search for its network. */
export interface SurveyedNode extends Pick<NodeInterfaces, "name" | "own" | "advertised"> {
  readonly prober: NodeProber;
}

export interface Surveyed {
  readonly survey: NetworkSurvey;
  /** The interface of each node on the chosen network; null if no network connects all nodes. */
  readonly interfaces: readonly GangInterface[] | null;
}

/**
 * Has the nodes call each other on the network that is probably the best. If it does not connect them, they repeat the
 * calls that failed, because a node may have been busy. At the same time they try all other networks.
 */
export async function surveyNetworks(nodes: readonly SurveyedNode[]): Promise<Surveyed> {
  const known = nodes.map(({ prober, ...node }) => ({ ...node, interfaces: prober.interfaces }));
  const networks = networksOf(known);
  const pairs = probePlan(nodes.length, Math.max(1, networks.usable.length));
  const trials = networks.usable.map((network) => ({ network, pairs }));
  const first = await tryNetworks(nodes, trials.slice(0, 1));
  const failed = failedTrials(first);
  const tried = failed.length === 0 ? first : await tryNetworks(nodes, [...failed, ...trials.slice(1)]);
  const survey = chooseNetwork(nodes, networks, tried);
  const chosen = networks.usable.find(({ name }) => name === chosenNetwork(survey)?.name);
  if (chosen === undefined) return { survey, interfaces: null };
  const warnings = await surveyNcclAddresses(nodes, { network: chosen, pairs });
  return withRdma(nodes, [...survey, ...warnings], chosen.interfaces);
}

/** Tests the addresses that NCCL takes instead of the network's. A failure only warns, because Open MPI still connects. */
async function surveyNcclAddresses(
  nodes: readonly SurveyedNode[],
  { network, pairs }: Trial,
): Promise<NetworkSurvey> {
  const interfaces = network.interfaces.map(
    (one, index) => selectForNccl(one, nodes[index]?.prober.interfaces ?? []).taken,
  );
  const areTested = interfaces.every(({ address }, index) => address === network.interfaces[index]?.address);
  if (areTested || network.name === NAT_ADDRESSES) return [];
  const first = await tryNetworks(nodes, [
    { network: { ...network, name: NCCL_ADDRESSES, interfaces }, pairs },
  ]);
  const again = await tryNetworks(nodes, failedTrials(first));
  return again.filter(({ cut }) => cut.length > 0).map((tried) => warnOfNcclAddresses(nodes, tried));
}

/** For a job that names its network: makes no calls, and adds the RDMA ports to the interfaces of the mesh. */
export function surveyRdma(nodes: readonly SurveyedNode[]): Surveyed {
  const own = nodes.flatMap((node) => node.own ?? []);
  return own.length < nodes.length ? { survey: [], interfaces: null } : withRdma(nodes, [], own);
}

function withRdma(
  nodes: readonly SurveyedNode[],
  survey: NetworkSurvey,
  chosen: Network["interfaces"],
): Surveyed {
  const rdma = chooseRdma(nodes.map(({ name, prober }) => ({ name, links: prober.rdma })));
  const interfaces = chosen.map((probed, index) => {
    const { virtual: _, ...one } = probed;
    const ports = rdma.ports?.[index];
    const gidIndex = gidIndexForAll(nodes[index]?.prober.rdma ?? [], ports);
    return {
      ...one,
      ...(ports === undefined ? {} : { rdma: ports }),
      ...(gidIndex === undefined ? {} : { gidIndex }),
    };
  });
  return { survey: [...survey, ...rdma.rejected], interfaces };
}

interface Trial {
  readonly network: Network;
  readonly pairs: readonly Pair[];
}

function failedTrials(tried: readonly TriedNetwork[]): readonly Trial[] {
  return tried.flatMap(({ network, cut }) => (cut.length === 0 ? [] : { network, pairs: cut }));
}

/** Every node makes all of its calls at the same time. */
async function tryNetworks(
  nodes: readonly SurveyedNode[],
  trials: readonly Trial[],
): Promise<readonly TriedNetwork[]> {
  const calls = trials.flatMap(({ network, pairs }) => pairs.map(({ from, to }) => ({ from, to, network })));
  const callsOf = Map.groupBy(calls, ({ from }) => from);
  const answers = await Promise.all(
    nodes.map(async ({ prober }, index) => {
      const own = callsOf.get(index) ?? [];
      const faults = own.length === 0 ? [] : await prober.call(own.map((call) => callOf(nodes, call)));
      return own.flatMap((call, nth) => {
        const why = faults[nth] ?? null;
        return why === null ? [] : [{ ...call, why }];
      });
    }),
  );
  const cut = Map.groupBy(answers.flat(), ({ network }) => network);
  return trials.map(({ network }) => ({ network, cut: cut.get(network) ?? [] }));
}

function callOf(
  nodes: readonly SurveyedNode[],
  { network, from, to }: Pair & { readonly network: Network },
): ProbeCall {
  const address = (index: number): string => network.interfaces[index]?.address ?? "";
  const { port = 0, identity = "" } = nodes[to]?.prober.listener ?? {};
  const behindNat = network.name === NAT_ADDRESSES ? nodes[from]?.own?.address : undefined;
  return { from: behindNat ?? address(from), to: address(to), port, identity };
}
