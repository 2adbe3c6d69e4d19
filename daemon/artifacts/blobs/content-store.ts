import { createHash } from "node:crypto";
import { mkdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { syncToDisk } from "../../../runtime/node-files.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { listNames } from "../../../runtime/list-names.ts";
import type { CopyCheck } from "../audit.ts";
import { CACHE_MS } from "../../../model/job/retention.ts";
import { UPLOAD_GRACE_MS, type Cache } from "../cache.ts";
import { readLastUses } from "../last-uses.ts";
import { needSpace } from "../trees/block-store.ts";
import { setAsideUnreadable, takeBackIfReadable, UNREADABLE } from "../unreadable.ts";
import { pauseAfterVerifying } from "../verify-rate.ts";

export const DIGEST_BYTES = 32;
const FLUSHED_AT_ONCE = 8;
/** 1 TiB at the usual size of a chunk. */
export const CHUNKS_MAX = 2_097_152;
/** Names take memory. Further chunks are checked each time. */
const SOUND_MAX = 100_000;

/** Uploaded code, as chunks on this node's disk. Until `flush`, a power cut can damage a file, so each is checked before it counts. */
export class ContentStore implements Cache {
  readonly kind = "content";
  readonly unusedMsMax = CACHE_MS;
  readonly graceMs = (): number => UPLOAD_GRACE_MS;
  readonly #folder: string;
  /** The names of chunks that this process has written or checked. No crash of the machine can have come between. */
  readonly #sound = new Set<string>();
  /** The names of the chunks of contents that are on their way here, and so have no list yet. */
  readonly #coming = new Set<ReadonlySet<string>>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Keeps the chunks whose names the caller adds, until it has stored their content and calls `end`. */
  begin(): Set<string> {
    const names = new Set<string>();
    this.#coming.add(names);
    return names;
  }

  end(names: ReadonlySet<string>): void {
    this.#coming.delete(names);
  }

  /** Whether the chunk is here, and whole. */
  async has(digest: Uint8Array): Promise<boolean> {
    const path = this.#chunk(digest);
    if (this.#sound.has(nameOf(digest))) return (await fileSizeOrNull(path)) !== null;
    const chunk = await this.get(digest).catch((error: unknown) => setAsideUnreadable(path, error));
    return chunk !== null;
  }

  /** Null if the chunk is not here. One that a crash of the machine has damaged is removed. */
  async get(digest: Uint8Array): Promise<Buffer | null> {
    const chunk = await readOr(this.#chunk(digest));
    if (chunk === null || this.#sound.has(nameOf(digest))) return chunk;
    if (sha256(chunk).equals(digest)) {
      this.#noteSound(digest);
      return chunk;
    }
    await rm(this.#chunk(digest), { force: true });
    return null;
  }

  #noteSound(digest: Uint8Array): void {
    if (this.#sound.size < SOUND_MAX) this.#sound.add(nameOf(digest));
  }

  async #write(digest: Uint8Array, data: Uint8Array, freeBytesMin = 0): Promise<void> {
    if (await this.has(digest)) return;
    await write(this.#chunk(digest), data, freeBytesMin);
    this.#noteSound(digest);
  }

  /** Throws if the data does not have this digest, or cannot be written. @param freeBytesMin as for `needSpace` */
  async put(digest: Uint8Array, data: Uint8Array, freeBytesMin = 0): Promise<void> {
    if (!sha256(data).equals(digest))
      throw new Error("a chunk was corrupted in transit: its digest is wrong");
    await this.#write(digest, data, freeBytesMin);
  }

  /** Keeps the data, and returns its digest. */
  async add(data: Uint8Array): Promise<Buffer> {
    const digest = sha256(data);
    await this.#write(digest, data);
    return digest;
  }

  /** Keeps the list of a content whose chunks are all here, and returns its id. */
  async keep(digests: Uint8Array): Promise<string> {
    const id = contentId(digests);
    if ((await this.digests(id)) === null) await write(this.#list(id), digests);
    await this.touch(id);
    return id;
  }

  /** Returns once the content would outlast a power failure. */
  async flush(id: string): Promise<void> {
    // By now the kernel has written most of them. Waiting for each chunk as it comes takes several times as long.
    const waiting = [
      this.#list(id),
      ...((await this.digests(id)) ?? []).map((digest) => this.#chunk(digest)),
    ];
    waiting.push(...new Set(waiting.map(dirname)));
    const flushNext = async (): Promise<void> => {
      for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) await syncToDisk(path);
    };
    await Promise.all(Array.from({ length: FLUSHED_AT_ONCE }, flushNext));
  }

  /** Notes that somebody uses the content now. */
  async touch(id: string): Promise<void> {
    const now = new Date();
    await ifExists(utimes(this.#list(id), now, now));
  }

  async lastUses(): Promise<ReadonlyMap<string, number>> {
    return new Map(
      [...(await readLastUses(join(this.#folder, "lists")))].filter(([name]) => !name.includes(".")),
    );
  }

  readonly check: CopyCheck = async (id, { verify, signal }) => {
    const digests = await this.digests(id);
    for (const digest of digests ?? []) takeBackIfReadable(this.#chunk(digest));
    for (const digest of verify ? (digests ?? []) : []) {
      this.#sound.delete(nameOf(digest));
      const chunk = await this.get(digest).catch((error: unknown) =>
        setAsideUnreadable(this.#chunk(digest), error),
      );
      await pauseAfterVerifying(chunk?.length ?? 0, signal);
    }
    return digests !== null && (await this.bytes(digests)) !== null;
  };

  /** Removes contents, and the chunks that no other content has. */
  async deleteStored(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    const gone: Buffer[] = [];
    for (const id of ids) {
      for (const digest of (await this.digests(id).catch(() => null)) ?? []) gone.push(digest);
      await rm(this.#list(id), { force: true });
    }
    const needed = await this.#needed();
    for (const digest of gone)
      if (!needed.has(nameOf(digest))) await rm(this.#chunk(digest), { force: true });
  }

  /** Removes chunks older than this time (Unix ms) that belong to no content, such as those of broken transfers. */
  async removeStrays(time: number): Promise<void> {
    const needed = await this.#needed();
    for (const folder of await listNames(join(this.#folder, "chunks")))
      for (const name of await listNames(join(this.#folder, "chunks", folder))) {
        if (needed.has(basename(name, UNREADABLE))) continue;
        const path = join(this.#folder, "chunks", folder, name);
        const found = await ifExists(stat(path));
        if (found !== null && found.mtimeMs < time) await rm(path, { force: true });
      }
  }

  /** The digests of all chunks of a content, in order. Null if it is not here. A list that a crash has damaged is removed. */
  async digests(id: string): Promise<readonly Buffer[] | null> {
    const list = await readOr(this.#list(id));
    if (list === null || contentId(list) === id) return list && digestsIn(list);
    await rm(this.#list(id), { force: true });
    return null;
  }

  /** The size of a content; null if one of its chunks is not here. */
  async bytes(digests: readonly Uint8Array[]): Promise<number | null> {
    let sum = 0;
    for (const digest of digests) {
      const size = await fileSizeOrNull(this.#chunk(digest));
      if (size === null) return null;
      sum += size;
    }
    return sum;
  }

  /** The names of the chunks that belong to a content, or to one that is on its way. Throws if a list cannot be read. */
  async #needed(): Promise<ReadonlySet<string>> {
    const names = new Set<string>();
    for (const id of (await listNames(join(this.#folder, "lists"))).filter((name) =>
      /^[0-9a-f]{64}$/.test(name),
    ))
      for (const digest of (await this.digests(id)) ?? []) names.add(nameOf(digest));
    return new Set([names, ...this.#coming].flatMap((some) => [...some]));
  }

  #chunk(digest: Uint8Array): string {
    const name = nameOf(digest);
    return join(this.#folder, "chunks", name.slice(0, 2), name);
  }

  #list(id: string): string {
    if (!/^[0-9a-f]{64}$/.test(id)) throw new Error(`${JSON.stringify(id)} is not a valid content id`);
    return join(this.#folder, "lists", id);
  }
}

export function nameOf(digest: Uint8Array): string {
  return Buffer.from(digest).toString("hex");
}

/** The id of a content, by the digests of its chunks. */
export function contentId(digests: Uint8Array): string {
  return sha256(digests).toString("hex");
}

/** Throws for a list that is damaged or too long. */
export function digestsIn(list: Buffer): readonly Buffer[] {
  const count = list.length / DIGEST_BYTES;
  if (!Number.isInteger(count))
    throw new Error(`the list of digests has an invalid length: ${list.length} bytes`);
  if (count > CHUNKS_MAX)
    throw new Error(`the upload has ${count} chunks; at most ${CHUNKS_MAX} are allowed`);
  return Array.from({ length: count }, (_, nth) =>
    list.subarray(nth * DIGEST_BYTES, (nth + 1) * DIGEST_BYTES),
  );
}

function sha256(data: Uint8Array): Buffer {
  return createHash("sha256").update(data).digest();
}

async function write(path: string, data: Uint8Array, freeBytesMin = 0): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  needSpace(dirname(path), data.length, freeBytesMin);
  // Two callers may write the same chunk.
  const draft = `${path}.${process.pid}.${(drafts += 1)}`;
  try {
    await writeFile(draft, data, { mode: 0o600 });
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
}

let drafts = 0;

async function fileSizeOrNull(path: string): Promise<number | null> {
  return ifExists(stat(path).then(({ size }) => size));
}

async function readOr(path: string): Promise<Buffer | null> {
  return ifExists(readFile(path));
}
