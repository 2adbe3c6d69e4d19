import { existsSync } from "node:fs";
import { chown, mkdir, rename, utimes } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { PRIVATE_FOLDER_NAME } from "../../../scheduler/launch/layout.ts";
import { CACHE_MS, type Cache } from "../../artifacts/cache.ts";
import { readLastUses } from "../../artifacts/last-uses.ts";
import { PLACED } from "../../artifacts/trees/placed-blocks.ts";
import type { WantedData } from "../part/job-storage.ts";
import { READY, type Readiness } from "../part/hooks/hook.ts";
import { runAs } from "../../executor/run-as.ts";
import type { BlobStore } from "../../artifacts/legacy/blob-store.ts";
import { fetchFromAnyNode, type OtherNodes } from "../../artifacts/cached-copies.ts";
import { removeFolder } from "../../artifacts/remove-folder.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import { untar } from "../../artifacts/untar.ts";
import { publishFolder } from "../../artifacts/publish-folder.ts";

/** The files are read-only, so a job cannot change by mistake what others read too. */
const UNPACK = `umask 022; tar -x --no-same-owner --no-same-permissions -f - && chmod -R a-w,a+rX .`;

interface Coming {
  readonly end: Promise<Readiness>;
  readonly listeners: Set<(bytes: number) => void>;
}

/** The data sets and environments that jobs of this node read. Each version is unpacked once, for all of them. */
export class DataSets implements Cache {
  readonly unusedMsMax = CACHE_MS;
  readonly kind = "unpacked";
  readonly #folder: string;
  readonly #contents: BlobStore;
  readonly #transfers: Transfers;
  readonly #others: OtherNodes;
  /** Of the private trees that were checked since the daemon started. */
  readonly #owners = new Map<string, string>();
  readonly #coming = new Map<string, Coming>();

  constructor(folder: string, contents: BlobStore, transfers: Transfers, others: OtherNodes) {
    this.#folder = folder;
    this.#contents = contents;
    this.#transfers = transfers;
    this.#others = others;
  }

  has(id: string): boolean {
    return ["", PRIVATE_FOLDER_NAME].some((below) => existsSync(join(this.#folder, below, id)));
  }

  /** Unpacks a data set unless it is here. Several callers share one download. */
  async bring(wanted: WantedData, signal: AbortSignal): Promise<Readiness> {
    const { content, owner, isPrivate = owner !== undefined, onBytes } = wanted;
    const place = join(this.#folder, isPrivate ? PRIVATE_FOLDER_NAME : "", content.id);
    for (;;) {
      const coming = this.#coming.get(content.id);
      if (coming === undefined) break;
      coming.listeners.add(onBytes);
      await unlessAborted(coming.end, signal);
      coming.listeners.delete(onBytes);
      // The other caller may have given up. Then this one goes on.
      signal.throwIfAborted();
    }
    if (existsSync(place)) {
      const now = new Date();
      await utimes(place, now, now);
      if (owner === this.#owners.get(content.id)) return READY;
    }
    const listeners = new Set([onBytes]);
    const tell = (bytes: number): void => listeners.forEach((listener) => listener(bytes));
    const shared = { ...wanted, onBytes: tell };
    const end =
      content.tree || owner !== undefined
        ? this.#bringTree(shared, place, signal)
        : this.#bringTar(shared, place, signal);
    this.#coming.set(content.id, { end, listeners });
    return end.finally(() => this.#coming.delete(content.id));
  }

  async lastUses(): Promise<ReadonlyMap<string, number>> {
    const uses = await readLastUses(this.#folder);
    uses.delete(PRIVATE_FOLDER_NAME);
    for (const [name, at] of await readLastUses(join(this.#folder, PRIVATE_FOLDER_NAME)))
      uses.set(name, Math.max(at, uses.get(name) ?? 0));
    return new Map([...uses].filter(([name]) => !this.#coming.has(name.split(".", 1)[0] ?? "")));
  }

  async deleteStored(names: readonly string[]): Promise<void> {
    for (const below of ["", PRIVATE_FOLDER_NAME])
      for (const name of names) {
        const path = join(this.#folder, below, name);
        const removed = `${path}.${Date.now()}`;
        // No job may find it half removed.
        await ifExists(rename(path, removed));
        await removeFolder(removed);
      }
  }

  async #makeParents(place: string): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o711 });
    await mkdir(dirname(place), { recursive: true, mode: 0o700 });
  }

  async #bringTree(
    { name, content, owner, gang, onBytes }: WantedData,
    folder: string,
    signal: AbortSignal,
  ): Promise<Readiness> {
    const { id } = content;
    const subject = `the ${owner === undefined ? "data set" : "environment"} ${name}`;
    const target = {
      id,
      owner,
      folder,
      name: `${id}${dirname(folder) === this.#folder ? "" : ".private"}${PLACED}`,
    };
    let fault: unknown = null;
    const fromAnyNode = (fetch: (from: readonly string[]) => Promise<void>): Promise<void> =>
      fetchFromAnyNode(this.#others, content, signal, fetch).catch((error: unknown) =>
        Promise.reject((fault = error)),
      );
    try {
      await this.#makeParents(folder);
      await fromAnyNode((from) => this.#transfers.fetch({ id, from, gang, manifestOnly: true }, { signal }));
      const wanted = { id, gang, name: target.name, bytes: content.bytes, isCache: true };
      const fill = () =>
        fromAnyNode((from) => this.#transfers.fillFiles({ ...wanted, from }, { signal, onBytes }));
      await this.#transfers.unpack(target, fill, { signal });
      if (owner !== undefined) this.#owners.set(id, owner);
      return READY;
    } catch (error) {
      const isOutage = error === fault && !isDiskFull(error);
      // Otherwise the next try goes on with the files that have come.
      if (!signal.aborted && !isOutage) await this.deleteStored([`${id}.new`]).catch(() => undefined);
      const reason = `${subject} cannot be ${error === fault ? "fetched" : "unpacked"}: ${errorMessage(error)}`;
      return { kind: "refused", reason, ...(isOutage && { outage: "code" }) };
    }
  }

  /** For a data set that was put before format 3, or with `putContent`. */
  async #bringTar(
    { name, content, gang, onBytes }: WantedData,
    place: string,
    signal: AbortSignal,
  ): Promise<Readiness> {
    let chunks: AsyncIterable<Buffer>;
    try {
      chunks = await this.#contents.bringUpload(content, gang, signal, onBytes);
    } catch (error) {
      const reason = `the data set ${name} cannot be fetched: ${errorMessage(error)}`;
      return { kind: "refused", reason, outage: "code" };
    }
    // An interrupted call leaves nothing under the final name.
    const draft = `${place}.new`;
    try {
      await removeFolder(draft);
      await this.#makeParents(place);
      await mkdir(draft, { mode: 0o755 });
      await unpack(chunks, draft, signal);
      await publishFolder(draft, place);
      return READY;
    } catch (error) {
      await removeFolder(draft).catch(() => undefined);
      return { kind: "refused", reason: `the data set ${name} cannot be unpacked: ${errorMessage(error)}` };
    }
  }
}

/**
 * Root unpacks as nobody. The files come from users who submit jobs, and could otherwise be devices, or programs that run
 * as root.
 */
async function unpack(chunks: AsyncIterable<Buffer>, folder: string, signal: AbortSignal): Promise<void> {
  const as = runAs(process.getuid?.() === 0 ? "nobody" : undefined);
  if (as.kind === "refused") throw new Error(as.reason);
  const user = as.kind === "user" ? as.user : null;
  if (user !== null) await chown(folder, user.uid, user.gid);
  await untar(chunks, { script: UNPACK, cwd: folder, user }, signal);
}

async function unlessAborted(work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  const aborted = Promise.withResolvers<void>();
  const abort = (): void => aborted.resolve();
  signal.addEventListener("abort", abort, { once: true });
  await Promise.race([work, aborted.promise]).finally(() => signal.removeEventListener("abort", abort));
}
