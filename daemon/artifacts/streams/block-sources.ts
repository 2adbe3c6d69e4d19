import { shareThread } from "../../../runtime/turns.ts";
import { hasDigest } from "../../../transfer/digest.ts";
import { Interrupted, toFault } from "../../../transfer/faults.ts";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import { WINDOW_BYTES, type TransferStream } from "../../../transfer/stream.ts";
import { DamagedBlock } from "../trees/block-store.ts";

/** One of the processes among which a transfer's blocks are divided. */
export interface Lane {
  readonly index: number;
  readonly count: number;
}

export function isInLane(digest: string, lane: Lane | undefined): boolean {
  return lane === undefined || Number.parseInt(digest.slice(-4), 16) % lane.count === lane.index;
}

/** Works on as many blocks at once as a stream asks ahead. */
export async function forEachBlock<T>(
  blocks: IterableIterator<T> | AsyncIterableIterator<T>,
  work: (block: T, slot: { turn: number }) => Promise<void>,
): Promise<void> {
  let hasFailed = false;
  const takeNext = async (_: unknown, turn: number): Promise<void> => {
    const slot = { turn };
    for await (const block of blocks) {
      await shareThread();
      if (hasFailed) return;
      await work(block, slot);
    }
  };
  await Promise.all(Array.from({ length: WINDOW_BYTES / BLOCK_BYTES }, takeNext)).finally(
    () => (hasFailed = true),
  );
}

/** A holder that sends nothing for so long may be gone, so the next one is asked too. */
const SILENCE_MS = 2_000;

async function unlessSilent<T>(holder: TransferStream, answer: Promise<T>): Promise<T | "silent"> {
  const silence = Promise.withResolvers<"silent">();
  let received = holder.bytesReceived;
  const timer = setInterval(() => {
    if (holder.bytesReceived === received) silence.resolve("silent");
    received = holder.bytesReceived;
  }, SILENCE_MS);
  return Promise.race([answer, silence.promise]).finally(() => clearInterval(timer));
}

/** Null once all answers are null. */
function firstBlock(answers: readonly Promise<Buffer | null>[]): Promise<Buffer | null> {
  const never = new Promise<never>(() => undefined);
  const blocks = answers.map(async (answer) => (await answer) ?? never);
  const all = Promise.all(answers).then((settled) => settled.find((block) => block !== null) ?? null);
  return Promise.race([...blocks, all]);
}

/** The nodes from which a transfer gets its blocks. */
export class BlockSources {
  readonly #upstream: TransferStream | undefined;
  readonly #holders: readonly TransferStream[];
  readonly #faults = new Map<TransferStream, string>();

  /** @param upstream a source that fetches the same blocks at the same time; it is asked first, to spare the holders */
  constructor(streams: readonly TransferStream[], upstream?: string) {
    this.#upstream = streams.find(({ node }) => node === upstream);
    this.#holders = streams.filter((stream) => stream !== this.#upstream);
  }

  /**
   * A checked block, in a buffer from `takeBuffer`. The holder that had the slot's last block probably has this one too.
   *
   * @throws DamagedBlock if all holders answer, and none has it intact
   */
  async get(digest: string, slot: { turn: number }, isForGang = true): Promise<Buffer> {
    const passedOn = isForGang && this.#upstream && (await this.#ask(this.#upstream, "await", digest));
    if (passedOn) return passedOn;
    const overdue: Promise<Buffer | null>[] = [];
    for (let asked = 0; asked < this.#holders.length; asked++, slot.turn++) {
      const holder = this.#holders[slot.turn % this.#holders.length] as TransferStream;
      const answer = this.#ask(holder, "get", digest);
      const block = await (this.#holders.length > 1 ? unlessSilent(holder, answer) : answer);
      if (block === "silent") overdue.push(answer);
      else if (block !== null) return block;
    }
    const late = await firstBlock(overdue);
    if (late !== null) return late;
    if (this.#faults.size > 0) throw new Interrupted([...this.#faults.values()].join("; "));
    const nodes = this.#holders.map(({ node }) => node).join(", ") || "this node";
    throw new DamagedBlock(`block ${digest.slice(0, 12)} is damaged or missing on ${nodes}`);
  }

  async #ask(
    source: TransferStream,
    verb: "get" | "check" | "await",
    digest: string,
  ): Promise<Buffer | null> {
    const block = await source.request({ verb, digest }).catch((error: unknown) => {
      if (source !== this.#upstream) this.#faults.set(source, toFault(error).message);
      return null;
    });
    if (!block?.length) return null;
    if (hasDigest(block, digest)) return block;
    return verb === "check" ? null : this.#ask(source, "check", digest);
  }
}
