import { status, type ServiceError } from "@grpc/grpc-js";
import { backoffMs } from "../../runtime/backoff.ts";
import type { Logger } from "../../runtime/logger.ts";
import { nodeId, type NodeId } from "../../scheduler/model/ids.ts";
import { EVACUATED_BYTES_MAX, type ResultPart } from "../../scheduler/model/job/results.ts";
import { dueCopies, type DueCopy } from "../../scheduler/state/files/copies.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { Peers } from "../mesh/peers.ts";
import { resultSources, resultsKey } from "../mesh/members/preferred.ts";
import type { Store } from "../store/store.ts";
import type { CopyResultsRequest } from "../../proto/gen/gpumesh/v1/CopyResultsRequest.ts";

/** Changes of the state within this time are looked at together. */
const DEBOUNCE_MS = 50;
const COPIES_AT_ONCE = 4;
const COPY_MS_MAX = 24 * 3_600_000;
const BACKOFF = { firstMs: 1_000, maxMs: 600_000 };
/** After so many failures, a machine that waits to be deleted moves only the logs. */
const EVACUATION_FAILURES_MAX = 5;

interface ResultCopiesOptions {
  readonly store: Store;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly now: () => number;
  readonly log: Logger;
}

/** Has nodes make the copies that `dueCopies` names, and commits each one. Returns the stop function. */
export function startResultCopies(options: ResultCopiesOptions): () => void {
  const { store, log } = options;
  const running = new Set<string>();
  const backingOff = new Set<string>();
  const failures = new Map<string, number>();
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  const checkSoon = (): void => void (timer ??= setTimeout(check, DEBOUNCE_MS).unref());
  const backOff = (key: string, failed: number): void => {
    failures.set(key, failed + 1);
    backingOff.add(key);
    const retry = (): void => {
      backingOff.delete(key);
      checkSoon();
    };
    setTimeout(retry, backoffMs(BACKOFF, failed + 1)).unref();
  };
  const run = async (key: string, due: DueCopy, target: NodeId): Promise<void> => {
    running.add(key);
    try {
      const part = await carryOut(options, due, target, failures.get(key) ?? 0);
      await store.propose({ kind: "noteResultCopy", at: options.now(), part });
      log(`the results ${key} are ${part.lost ? `lost: ${part.lost.reason}` : `copied to ${target}`}`);
      failures.delete(key);
    } catch (error) {
      log(`the results ${key} were not copied to ${target}: ${String(error)}`, "warn");
      backOff(key, failures.get(key) ?? 0);
    }
    running.delete(key);
    checkSoon();
  };
  const check = (): void => {
    timer = undefined;
    if (isStopped) return;
    for (const due of dueCopies(store.view())) {
      const { part, targets } = due;
      if (running.size >= COPIES_AT_ONCE) return;
      const key = resultsKey(part.job, part.attempt, part.node);
      // Each try goes to the next target, since the last one may be full.
      const target = targets[(failures.get(key) ?? 0) % targets.length];
      if (target !== undefined && !running.has(key) && !backingOff.has(key)) void run(key, due, target);
    }
  };

  const unwatch = store.watch(checkSoon);
  checkSoon();
  return () => {
    isStopped = true;
    unwatch();
  };
}

/** Returns the part with its new holders, or as lost. Throws if another try may do better. */
async function carryOut(
  { directory, peers }: ResultCopiesOptions,
  { part, why }: DueCopy,
  to: NodeId,
  failures: number,
): Promise<ResultPart> {
  const { job, attempt, node, holders } = part;
  const request = { jobId: job, attempt, node, to };
  const isLimited = why !== "input" && part.atRisk === "limited";
  // Only `outputs.keep` makes whole copies that the state does not know of.
  const sources = isLimited || part.lost ? holders : resultSources(directory, part);
  const gone = { ...part, lost: { reason: "no other node had a copy" } };
  try {
    const source = await copy(peers, sources, { ...request, maxBytes: isLimited ? EVACUATED_BYTES_MAX : 0 });
    if (source !== null) return { job, attempt, node, holders: [source, to] };
  } catch (error) {
    const { code, details: reason } = error as ServiceError;
    if (why === "input" || (code !== status.OUT_OF_RANGE && failures < EVACUATION_FAILURES_MAX)) throw error;
    if (why === "orphan") return gone;
    const source = await copy(peers, sources, { ...request, logsOnly: true });
    return { ...part, lost: { reason, ...(source !== null && { logsOn: to }) } };
  }
  if (why === "input") throw new Error("no node has them");
  return gone;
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
