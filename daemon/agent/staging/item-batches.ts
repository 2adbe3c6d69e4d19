import { hash } from "node:crypto";
import { dirname } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import { countBatches, OFFSET_BYTES } from "../../../model/job/items.ts";
import { unpackedMark, LIST_UPLOADS, type Upload } from "../../../model/job/upload-list.ts";
import { READY, type Readiness } from "../part/hooks/hook.ts";
import type { Batch, WantedBatch } from "../part/job-storage.ts";
import { toShellList } from "../part/map/item-list.ts";
import { runAs } from "../../executor/run-as.ts";
import { fetchFromAnyNode, type OtherNodes } from "../../artifacts/cached-copies.ts";
import type { Transfers } from "../../artifacts/streams/transfers.ts";
import { storedPath } from "../../../transfer/manifest.ts";
import { untar } from "../../artifacts/untar.ts";

const INDEXES_MAX = 32;
/** An input that is newer than its item stays. The mark $2 gets the items' records, since they are uploads too. */
const UNPACK = `rm -rf "$1.items" && mkdir "$1.items" && cd "$1.items" && tar -x --no-same-owner -f - &&
${LIST_UPLOADS} >>"$2" && cp -RPlT --update --remove-destination . "$1" && rm -rf "$1.items"`;
/** Under a newer mark, neither the items nor the setup's files count as the task's outputs. */
const WRITE_LIST = `cat >"$1" && touch "$2"`;

/** A stretch of the stored items that this node has. */
export interface Segment {
  readonly start: number;
  readonly end: number;
  /** Its bytes after the first `skipped`. */
  readonly read: (skipped: number, signal: AbortSignal) => AsyncIterable<{ readonly data: Buffer }>;
}

type FetchItems = (wanted: Batch, signal: AbortSignal) => Promise<readonly Segment[]>;

/** Reads the bytes from `start` up to `end`. */
type ReadRange = (start: number, end: number) => AsyncIterable<Buffer>;

/** Hands out the batches of maps. A node fetches and indexes a map's items once, so a task reads only its own. */
export class ItemBatches {
  readonly #fetch: FetchItems;
  /** By content, the oldest first. */
  readonly #indexes = new Map<string, { readonly turns: SerialQueue; segments?: readonly Segment[] }>();
  /** The last answer of `findFurther`. The tasks of a map ask the same. */
  #further: { readonly question: string; readonly paths: readonly string[] } | undefined;

  constructor(fetch: FetchItems) {
    this.#fetch = fetch;
  }

  bring(wanted: WantedBatch, signal: AbortSignal): Promise<Readiness> {
    return this.#use(wanted, signal, (read) => unpackBatch(read, wanted, signal));
  }

  /** Adds the batch's files to `files`, by their paths in latin1. */
  list(wanted: Batch, files: Map<string, Upload>, signal: AbortSignal): Promise<Readiness> {
    return this.#use(wanted, signal, async (read) => {
      const offset = await readOffsets(read, wanted);
      if (offset(1) === offset(2)) return;
      const { extract } = await import("tar-stream");
      const archive = extract().on("entry", ({ name, size, mtime }, content, next) => {
        files.set(storedPath(name), { size, changedAtMs: mtime.getTime(), link: "" });
        content.on("end", next).resume();
      });
      await pipeline(read(offset(1), offset(2)), archive, { signal });
    });
  }

  /** As `JobStorage.findFurtherItems`. */
  async findFurther(
    wanted: Batch,
    paths: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly string[] | Readiness> {
    const question = hash("sha256", [wanted.items.content.id, ...paths].join("\0"));
    if (this.#further?.question === question) return this.#further.paths;
    let further = paths;
    const used = await this.#use(wanted, signal, async (read) => {
      further = await selectFurther(read, wanted, paths);
      this.#further = { question, paths: further };
    });
    return used.kind === "refused" ? used : further;
  }

  async #use(
    wanted: Batch,
    signal: AbortSignal,
    use: (read: ReadRange) => Promise<void>,
  ): Promise<Readiness> {
    let read: ReadRange;
    try {
      read = await this.#open(wanted, signal);
    } catch (error) {
      return {
        kind: "refused",
        reason: `the items cannot be fetched: ${errorMessage(error)}`,
        outage: "code",
      };
    }
    try {
      await use(read);
      return READY;
    } catch (error) {
      // The next attempt fetches what is gone.
      if (!signal.aborted) this.#indexes.delete(wanted.items.content.id);
      return { kind: "refused", reason: `the items cannot be unpacked: ${errorMessage(error)}` };
    }
  }

  async #open(wanted: Batch, signal: AbortSignal): Promise<ReadRange> {
    const { id } = wanted.items.content;
    const index = this.#indexes.get(id) ?? { turns: new SerialQueue() };
    this.#indexes.set(id, index);
    for (const old of [...this.#indexes.keys()].slice(0, -INDEXES_MAX)) this.#indexes.delete(old);
    const segments = await index.turns.run(
      async () => (index.segments ??= await this.#fetch(wanted, signal)),
    );
    return async function* (start, end) {
      let position = start;
      for (const segment of segments.filter((one) => one.end > start && one.start < end))
        for await (const { data } of segment.read(position - segment.start, signal)) {
          yield data.subarray(0, end - position);
          position += data.length;
          if (position >= end) return;
        }
    };
  }
}

/** Fetches items that are stored as a tree. Each of its files is a segment. */
export async function fetchItems(
  { transfers, ...others }: OtherNodes & { readonly transfers: Transfers },
  { items: { content }, onBytes }: Batch,
  signal: AbortSignal,
): Promise<readonly Segment[]> {
  const { id, bytes } = content;
  const isCached = await transfers.hasRoot(id);
  await fetchFromAnyNode(others, content, signal, (from) =>
    transfers.fetch({ id, bytes, from, isCached }, { signal, onBytes }),
  );
  if (await transfers.isPrivate(id)) throw new Error("the upload is a user's private environment");
  const segments: Segment[] = [];
  for await (const files of transfers.list(id))
    for (const { path, size } of files) {
      const start = segments.at(-1)?.end ?? 0;
      segments.push({ start, end: start + size, read: (skipped) => transfers.read(id, path, skipped) });
    }
  return segments;
}

/** The offsets of the batch's list (0), of its files (1), and of their end (2). */
async function readOffsets(
  read: ReadRange,
  { items, index }: Pick<Batch, "items" | "index">,
): Promise<(nth: number) => number> {
  const entry = items.content.bytes - (2 * (countBatches(items) - index) + 1) * OFFSET_BYTES;
  const table = await buffer(read(entry, entry + 3 * OFFSET_BYTES));
  return (nth) => table.readUIntBE(nth * OFFSET_BYTES, OFFSET_BYTES);
}

async function selectFurther(
  read: ReadRange,
  { items }: Batch,
  paths: readonly string[],
): Promise<readonly string[]> {
  const [others, folders] = [new Set(paths), new Set<string>()];
  for (let index = 0; index < countBatches(items) && others.size > 0; index++) {
    const offset = await readOffsets(read, { items, index });
    const list = await buffer(read(offset(0), offset(1)));
    for (const item of list.toString().split("\0").slice(0, -1)) {
      const path = item.replace(/^\.\//, "");
      others.delete(path);
      folders.add(dirname(path));
    }
  }
  return [...others].filter((path) => folders.has(dirname(path)));
}

async function unpackBatch(
  read: ReadRange,
  { items, index, folder, list, user }: WantedBatch,
  signal: AbortSignal,
): Promise<void> {
  const as = runAs(user);
  if (as.kind === "refused") throw new Error(as.reason);
  const place = { cwd: dirname(folder), user: as.kind === "user" ? as.user : null };
  const offset = await readOffsets(read, { items, index });

  // Neither script notices every stream that breaks off.
  let unread = offset(2) - offset(0);
  async function* section(nth: number, convert = (data: Buffer) => data): AsyncGenerator<Buffer, void> {
    for await (const data of read(offset(nth), offset(nth + 1))) {
      unread -= data.length;
      yield convert(data);
    }
  }
  if (offset(2) > offset(1))
    await untar(section(1), { script: UNPACK, words: [folder, unpackedMark(folder)], ...place }, signal);
  const words = [list, unpackedMark(folder)];
  await untar(section(0, toShellList), { script: WRITE_LIST, words, ...place }, signal);
  if (unread !== 0) throw new Error(`batch ${index} is incomplete`);
}
