import { formatBytes } from "../../../runtime/byte-size.ts";
import { jobId, type NodeId } from "../../../model/ids.ts";
import { isTerminal } from "../../../model/job/job.ts";
import { holdersOf, type Artifact } from "../../../state/artifacts/catalogue.ts";
import type { StateView } from "../../../state/state-view.ts";
import { findDiskCause, type DiskCause } from "../../../model/node/disk-fault.ts";
import type { Finding } from "../../../model/node/finding.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { durationText } from "../penalty.ts";
import type { Examined } from "./outcomes.ts";

const DAY_MS = 86_400_000;
const OWNERS_NAMED_MAX = 5;
const TOKEN_WARNING_MS = 14 * DAY_MS;

/** The nodes whose disks are full, or have refused a copy that is still due. */
export function findFullNodes(view: StateView, artifacts: Iterable<Artifact>): readonly NodeId[] {
  const full = view.nodes.values().filter(({ id }) => lacks(view, id, "space") || lacks(view, id, "inodes"));
  const refusing = [...artifacts].flatMap(({ encoding }) =>
    encoding.kind === "folders" ? (encoding.part.noSpaceOn ?? []) : [],
  );
  return [...new Set([...refusing, ...full.map(({ id }) => id)])].filter(
    (id) => view.nodes.get(id)?.state.kind === "ready",
  );
}

function lacks({ nodes }: StateView, node: NodeId, cause: DiskCause): boolean {
  return nodes.get(node)?.facts?.faults?.some((fault) => findDiskCause(fault) === cause) === true;
}

/** As the node has measured it. */
export interface DiskReport {
  readonly folder?: string;
  readonly freeBytes?: unknown;
  readonly largest?: Readonly<Record<string, unknown>>;
}

export function fullDiskFinding(
  view: StateView,
  artifacts: Iterable<Artifact>,
  node: NodeId,
  { folder, freeBytes, largest = {} }: DiskReport,
): Finding {
  // The largest owners need not have the most files.
  if (lacks(view, node, "inodes"))
    return {
      grade: "error",
      what: `node ${node} has too few free inodes`,
      why: "nothing can create files there, however much space is free",
      cure: `delete or pack folders with many small files; to find them: gpumesh node exec ${node} -- du --inodes -xd 3 ${folder || "/"}`,
    };
  const owners = new Map<number | string, number>(
    Object.entries(largest).map(([job, bytes]) => [Number(job), Number(bytes)]),
  );
  for (const artifact of artifacts) {
    const { job, title, bytes, encoding } = artifact;
    const isMeasured = encoding.kind === "folders" && encoding.part.node === node;
    if (bytes > 0 && !isMeasured && holdersOf(view, artifact).includes(node))
      owners.set(job ?? title, (owners.get(job ?? title) ?? 0) + bytes);
  }
  const most = [...owners]
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, OWNERS_NAMED_MAX)
    .map(([owner, bytes]) => ({
      owner,
      bytes,
      job: typeof owner === "number" ? view.jobs.get(jobId(owner)) : undefined,
    }));
  const named = most.map(
    ({ owner, bytes, job }) =>
      `${typeof owner === "number" ? `job ${owner}` : owner}${job ? ` of ${job.submittedBy}` : ""} (${formatBytes(bytes)})`,
  );
  const ended = most.flatMap(({ job }) => (job && isTerminal(job.state) ? job.id : []));
  const disk = folder ? ` (${formatBytes(Number(freeBytes))} in ${folder})` : "";
  return {
    grade: "error",
    what: `node ${node} has too little free disk space${disk}${named.length === 0 ? "" : `; the largest owners are ${named.join(", ")}`}`,
    why: "it takes no more copies, and results and checkpoints may be lost with a spot node",
    cure: `enlarge the disk, or fetch what is needed and run: gpumesh job remove ${ended.join(" ") || "--ended-before 30d"}`,
  };
}

/** Tokens that scripts or launch templates rely on, near their end. Short-lived ones are meant to expire. */
export function tokenFindings({ view, now }: Examined): readonly Finding[] {
  const warn = (token: string, expiresAt: number, why: string, cure: string): Finding => ({
    grade: "warning",
    what: `${token} expires in ${durationText(expiresAt - now)}, at ${formatInstant(expiresAt)}`,
    why,
    cure,
  });
  const endsSoon = (at: number, expiresAt: number): boolean =>
    expiresAt - at > 2 * DAY_MS &&
    now < expiresAt &&
    expiresAt - now < Math.min(TOKEN_WARNING_MS, (expiresAt - at) / 4);
  const api = (view.mesh?.apiTokens ?? []).filter(
    ({ at, expiresAt, personal }) => !personal && endsSoon(at, expiresAt),
  );
  // One with which spot machines keep joining is in a launch template.
  const join = view.tokens
    .values()
    .filter(
      ({ spot, uses, used = 0, revoked, expiresAt }) =>
        spot && !uses && used > 1 && !revoked && now < expiresAt && expiresAt < now + DAY_MS,
    );
  return [
    ...api.map(({ name, expiresAt }) =>
      warn(
        `the API token ${name}`,
        expiresAt,
        "scripts that use it will be refused",
        "give them a new one: gpumesh api-token create NAME",
      ),
    ),
    ...join.map(({ id, expiresAt }) =>
      warn(
        `the join token ${id}`,
        expiresAt,
        "machines that start with it will not join",
        "give them a new one: gpumesh join-token",
      ),
    ),
  ];
}
