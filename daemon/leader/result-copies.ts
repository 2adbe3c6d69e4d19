import { status, type ServiceError } from "@grpc/grpc-js";
import { nodeId, type NodeId } from "../../scheduler/model/ids.ts";
import type { ResultPart } from "../../scheduler/model/job/results.ts";
import { dueCopies } from "../../scheduler/state/files/copies.ts";
import type { Directory } from "../mesh/directory.ts";
import type { Peers } from "../mesh/peers.ts";
import { resultSources, resultsKey } from "../mesh/preferred.ts";
import type { Store } from "../store/store.ts";

/** Changes of the state within this time are looked at together. */
const DEBOUNCE_MS = 50;
const COPIES_AT_ONCE = 4;
const BACK_OFF_MS_MIN = 1_000;
const BACK_OFF_MS_MAX = 600_000;

interface ResultCopiesOptions {
  readonly store: Store;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly now: () => number;
  readonly log: (line: string) => void;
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
    setTimeout(retry, Math.min(BACK_OFF_MS_MIN * 2 ** failed, BACK_OFF_MS_MAX)).unref();
  };
  const run = async (key: string, part: ResultPart, target: NodeId): Promise<void> => {
    running.add(key);
    try {
      await copy(options, part, target);
      log(`the results ${key} are copied to ${target}`);
      failures.delete(key);
    } catch (error) {
      log(`the results ${key} were not copied to ${target}: ${String(error)}`);
      backOff(key, failures.get(key) ?? 0);
    }
    running.delete(key);
    checkSoon();
  };
  const check = (): void => {
    timer = undefined;
    if (isStopped) return;
    for (const { part, targets } of dueCopies(store.view())) {
      if (running.size >= COPIES_AT_ONCE) return;
      const key = resultsKey(part.job, part.attempt, part.node);
      // Each try goes to the next target, since the last one may be full.
      const target = targets[(failures.get(key) ?? 0) % targets.length];
      if (target !== undefined && !running.has(key) && !backingOff.has(key)) void run(key, part, target);
    }
  };

  const unwatch = store.watch(checkSoon);
  checkSoon();
  return () => {
    isStopped = true;
    unwatch();
  };
}

async function copy(
  { store, directory, peers, now }: ResultCopiesOptions,
  part: ResultPart,
  to: NodeId,
): Promise<void> {
  const request = { jobId: part.job, attempt: part.attempt, node: part.node, to };
  let fault = "no node has them";
  for (const source of resultSources(directory, part)) {
    const line = peers.line(source);
    if (line === null) continue;
    const error = await new Promise<ServiceError | null>((resolve) => {
      line.peer.copyResults(request, resolve);
    });
    if (error === null) {
      await store.propose({
        kind: "noteResultCopy",
        at: now(),
        part: { ...part, holders: [nodeId(source), to] },
      });
      return;
    }
    if (error.code !== status.NOT_FOUND) fault = `${source}: ${error.details}`;
  }
  throw new Error(fault);
}
