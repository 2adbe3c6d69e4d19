import { readSync } from "node:fs";
import { parentPort, Worker } from "node:worker_threads";
import { toBlock, type Block } from "../../../transfer/block-cutter.ts";
import { releaseBuffer, takeBuffer } from "../../../transfer/buffers.ts";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import { StoredTree } from "../../artifacts/trees/block-store.ts";
import { Journal, JOURNAL_END } from "../../artifacts/trees/journal.ts";
import { withDaemonRights } from "../../artifacts/trees/rights.ts";

/** Threads pay for their start with a file of this size. */
const THREADED_BYTES_MIN = 64e6;
const DIGEST_SLOT = 80;
/** A thread that takes longer for a block has died, or its disk has. */
const BLOCK_MS_MAX = 600_000;
/** The places in `Task.counters`. */
const [NEXT, DONE] = [0, 1];

/** Where a snapshot's blocks go. */
export interface CaptureTarget {
  readonly store: string;
  readonly name: string;
  /** Empty for none. */
  readonly journal: string;
}

/** The whole blocks of one open file, in memory that all threads share. */
interface Task extends CaptureTarget {
  readonly file: number;
  readonly first: number;
  readonly count: number;
  readonly counters: Int32Array;
  /** A slot stays empty if its block could not be stored. */
  readonly digests: Uint8Array;
}

const threads = new Set<Worker>();

/** Stores the blocks of a snapshot. Several threads read, hash and write a large file. Its calls block their thread. */
export class CaptureLanes {
  readonly target: CaptureTarget;
  readonly #lanes: number;
  readonly #onBytes: (bytes: number) => void;

  constructor(target: CaptureTarget, lanes: number, onBytes: (bytes: number) => void) {
    this.target = target;
    this.#lanes = lanes;
    this.#onBytes = onBytes;
  }

  write(block: Block): void {
    this.#onBytes(block.data.length);
    storeBlock(this.target, block);
  }

  /** Returns `known` and the further whole blocks that it has stored. The caller goes on from there, and meets any error itself. */
  storeStart(file: number, bytes: number, known: readonly string[] = []): readonly string[] {
    const count = Math.floor(bytes / BLOCK_BYTES) - known.length;
    if (this.#lanes < 2 || count * BLOCK_BYTES < THREADED_BYTES_MIN) return known;
    const [counters, digests] = [
      new Int32Array(new SharedArrayBuffer(8)),
      new Uint8Array(new SharedArrayBuffer(count * DIGEST_SLOT)),
    ];
    const task = { ...this.target, file, first: known.length, count, counters, digests };
    let counted = 0;
    const countDone = (): number => {
      const done = Atomics.load(counters, DONE);
      this.#onBytes((done - counted) * BLOCK_BYTES);
      return (counted = done);
    };
    // The effective user is that of all threads. They open nothing of the job.
    withDaemonRights(() => {
      while (threads.size < this.#lanes - 1) startThread();
      for (const thread of threads) thread.postMessage(task, []);
      work(task, countDone);
      while (countDone() < count)
        if (Atomics.wait(counters, DONE, counted, BLOCK_MS_MAX) === "timed-out") process.exit(1);
    });
    const stored = Array.from({ length: count }, (_, at) =>
      slot(digests, at).toString("latin1").replaceAll("\0", ""),
    );
    return [...known, ...(stored.includes("") ? stored.slice(0, stored.indexOf("")) : stored)];
  }

  end(): void {
    const { store, name, journal } = this.target;
    if (journal !== "") new Journal(new StoredTree(store, name), journal).add(JOURNAL_END);
    for (const thread of threads) void thread.terminate();
    threads.clear();
  }
}

/** A thread that cannot start takes no block. */
function startThread(): void {
  const thread = new Worker(new URL("./lane-main.js", import.meta.url), { execArgv: [] });
  threads.add(thread.on("error", () => threads.delete(thread)));
  thread.unref();
}

export async function serveLane(): Promise<void> {
  await loadBlake3();
  parentPort?.on("message", (task: Task) => work(task));
}

function work(task: Task, afterBlock?: () => unknown): void {
  const { file, first, count, counters, digests } = task;
  const buffer = takeBuffer();
  let hasFailed = false;
  for (let at; (at = Atomics.add(counters, NEXT, 1)) < count; afterBlock?.())
    try {
      hasFailed ||= readSync(file, buffer, 0, BLOCK_BYTES, (first + at) * BLOCK_BYTES) < BLOCK_BYTES;
      if (!hasFailed) slot(digests, at).write(storeBlock(task, toBlock(buffer, "blake3")), "latin1");
    } catch {
      hasFailed = true;
    } finally {
      Atomics.add(counters, DONE, 1);
      Atomics.notify(counters, DONE);
    }
  releaseBuffer(buffer);
}

function storeBlock({ store, name, journal }: CaptureTarget, { data, digest }: Block): string {
  const tree = new StoredTree(store, name);
  tree.write(data, digest);
  if (journal !== "") new Journal(tree, journal).add(digest);
  return digest;
}

function slot(digests: Uint8Array, at: number): Buffer {
  return Buffer.from(digests.buffer, at * DIGEST_SLOT, DIGEST_SLOT);
}
