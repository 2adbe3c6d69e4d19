import { status, type ServiceError } from "@grpc/grpc-js";
import type { CopyResultsRequest } from "../../proto/gen/gpumesh/v1/CopyResultsRequest.ts";
import type { Command } from "../../scheduler/model/command.ts";
import { nodeId, type NodeId } from "../../scheduler/model/ids.ts";
import { EVACUATED_BYTES_MAX, type ResultPart } from "../../scheduler/model/job/results.ts";
import { sourcesOf, type DueCopy } from "../../scheduler/state/artifacts/plan.ts";
import { formatOf } from "../../scheduler/state/format.ts";
import { callPeer } from "../mesh/call-peer.ts";
import type { Directory } from "../mesh/members/directory.ts";
import { resultSources } from "../mesh/members/preferred.ts";
import type { Peers } from "../mesh/peers.ts";
import type { Store } from "../state-store/store.ts";

const COPY_MS_MAX = 24 * 3_600_000;
/** After so many failures, a machine that waits to be deleted moves only the logs. */
const EVACUATION_FAILURES_MAX = 5;

export interface CopyOptions {
  readonly store: Store;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly now: () => number;
}

interface Try {
  readonly due: DueCopy;
  readonly to: NodeId;
  /** Of the earlier tries. */
  readonly failures: number;
  readonly signal: AbortSignal;
}

/** Has the nodes make one copy. Returns the command that records the outcome. Throws if another try may do better. */
export async function copyArtifact(options: CopyOptions, one: Try): Promise<Command> {
  const { store, peers, now } = options;
  const { due, to, failures, signal } = one;
  const { id, job, encoding } = due.artifact;
  const from = [...sourcesOf(store.view(), due.artifact)];
  if (encoding.kind === "folders") {
    const part = await copyResults(options, { ...encoding.part, holders: from }, one);
    if (part !== null) return { kind: "noteResultCopy", at: now(), part };
    if (formatOf(store.view()) < 4) throw new Error("no node has them");
    // Retention has deleted them, or they are only on a lost node. With any record, the search is not repeated.
    const changes = [...from, to].map((node) => ({ id, node, isThere: false }));
    return { kind: "noteCopies", at: now(), changes };
  }
  await callPeer(peers, to, signal, ({ peer }, done) =>
    encoding.kind === "tree"
      ? peer.keepTree({ id, from }, done)
      : peer.keepContent({ id, from: from[failures % from.length] ?? "" }, done),
  );
  if (formatOf(store.view()) >= 4 || job === undefined)
    return { kind: "noteCopies", at: now(), changes: [{ id, node: to, isThere: true }] };
  return { kind: "noteCheckpoint", at: now(), job, change: { kind: "replicated", id, nodes: [...from, to] } };
}

/** Returns the part with its new holders, or as lost. Null if no node has the files of a part that is not at risk. */
async function copyResults(
  { directory, peers }: CopyOptions,
  part: ResultPart,
  { due: { why, artifact }, to, failures }: Try,
): Promise<ResultPart | null> {
  const { job, attempt, node, holders } = part;
  const request = { jobId: job, attempt, node, to };
  const isLimited = why !== "repair" && part.atRisk === "limited";
  // Only `outputs.keep` makes whole copies that the state does not know of.
  const sources = artifact.copies === 1 || part.lost ? holders : resultSources(directory, part);
  const gone = { ...part, lost: { reason: "no other node had a copy" } };
  try {
    const source = await copy(peers, sources, { ...request, maxBytes: isLimited ? EVACUATED_BYTES_MAX : 0 });
    if (source !== null) return { job, attempt, node, holders: [source, to] };
  } catch (error) {
    const { code, details: reason } = error as ServiceError;
    if (why === "repair" || (code !== status.OUT_OF_RANGE && failures < EVACUATION_FAILURES_MAX)) throw error;
    if (why === "orphan") return gone;
    const source = await copy(peers, sources, { ...request, logsOnly: true });
    return { ...part, lost: { reason, ...(source !== null && { logsOn: to }) } };
  }
  return why === "repair" && part.atRisk === undefined ? null : gone;
}

/** Returns the source that made the copy; null if none has the files. Else throws the first ServiceError. */
async function copy(
  peers: Peers,
  sources: readonly string[],
  request: CopyResultsRequest,
): Promise<NodeId | null> {
  let fault: ServiceError | null = null;
  for (const source of sources) {
    const line = peers.connection(source);
    if (line === null) continue;
    const error = await new Promise<ServiceError | null>((resolve) => {
      line.peer.copyResults(request, { deadline: Date.now() + COPY_MS_MAX }, resolve);
    });
    if (error === null) return nodeId(source);
    if (error.code !== status.NOT_FOUND) fault ??= error;
  }
  if (fault !== null) throw fault;
  return null;
}
