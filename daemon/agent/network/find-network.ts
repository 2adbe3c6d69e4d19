import type { Logger } from "../../../runtime/logger.ts";
import { surveyWithoutAnswer, whyNoNetwork } from "../../../launch/choose-network.ts";
import { hostOf } from "../../../launch/gang.ts";
import { mustTalk, networkNeed } from "../../../launch/needs-network.ts";
import type { Attempt } from "../../../model/job/job.ts";
import { isUnderMpirun } from "../../../model/job/ranks.ts";
import {
  chosenNetwork,
  NAT_ADDRESSES,
  NAT_WARNING,
  type GangInterface,
} from "../../../model/node/network-survey.ts";
import { parseAddress } from "../../../model/text/address.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { AssignedEntry } from "../ledger.ts";
import { READY, type Readiness } from "../part/hooks/hook.ts";
import { Prober } from "./prober.ts";
import { reachNodes } from "./reach-nodes.ts";
import { surveyNetworks, surveyRdma, type Surveyed, type SurveyedNode } from "./survey.ts";

/**
 * Rounds of asking the other daemons; they take 12 s. By then the mesh has noticed if a node is dead, and places no
 * next attempt there. So a node that does not answer counts as no failure of the job.
 */
export const ROUNDS_MAX = 5;
/** After this time the gang starts without a result: its ranks use the addresses of the mesh. */
export const SEARCH_MS_MAX = 15_000;

export interface FindNetworkOptions {
  readonly peers: Peers;
  readonly log: Logger;
}

/**
 * Finds the network over which the ranks of a gang talk. The daemon of the gang's first node asks those of the others
 * to call each other; they need not have heard of the gang. The search does not delay the start, because the nodes
 * prepare their parts meanwhile.
 */
export async function findNetwork(
  { peers, log }: FindNetworkOptions,
  { job, spec, attempt, partIndex }: AssignedEntry,
  stopped: AbortSignal,
): Promise<Readiness> {
  const need = networkNeed(spec, attempt);
  if (partIndex !== 0 || need === "none") return READY;
  const over = new AbortController();
  const signal = AbortSignal.any([stopped, over.signal, AbortSignal.timeout(SEARCH_MS_MAX)]);
  try {
    const isRequired = need === "all" && mustTalk(spec);
    const { survey, interfaces } = await surveyGang(peers, attempt, need, signal);
    if (need === "rdma" && interfaces === null) return READY;
    const crossesNat = chosenNetwork(survey)?.name === NAT_ADDRESSES;
    const reason = crossesNat && isUnderMpirun(spec) ? NAT_WARNING : whyNoNetwork(survey);
    if (reason !== null && isRequired) return { kind: "refused", reason, survey };
    return {
      kind: "prepared",
      survey,
      ...(interfaces === null || areOwn(attempt, interfaces) ? {} : { interfaces }),
    };
  } catch (error) {
    log(`cannot find a network for attempt ${job}.${attempt.number}: ${String(error)}`, "warn");
    return READY;
  } finally {
    over.abort();
  }
}

async function surveyGang(
  peers: Peers,
  attempt: Attempt,
  need: "all" | "rdma",
  signal: AbortSignal,
): Promise<Surveyed> {
  const { parts } = attempt;
  const gang: readonly string[] = parts.map(({ node }) => node);
  const helpers = peers.relays().filter((name) => !gang.includes(name));
  const own = await Prober.open();
  try {
    const reached = await reachNodes({ peers, helpers, rounds: ROUNDS_MAX }, gang, signal);
    const nodes = parts.map(({ node, network, address }) => {
      const host = parseAddress(address)?.host;
      return { name: node, own: network, advertised: host === network?.address ? undefined : host };
    });
    if (reached.kind === "some") return { survey: surveyWithoutAnswer(nodes, reached.cut), interfaces: null };
    const probers = [own, ...reached.probers];
    const surveyed = nodes.flatMap((node, index): SurveyedNode | [] => {
      const prober = probers[index];
      return prober === undefined ? [] : { ...node, prober };
    });
    if (need === "rdma") return await surveyRdma(surveyed);
    return await surveyNetworks(surveyed);
  } finally {
    own.close();
  }
}

/** Whether these are the interfaces that the attempt names already. */
function areOwn({ parts }: Attempt, interfaces: readonly GangInterface[]): boolean {
  return interfaces.every((one, index) => {
    const isPlain = one.rdma === undefined && one.gidIndex === undefined && !one.ncclLinkLocal;
    const part = parts[index];
    return one.address === part?.network?.address && one.address === hostOf(part) && isPlain;
  });
}
