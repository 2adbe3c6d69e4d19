import { chooseNetwork, warnOfNcclAddresses, type TriedNetwork } from "../../../launch/choose-network.ts";
import { divertedByNccl, linkLocalForNccl } from "../../../launch/nccl-interface.ts";
import { networksOf, type Network, type Networks, type NodeInterfaces } from "../../../launch/networks.ts";
import { probePlan, type Pair } from "../../../launch/probe-plan.ts";
import { chooseTestedRdma, findRails } from "../../../launch/rails.ts";
import { gidIndexForAll } from "../../../launch/rdma.ts";
import { NAT_ADDRESSES, type GangInterface, type NetworkSurvey } from "../../../model/node/network-survey.ts";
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
  return withRdma(nodes, await chooseForNccl(nodes, networks, tried));
}

/**
 * Chooses the best network that connects, unless NCCL takes other addresses there that do not. Then it is the next one
 * whose addresses NCCL takes. Without one the best stays, because Open MPI still connects, and NCCL may by link-local
 * addresses.
 */
async function chooseForNccl(
  nodes: readonly SurveyedNode[],
  networks: Networks,
  tried: readonly TriedNetwork[],
): Promise<Surveyed> {
  const survey = chooseNetwork(nodes, networks, tried);
  const best = tried.find(connects)?.network;
  if (best === undefined) return { survey, interfaces: null };
  const cut = await tryNcclAddresses(nodes, best);
  if (cut.length === 0) return { survey, interfaces: best.interfaces };

  const probers = nodes.map(({ prober }) => prober);
  const worse = networks.usable.slice(networks.usable.indexOf(best) + 1);
  const suitable = worse.filter((one) => one.name !== NAT_ADDRESSES && divertedByNccl(one, probers) === null);
  const others = await tryTwice(nodes, suitable);
  const next = others.find(connects)?.network;
  const unsuitable = { network: best, cut };
  if (next !== undefined) {
    const newestFirst = [unsuitable, ...others, ...tried];
    return { survey: chooseNetwork(nodes, networks, newestFirst), interfaces: next.interfaces };
  }

  const linkLocal = linkLocalForNccl(best);
  const hasLinkLocal = linkLocal !== null && (await tryTwice(nodes, [linkLocal])).every(connects);
  return {
    survey: [...survey, warnOfNcclAddresses(nodes, unsuitable, hasLinkLocal)],
    interfaces: best.interfaces.map((one) => (hasLinkLocal ? { ...one, ncclLinkLocal: true } : one)),
  };
}

/** The pairs that NCCL would not connect, on a network whose own addresses connect all. */
async function tryNcclAddresses(
  nodes: readonly SurveyedNode[],
  network: Network,
): Promise<TriedNetwork["cut"]> {
  const probers = nodes.map(({ prober }) => prober);
  const taken = divertedByNccl(network, probers);
  if (taken === null || network.name === NAT_ADDRESSES) return [];
  const [tried] = await tryTwice(nodes, [taken]);
  return (tried?.cut ?? []).map(({ from, to, why }) => {
    const addresses = [from, to].map((index) => taken.interfaces[index]?.address).join(" and ");
    return { from, to, why: `NCCL takes the first addresses, ${addresses}: ${why}` };
  });
}

/** For a job that names its network: adds the RDMA ports to the interfaces of the mesh. */
export function surveyRdma(nodes: readonly SurveyedNode[]): Promise<Surveyed> {
  const own = nodes.flatMap((node) => node.own ?? []);
  return withRdma(nodes, { survey: [], interfaces: own.length < nodes.length ? null : own });
}

async function withRdma(
  nodes: readonly SurveyedNode[],
  { survey, interfaces: chosen }: Surveyed,
): Promise<Surveyed> {
  if (chosen === null) return { survey, interfaces: null };
  const known = nodes.map(({ name, prober }) => ({
    name,
    links: prober.rdma,
    interfaces: prober.interfaces,
  }));
  const rdma = chooseTestedRdma(known, await tryTwice(nodes, findRails(known)));
  const interfaces = chosen.map((probed, index) => {
    const { virtual: _, linkLocal: __, ...one } = probed;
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

function connects({ cut }: TriedNetwork): boolean {
  return cut.length === 0;
}

/** Repeats the calls that fail, because a node may have been busy. */
async function tryTwice(
  nodes: readonly SurveyedNode[],
  networks: readonly Network[],
): Promise<readonly TriedNetwork[]> {
  if (networks.length === 0) return [];
  const pairs = probePlan(nodes.length, networks.length);
  const trials = networks.map((network) => ({ network, pairs }));
  const first = await tryNetworks(nodes, trials);
  const repeats = first.map(({ network, cut }) => ({ network, pairs: cut }));
  return tryNetworks(nodes, repeats);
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
  // The zone of a link-local address, `%eth0`, has a meaning only on its own node.
  const target = address(to).replace(/%.*/, "");
  return { from: behindNat ?? address(from), to: target, port, identity };
}
