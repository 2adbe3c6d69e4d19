import { status } from "@grpc/grpc-js";
import { backoffMs } from "../../runtime/backoff.ts";
import type { PrefetchProgress__Output } from "../../proto/gen/gpumesh/v1/PrefetchProgress.ts";
import type { PrefetchRequest } from "../../proto/gen/gpumesh/v1/PrefetchRequest.ts";
import { errorMessage, hasErrorCode } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { listItems, type PrefetchItem } from "../../scheduler/prefetch/items.ts";
import { guessNextNodes, type NextNodes } from "../../scheduler/prefetch/next-nodes.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Peers } from "../mesh/peers.ts";
import { secretsOfJob } from "../orders/open-secrets.ts";
import type { PrefetchStatus } from "../orders/prefetch-status.ts";
import type { Store } from "../state-store/store.ts";

const LOOK_MS = 500;
/** Guessing takes at most one part in so many of the leader's time. */
const GUESS_SHARE = 50;
/** A job's first guess is followed at once, and a changed one when it has stood for so long. */
export const CHANGED_GUESS_MS = 5_000;
/** After so long without a guess, the next one counts as a job's first. */
const FORGOTTEN_MS = 60_000;
/** After a node has yielded to other transfers. */
const RETRY_MS = 1_000;
/** After a failure. Fetched trees are asked for again as often, so that their node keeps them. */
export const REPEAT_MS = 5 * 60_000;

/** An engine drops the layers of a pull that is interrupted, so such a pull is tried ever more seldom. */
const PULL_BACKOFF = { firstMs: 30_000, maxMs: 3_600_000 };
/** A start that takes longer probably waits for bytes, such as those of an image or a setup. */
const QUICK_START_MS = 1_000;

/** Has the node fetch one item. Rejects with the error of the call. */
export type Prefetch = (
  node: NodeId,
  request: PrefetchRequest,
  onProgress: (text: string) => void,
  signal: AbortSignal,
) => Promise<void>;

export interface PrefetchOptions {
  readonly store: Pick<Store, "view">;
  readonly prefetch: Prefetch;
  readonly now: () => number;
  readonly log: Logger;
}

/** One item of one job on one node. Instants are by `performance.now`. */
interface Task {
  readonly node: NodeId;
  next: NextNodes;
  item: PrefetchItem;
  dueAtMs: number;
  tries: number;
  outcome: PrefetchStatus["outcome"];
  detail: string;
}

interface Guesses {
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  /** Since when each node has been guessed without a break. */
  readonly sinceMs: ReadonlyMap<NodeId, number>;
}

/** Has the nodes on which a job will probably start fetch what it needs, each one item at a time. It commits nothing. */
export class Prefetching {
  readonly #options: PrefetchOptions;
  readonly #stopLooking: () => void;
  readonly #guesses = new Map<JobId, Guesses>();
  readonly #running = new Map<NodeId, { readonly task: Task; readonly over: AbortController }>();
  /** The most urgent first. */
  #tasks: ReadonlyMap<string, Task> = new Map();
  #backOffUntilMs = 0;

  constructor(options: PrefetchOptions) {
    this.#options = options;
    this.#stopLooking = every(LOOK_MS, () => this.#look(), {
      onError: (error) => options.log(`cannot prefetch: ${errorMessage(error)}`, "warn"),
    });
  }

  stop(): void {
    this.#stopLooking();
    this.#tasks = new Map();
    for (const { over } of this.#running.values()) over.abort();
  }

  statusOf(job: JobId): readonly PrefetchStatus[] {
    const tasks = [...this.#tasks.values()].filter(({ next }) => next.job.id === job);
    return tasks.map(({ node, item: { kind, title }, outcome, detail }) => ({
      node,
      title,
      isCheckpoint: kind === "checkpoint",
      outcome,
      detail,
    }));
  }

  #look(): void {
    const beganMs = performance.now();
    if (beganMs < this.#backOffUntilMs) return;
    const view = this.#options.store.view();
    this.#tasks = new Map(
      guessNextNodes(view, this.#options.now()).flatMap((next) => this.#plan(view, next)),
    );
    for (const [job, guesses] of this.#guesses)
      if (beganMs - guesses.lastAtMs > FORGOTTEN_MS) this.#guesses.delete(job);
      else if (guesses.lastAtMs < beganMs) this.#guesses.set(job, { ...guesses, sinceMs: new Map() });
    this.#dispatch();
    this.#backOffUntilMs = beganMs + GUESS_SHARE * (performance.now() - beganMs);
  }

  #plan(view: StateView, next: NextNodes): readonly (readonly [string, Task])[] {
    const { firstAtMs, sinceMs } = this.#noteGuess(next);
    return next.nodes.flatMap((node, index) => {
      if (node === null) return [];
      const guessedAtMs = sinceMs.get(node) ?? firstAtMs;
      const dueAtMs = guessedAtMs === firstAtMs ? 0 : guessedAtMs + CHANGED_GUESS_MS;
      return listItems(view, next, index).map((item) => {
        const key = `${next.job.id} ${node} ${item.kind} ${item.key}`;
        const task: Task = this.#tasks.get(key) ?? {
          node,
          next,
          item,
          dueAtMs,
          tries: 0,
          outcome: "waiting",
          detail: "",
        };
        return [key, Object.assign(task, { next, item })] as const;
      });
    });
  }

  #noteGuess({ job, nodes }: NextNodes): Guesses {
    const [before, nowMs] = [this.#guesses.get(job.id), performance.now()];
    const known = nodes.filter((node) => node !== null);
    const sinceMs = new Map(known.map((node) => [node, before?.sinceMs.get(node) ?? nowMs]));
    const guesses = { firstAtMs: before?.firstAtMs ?? nowMs, lastAtMs: nowMs, sinceMs };
    this.#guesses.set(job.id, guesses);
    return guesses;
  }

  /** Gives each node its most urgent task that is due, and stops all others. */
  #dispatch(): void {
    const chosen = new Map<NodeId, Task>();
    for (const task of this.#tasks.values())
      if (task.dueAtMs <= performance.now() && !chosen.has(task.node)) chosen.set(task.node, task);
    for (const node of chosen.keys()) if (this.#isPreparing(node)) chosen.delete(node);
    const wanted = new Set(this.#tasks.values());
    for (const [node, { task, over }] of this.#running) {
      const goesOn = wanted.has(task)
        ? chosen.get(node)?.next.job.id === task.next.job.id
        : this.#isAwaitedPull(task);
      if (!goesOn) over.abort();
    }
    for (const [node, task] of chosen) if (!this.#running.has(node)) void this.#run(task);
  }

  #isPreparing(node: NodeId): boolean {
    const [view, now] = [this.#options.store.view(), this.#options.now()];
    return view.allocationsOf(node).some(({ job }) => {
      const state = view.jobs.get(job)?.state;
      if (state?.kind !== "starting" || now - state.attempt.placedAt < QUICK_START_MS) return false;
      return state.attempt.parts.some((part) => part.node === node && part.progress.kind === "assigned");
    });
  }

  /** An engine drops the layers of a cancelled pull, unless the job's own pull has joined it. */
  #isAwaitedPull(task: Task): boolean {
    const state = this.#options.store.view().jobs.get(task.next.job.id)?.state;
    const isStartingThere =
      state?.kind === "starting" && state.attempt.parts.some(({ node }) => node === task.node);
    return task.item.kind === "image" && isStartingThere;
  }

  async #run(task: Task): Promise<void> {
    const { store, prefetch, log } = this.#options;
    const { node, item, next } = task;
    const over = new AbortController();
    this.#running.set(node, { task, over });
    if (task.outcome !== "done") Object.assign(task, { outcome: "fetching", detail: "" });
    const onProgress = (detail: string): void => void Object.assign(task, { outcome: "fetching", detail });
    const end = (outcome: Task["outcome"], afterMs: number, detail = ""): void =>
      void Object.assign(task, { outcome, detail, dueAtMs: performance.now() + afterMs });
    try {
      await prefetch(node, requestOf(store.view(), task), onProgress, over.signal);
      end("done", item.kind === "image" ? Infinity : REPEAT_MS);
    } catch (error) {
      const why = reasonOf(error);
      const pullAgainMs = item.kind === "image" ? backoffMs(PULL_BACKOFF, task.tries + 1) : undefined;
      if (!hasErrorCode(error, status.UNAVAILABLE)) task.tries += 1;
      if (over.signal.aborted) end("waiting", pullAgainMs ?? 0);
      else if (hasErrorCode(error, status.ABORTED)) end("waiting", pullAgainMs ?? RETRY_MS, why);
      else if (hasErrorCode(error, status.UNAVAILABLE)) end("waiting", RETRY_MS, why);
      else {
        log(`job ${next.job.id}: node ${node} does not prefetch its ${item.title}: ${why}`);
        end("failed", Math.max(REPEAT_MS, pullAgainMs ?? 0), why);
      }
    }
    this.#running.delete(node);
    this.#dispatch();
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error && "details" in error ? String(error.details) : errorMessage(error);
}

function requestOf(view: StateView, { next: { job, nodes }, item }: Task): PrefetchRequest {
  if (item.kind === "image") {
    const { pull, login } = job.spec.container ?? {};
    const image = {
      name: item.name,
      digest: item.digest ?? "",
      alwaysPulls: pull === "always",
      username: login?.username ?? "",
      password: (login && secretsOfJob(view, job)?.registryPassword) ?? "",
    };
    return { jobId: job.id, image };
  }
  const trees = item.trees.map(({ id, bytes, nodes: holders }) => ({ id, bytes, nodes: [...holders] }));
  const gang = nodes.filter((node) => node !== null);
  return { jobId: job.id, trees, ...(item.kind === "folder" && { folder: { ...item.folder, gang } }) };
}

export function prefetchThrough(peers: Pick<Peers, "connection">): Prefetch {
  return async (node, request, onProgress, signal) => {
    const connection = peers.connection(node);
    if (connection === null) throw new Error("its address is not known");
    const call = connection.peer.prefetch(request);
    signal.addEventListener("abort", () => call.cancel());
    for await (const { text } of call as AsyncIterable<PrefetchProgress__Output>) onProgress(text);
  };
}
