import type { Attempt, Job } from "../../client/client.ts";
import { table } from "../../output/table.ts";
import { visible } from "../../output/visible.ts";
import { NCCL_ADDRESSES } from "../../../model/node/network-survey.ts";
import { RDMA_KINDS } from "../../../model/node/rdma.ts";

/**
 * Describes the network of the newest attempt, why it does not use the others, and which nodes do not reach each other.
 */
export function describeNetwork(job: Job, width = Infinity): string {
  const attempt = job.attempts.at(-1);
  if (attempt === undefined) return "The job has no nodes yet.\n";
  const parts: string[] = [];
  const networks = attempt.networks.map(({ name, speedMbps, reason }) => [
    name,
    speedMbps === 0 ? "" : `${speedMbps / 1_000} Gbit/s`,
    reason === "" ? "yes" : "no",
    reason === "" ? "the fastest that connects all nodes" : reason,
  ]);
  if (networks.length === 0)
    parts.push(attempt.parts.length === 1 ? "The job has one node, and needs no network.\n" : NONE_TRIED);
  else parts.push(table(["NETWORK", "SPEED", "USED", "WHY"], networks, width));
  const interfaces = attempt.parts.filter((part) => part.address !== "");
  const hasTopology = interfaces.some(({ topologyFile }) => topologyFile !== "");
  const titles = ["NODE", "INTERFACE", "ADDRESS", "RDMA", ...(hasTopology ? ["TOPOLOGY FILE"] : [])];
  const rows = interfaces.map((part) =>
    [part.node, part.interface, part.address, part.rdma, part.topologyFile].slice(0, titles.length),
  );
  if (rows.length > 0) parts.push(table(titles, rows));
  return [...parts, ...matrices(attempt)].join("\n");
}

const NONE_TRIED =
  "No network was tried: the job specifies its own network, its nodes are all on one machine, or a node did not answer in time.\n" +
  "The ranks connect through the nodes' mesh addresses.\n";

/**
 * The connections that the last attempt lacks: the RDMA or NCCL addresses that it cannot use, and, if no network
 * connects all nodes, which nodes do not reach each other.
 */
export function describeCuts({ attempts }: Job): readonly string[] {
  const last = attempts.at(-1);
  if (last === undefined) return [];
  const warnings = last.networks
    .filter(({ name }) => [...RDMA_KINDS, NCCL_ADDRESSES].some((subject) => name.includes(subject)))
    .map(({ name, reason }) => `Warning: it cannot use ${name}: ${visible(reason)}\n`);
  return [...warnings, ...(last.networks.some(({ reason }) => reason === "") ? [] : matrices(last))];
}

/** With more nodes, the lines would not fit on most terminals. */
const NODES_MAX = 12;

/** One matrix for each network that was tried. In a large gang, not every node calls every other one. */
function matrices({ networks, parts }: Attempt): readonly string[] {
  const nodes = parts.map(({ node }) => node);
  return networks.flatMap(({ name, cuts }) => {
    if (cuts.length === 0) return [];
    const ends = new Set(cuts.flatMap(({ from, to }) => [from, to]));
    const concerned = nodes.filter((node) => ends.has(node));
    const shown = nodes.length <= NODES_MAX ? nodes : concerned.slice(0, NODES_MAX);
    const isCut = (from: string, to: string): boolean =>
      cuts.some((cut) => cut.from === from && cut.to === to);
    const rows = shown.map((from) => [from, ...shown.map((to) => (isCut(from, to) ? "no" : ""))]);
    return [
      `Some nodes cannot reach each other over ${name}:\n${table(["FROM", ...shown.map((node) => `TO ${node}`)], rows)}`,
    ];
  });
}
