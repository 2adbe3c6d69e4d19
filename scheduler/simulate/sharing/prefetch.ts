import type { PlaceGang } from "../../../model/command.ts";
import type { JobId, NodeId } from "../../../model/ids.ts";
import { guessNextNodes } from "../../prefetch/next-nodes.ts";
import { runInMesh } from "../queue/mesh.ts";
import { MESH_OPTIONS, type MeshPolicy } from "./compare.ts";
import type { Workload } from "./workload.ts";

/** Each node of a job needs 1 GB, over a link of 200 Mbit/s. */
export const LINK = { bytesPerNode: 1e9, bytesPerMs: 25_000 } as const;
/** The leader acts on a job's first guess after this time. */
const FIRST_GUESS_MS = 1_000;
/** The leader follows a changed guess once it has stood for this time. */
const CHANGED_GUESS_MS = 5_000;

export interface PrefetchCounts {
  /** The starts that did not come at the submit, restarts included. The next three count among these. */
  waitedStarts: number;
  /** At least one node was guessed when the job was placed. */
  guessedStarts: number;
  /** The job started on all nodes that were guessed. */
  rightStarts: number;
  /** The job started on no other nodes either. */
  completeStarts: number;
  /** Of the starts that waited. The nodes of a job's previous attempt need none. */
  neededBytes: number;
  fetchedBytes: number;
  /** Fetched to a node on which the job's next attempt started. */
  usedBytes: number;
}

interface Guess {
  readonly job: JobId;
  readonly nodes: readonly NodeId[];
}

/** The prefetch for one job's next attempt. */
interface Transfer {
  /** The newest guess. */
  guessed: readonly NodeId[];
  /** From when on (Unix ms) the leader follows it. */
  from: number;
  /** The guess that the leader follows until then. */
  earlier: readonly NodeId[];
  readonly bytes: Map<NodeId, number>;
}

/** Runs the workload, and follows the guess after each decision of the scheduler. Prefetch changes no start. */
export function simulatePrefetch({ tasks, cluster }: Workload, policy: MeshPolicy): PrefetchCounts {
  const links = new Links();
  const placed: PlaceGang[] = [];
  runInMesh(tasks, cluster, {
    ...MESH_OPTIONS[policy],
    onCommand: (command) => {
      if (command.kind === "placeGang") placed.push(command);
    },
    onDecided: (view, now) => {
      links.fetchUntil(now);
      for (const { job, parts } of placed.splice(0)) {
        const nodes = parts.map(({ node }) => node);
        links.start({ job, nodes }, view.job(job)?.submittedAt !== now);
      }
      const guesses = guessNextNodes(view, now);
      links.follow(
        guesses.map(({ job, nodes }) => ({ job: job.id, nodes: nodes.filter((node) => node !== null) })),
      );
    },
  });
  return links.counts;
}

/** The links of all nodes in virtual time. Each fetches for one job at a time, in the order of the guesses. */
export class Links {
  readonly counts: PrefetchCounts = {
    waitedStarts: 0,
    guessedStarts: 0,
    rightStarts: 0,
    completeStarts: 0,
    neededBytes: 0,
    fetchedBytes: 0,
    usedBytes: 0,
  };
  readonly #transfers = new Map<JobId, Transfer>();
  readonly #previousNodes = new Map<JobId, readonly NodeId[]>();
  #wanted = new Map<JobId, Transfer>();
  #now = 0;

  /** Replaces all guesses. The fetch for a job that is left out stops at once. */
  follow(guesses: readonly Guess[]): void {
    const wanted = new Map(guesses.map((guess) => [guess.job, this.#update(guess)]));
    for (const job of this.#wanted.keys()) if (!wanted.has(job)) this.#withdraw(job);
    this.#wanted = wanted;
  }

  /** @param end Unix ms */
  fetchUntil(end: number): void {
    const changes = [...this.#wanted.values()].map(({ from }) => from);
    const between = changes.filter((at) => at > this.#now && at < end).toSorted((a, b) => a - b);
    for (const at of [...between, end]) {
      this.#fetchFor(at - this.#now);
      this.#now = at;
    }
  }

  start({ job, nodes }: Guess, hasWaited: boolean): void {
    const transfer = this.#transfers.get(job);
    const lacking = nodes.filter((node) => !this.#hasRunOn(job, node));
    this.#transfers.delete(job);
    this.#wanted.delete(job);
    this.#previousNodes.set(job, nodes);
    if (!hasWaited) return;
    const { counts } = this;
    counts.waitedStarts++;
    counts.neededBytes += lacking.length * LINK.bytesPerNode;
    if (transfer === undefined) return;
    for (const node of nodes) counts.usedBytes += transfer.bytes.get(node) ?? 0;
    if (transfer.guessed.length === 0) return;
    counts.guessedStarts++;
    if (!transfer.guessed.every((node) => nodes.includes(node))) return;
    counts.rightStarts++;
    if (transfer.guessed.length === nodes.length) counts.completeStarts++;
  }

  #update({ job, nodes }: Guess): Transfer {
    const first: Transfer = {
      guessed: nodes,
      from: this.#now + FIRST_GUESS_MS,
      earlier: [],
      bytes: new Map(),
    };
    const transfer = this.#transfers.get(job) ?? first;
    this.#transfers.set(job, transfer);
    if (transfer.guessed.join() === nodes.join()) return transfer;
    transfer.earlier = this.#followed(transfer);
    transfer.guessed = nodes;
    transfer.from = this.#now + CHANGED_GUESS_MS;
    return transfer;
  }

  #withdraw(job: JobId): void {
    const transfer = this.#transfers.get(job);
    if (transfer === undefined) return;
    transfer.guessed = [];
    transfer.earlier = [];
  }

  #followed({ guessed, from, earlier }: Transfer): readonly NodeId[] {
    return from <= this.#now ? guessed : earlier;
  }

  #hasRunOn(job: JobId, node: NodeId): boolean {
    return this.#previousNodes.get(job)?.includes(node) === true;
  }

  #fetchFor(ms: number): void {
    const budgets = new Map<NodeId, number>();
    for (const [job, transfer] of this.#wanted) {
      for (const node of this.#followed(transfer)) {
        if (this.#hasRunOn(job, node)) continue;
        const budget = budgets.get(node) ?? ms * LINK.bytesPerMs;
        const present = transfer.bytes.get(node) ?? 0;
        const bytes = Math.min(budget, LINK.bytesPerNode - present);
        budgets.set(node, budget - bytes);
        transfer.bytes.set(node, present + bytes);
        this.counts.fetchedBytes += bytes;
      }
    }
  }
}
