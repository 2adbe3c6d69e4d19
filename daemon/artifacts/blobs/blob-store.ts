import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { CallError } from "../../mesh/call-error.ts";
import type { Code } from "../../../model/job/job.ts";
import type { Content } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { PutContentInput__Output } from "../../../proto/gen/gpumesh/v1/PutContentInput.ts";
import type { PutContentOutput } from "../../../proto/gen/gpumesh/v1/PutContentOutput.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { fetchFromAnyNode } from "../cached-copies.ts";
import { Receipts } from "../receipts.ts";
import { makeSecondCopy, type StorageMesh } from "../second-copy.ts";
import { CHUNKS_MAX, DIGEST_BYTES, ContentStore, digestsIn, nameOf } from "./content-store.ts";
import { fetchContent, type ContentSources } from "./fetch-content.ts";

/** A node of the same gang asks for a chunk that may still be on its way here. */
const COMING_MS_MAX = 10_000;
const LOOK_EVERY_MS = 50;
const DIGESTS_A_PIECE = 8_192;

interface BlobStoreOptions extends StorageMesh {
  readonly folder: string;
  /** As `CopySpace.measureFreeBytesMin`. */
  readonly measureFreeBytesMin: () => number;
}

type StoredContent = Code & { readonly nodes: string[] } & Content;

/** An answer that the sender has to correct. */
export class WrongContent extends Error {}

/** Stores what is uploaded in chunks, serves it to other nodes, and fetches the chunks that this node needs. */
export class BlobStore {
  readonly #options: BlobStoreOptions;
  readonly #store: ContentStore;
  /** Those that this node is getting. */
  readonly #coming = new Map<string, number>();

  constructor(options: BlobStoreOptions) {
    this.#options = options;
    this.#store = new ContentStore(options.folder);
  }

  /** Answers a sender's messages until its content is stored here and on a second node. */
  async *take(
    messages: AsyncIterable<PutContentInput__Output>,
    receipts = new Receipts(undefined),
  ): AsyncGenerator<PutContentOutput, void> {
    const digests: Buffer[] = [];
    const asked: Buffer[] = [];
    const freeBytesMin = this.#options.measureFreeBytesMin();
    const known = this.#store.begin();
    try {
      for await (const { digest, data, complete } of this.#expandLists(messages, receipts)) {
        if (digest) {
          if (digest.length !== DIGEST_BYTES) throw new WrongContent(`a digest has ${digest.length} bytes`);
          digests.push(digest);
          const isNew = !known.has(nameOf(digest));
          known.add(nameOf(digest));
          const wanted = isNew && !(receipts.has(nameOf(digest)) && (await this.#store.has(digest)));
          if (wanted) asked.push(digest);
          yield { wanted };
        } else if (data) {
          const expected = asked.shift();
          if (expected === undefined) throw new WrongContent("received a chunk that was not requested");
          await this.#store.put(expected, data, freeBytesMin);
          receipts.add(nameOf(expected));
        } else if (complete === true) {
          if (asked.length > 0) throw new WrongContent(`${asked.length} chunks did not arrive`);
          const stored = await this.#stored(digests);
          receipts.add(stored.id);
          yield { stored };
          return;
        }
      }
    } finally {
      this.#store.end(known);
    }
  }

  /** Replaces each `digestList` by the digests in it. */
  async *#expandLists(
    messages: AsyncIterable<PutContentInput__Output>,
    receipts: Receipts,
  ): AsyncGenerator<PutContentInput__Output, void> {
    let count = 0;
    for await (const message of messages) {
      const { digestList } = message;
      if (digestList === undefined) {
        yield message;
        continue;
      }
      const isSent = digestList.length === DIGEST_BYTES && receipts.has(nameOf(digestList));
      const list = isSent ? await this.#store.get(digestList) : null;
      if (list === null) throw new WrongContent("a list of digests did not arrive");
      count += list.length / DIGEST_BYTES;
      if (count > CHUNKS_MAX) throw new WrongContent(`the upload has more than ${CHUNKS_MAX} chunks`);
      for (const digest of digestsIn(list)) {
        // A digest that is known already costs no I/O, which would let the daemon's other work have a turn.
        await shareThread();
        yield { input: "digest", digest };
      }
    }
  }

  async has(id: string): Promise<boolean> {
    return (await this.#store.digests(id)) !== null;
  }

  /** The chunks with these digests, or for none the list of all digests. Ends early if one is not here. */
  async *read(id: string, wanted: readonly Buffer[], signal: AbortSignal): AsyncGenerator<Buffer, void> {
    if (wanted.length === 0) {
      const digests = await this.#store.digests(id);
      if (digests === null) throw new WrongContent(`this node has no copy of ${id}`);
      for (let at = 0; at < digests.length; at += DIGESTS_A_PIECE)
        yield Buffer.concat(digests.slice(at, at + DIGESTS_A_PIECE));
    }
    for (const digest of wanted) {
      const chunk = await this.#chunk(id, digest, signal);
      if (chunk === null) throw new WrongContent(`this node does not have all of ${id}`);
      yield chunk;
    }
  }

  /** Keeps a content that another node has. */
  async keep(id: string, from: string, signal: AbortSignal): Promise<void> {
    await this.bring(id, { holders: [from], gang: [] }, signal);
    await this.#store.flush(id);
  }

  /** Gets what this node lacks of a content, and returns its chunks in order. */
  async bring(
    id: string,
    sources: Omit<ContentSources, "self">,
    signal: AbortSignal,
    onBytes?: (bytes: number) => void,
  ): Promise<AsyncIterable<Buffer>> {
    const { self, peers, measureFreeBytesMin } = this.#options;
    this.#coming.set(id, (this.#coming.get(id) ?? 0) + 1);
    try {
      await this.#store.touch(id);
      const get = (): Promise<readonly Buffer[]> =>
        fetchContent(
          { store: this.#store, peers, freeBytesMin: measureFreeBytesMin() },
          id,
          { self, ...sources },
          signal,
          onBytes,
        );
      return this.#whole(await get(), get);
    } finally {
      const others = (this.#coming.get(id) ?? 1) - 1;
      if (others === 0) this.#coming.delete(id);
      else this.#coming.set(id, others);
    }
  }

  /** The same for what a user has uploaded, which other nodes may have cached. */
  bringUpload(
    upload: Code,
    gang: readonly string[],
    signal: AbortSignal,
    onBytes: (bytes: number) => void,
  ): Promise<AsyncIterable<Buffer>> {
    return fetchFromAnyNode(this.#options, upload, signal, (holders) =>
      this.bring(upload.id, { holders, gang }, signal, onBytes),
    );
  }

  /** What this node has fetched. A crash of the machine may have damaged a chunk since then, which is fetched again. */
  async *#whole(
    digests: readonly Buffer[],
    fetchAgain: () => Promise<unknown>,
  ): AsyncGenerator<Buffer, void> {
    for (const digest of digests) {
      let chunk = await this.#store.get(digest);
      if (chunk === null) {
        await fetchAgain();
        chunk = await this.#store.get(digest);
      }
      if (chunk === null) throw new WrongContent(`chunk ${nameOf(digest)} was lost while it was needed`);
      yield chunk;
    }
  }

  get chunks(): ContentStore {
    return this.#store;
  }

  async #stored(digests: readonly Buffer[]): Promise<StoredContent> {
    const id = await this.#store.keep(Buffer.concat(digests));
    const bytes = await this.#store.bytes(digests);
    // The sender tries again, and is then asked for it.
    if (bytes === null)
      throw new CallError(status.UNAVAILABLE, "a stored chunk was deleted during the upload");
    await this.#store.flush(id);
    const request = { id, from: this.#options.self };
    return {
      id,
      bytes,
      nodes: await makeSecondCopy(this.#options, id, "peer.keepContent", request),
    };
  }

  async #chunk(id: string, digest: Buffer, signal: AbortSignal): Promise<Buffer | null> {
    const until = performance.now() + COMING_MS_MAX;
    for (;;) {
      const chunk = await this.#store.get(digest);
      if (chunk !== null || !this.#coming.has(id) || performance.now() > until) return chunk;
      await sleep(LOOK_EVERY_MS, undefined, { signal });
    }
  }
}
