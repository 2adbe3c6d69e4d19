import { existsSync, statSync, utimesSync } from "node:fs";
import { mkdir, rename } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { unlessAborted } from "../../../runtime/unless-aborted.ts";
import { PRIVATE_FOLDER_NAME } from "../../../launch/layout.ts";
import { CACHE_MS } from "../../../model/job/retention.ts";
import { PREFETCHED_MS, type Cache } from "../../artifacts/cache.ts";
import { readLastUses } from "../../artifacts/last-uses.ts";
import { PLACED } from "../../artifacts/trees/placed-blocks.ts";
import { UNCREATABLE_FILE } from "../../artifacts/trees/read-only-file.ts";
import type { WantedData } from "../part/job-storage.ts";
import { READY, refuseForFullDisk, type Readiness } from "../part/hooks/hook.ts";
import type { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import { fetchFromAnyNode, type OtherNodes } from "../../artifacts/cached-copies.ts";
import { removeFolder } from "../../artifacts/remove-folder.ts";
import { isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { VERIFY_EVERY_MS } from "../../artifacts/audit.ts";
import { DamageMark, type Unpacked } from "../../artifacts/trees/verify-unpacked.ts";
import { canMount } from "../../executor/processes/own-mounts.ts";
import { bringTarData } from "./blobs/bring-tar-data.ts";

interface Coming {
  readonly end: Promise<Readiness>;
  readonly listeners: Set<(bytes: number) => void>;
}

/** The data sets and environments that jobs of this node read. Each version is unpacked once, for all of them. */
export class DataSets implements Cache {
  readonly unusedMsMax = CACHE_MS;
  readonly prefetchedMs = PREFETCHED_MS;
  readonly kind = "unpacked";
  readonly #folder: string;
  readonly #contents: BlobStore;
  readonly #transfers: Transfers;
  readonly #others: OtherNodes;
  /** Of the private trees that were checked since the daemon started. */
  readonly #owners = new Map<string, string>();
  readonly #coming = new Map<string, Coming>();
  /** Those that are being prefetched, and that no job has asked for meanwhile. */
  readonly #unused = new Set<string>();
  /** By folder. */
  readonly #verifiedAtMs = new Map<string, number>();

  constructor(folder: string, contents: BlobStore, transfers: Transfers, others: OtherNodes) {
    this.#folder = folder;
    this.#contents = contents;
    this.#transfers = transfers;
    this.#others = others;
  }

  has(id: string): boolean {
    return this.listFolders(id).some(existsSync);
  }

  /** Where the data set may be. */
  listFolders(id: string): readonly string[] {
    return ["", PRIVATE_FOLDER_NAME].map((below) => join(this.#folder, below, id));
  }

  /** Unpacks a data set unless it is here. Several callers share one download. */
  async bring(wanted: WantedData, signal: AbortSignal): Promise<Readiness> {
    const { content, owner, isPrivate = owner !== undefined, onBytes } = wanted;
    const unpacked = this.#locate(content.id, isPrivate);
    const place = unpacked.folder;
    if (wanted.isPrefetch !== true) this.#unused.delete(content.id);
    try {
      await mkdir(this.#folder, { recursive: true, mode: 0o711 });
      await mkdir(dirname(place), { recursive: true, mode: 0o700 });
    } catch (error) {
      return {
        kind: "refused",
        reason: `${describe(wanted.name, owner)} cannot be unpacked: ${errorMessage(error)}`,
      };
    }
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
      // No other caller may begin a repair between the look at `#coming` and this one's entry there.
      if (wanted.isPrefetch !== true) utimesSync(place, new Date(), new Date());
      if (owner === this.#owners.get(content.id) && !this.#isDamaged(unpacked)) return READY;
    }
    const listeners = new Set([onBytes]);
    const tell = (bytes: number): void => listeners.forEach((listener) => listener(bytes));
    const shared = { ...wanted, onBytes: tell };
    const end =
      content.tree || owner !== undefined
        ? this.#bringTree(shared, unpacked, signal)
        : bringTarData(this.#contents, shared, place, signal);
    this.#coming.set(content.id, { end, listeners });
    return end.finally(() => this.#coming.delete(content.id));
  }

  /** The same before a job needs it. Until one does, it counts as the least recently used, and soon expires. */
  async prefetch(wanted: WantedData, signal: AbortSignal): Promise<Readiness> {
    const { content, owner, isPrivate = owner !== undefined } = wanted;
    const { folder } = this.#locate(content.id, isPrivate);
    const lastUse = new Date(Date.now() - CACHE_MS + PREFETCHED_MS);
    const usedAtMs = statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (usedAtMs < lastUse.getTime() && !this.#coming.has(content.id)) this.#unused.add(content.id);
    const readiness = await this.bring({ ...wanted, isPrefetch: true }, signal);
    if (this.#unused.delete(content.id))
      for (const path of [folder, `${folder}.new`]) if (existsSync(path)) utimesSync(path, lastUse, lastUse);
    return readiness;
  }

  /** Reads the versions that are new or were not read for a week, the last used first. The next job has damaged files fetched again. */
  async verify(log: Logger, signal: AbortSignal): Promise<void> {
    for (const [folder, atMs] of this.#verifiedAtMs)
      if (performance.now() - atMs > VERIFY_EVERY_MS) this.#verifiedAtMs.delete(folder);
    const uses = [...(await this.lastUses())].toSorted(([, a], [, b]) => b - a);
    for (const unpacked of uses.flatMap(([id]) => [this.#locate(id, false), this.#locate(id, true)])) {
      const { id, folder } = unpacked;
      if (this.#verifiedAtMs.has(folder) || !existsSync(folder) || !(await this.#transfers.hasRoot(id)))
        continue;
      try {
        if (!(await this.#transfers.verifyUnpacked(unpacked, signal)))
          log(
            `files in ${folder} are damaged, and will be fetched again for the next job: look for disk errors in dmesg`,
            "warn",
          );
        this.#verifiedAtMs.set(folder, performance.now());
      } catch (error) {
        signal.throwIfAborted();
        log(`cannot verify ${folder}: ${errorMessage(error)}`, "warn");
      }
    }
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

  #locate(id: string, isPrivate: boolean): Unpacked {
    const folder = join(this.#folder, isPrivate ? PRIVATE_FOLDER_NAME : "", id);
    return { id, folder, name: `${id}${isPrivate ? ".private" : ""}${PLACED}` };
  }

  #isDamaged(unpacked: Unpacked): boolean {
    return new DamageMark(this.#transfers.store, unpacked).exists();
  }

  async #bringTree(
    { name, content, owner, gang, isPrefetch = false, onBytes }: WantedData,
    unpacked: Unpacked,
    signal: AbortSignal,
  ): Promise<Readiness> {
    const { id } = content;
    // Only a read-only mount stops a job that has the daemon's user.
    const target = { ...unpacked, owner, mayLink: canMount() };
    let fault: unknown = null;
    const fromAnyNode = (fetch: (from: readonly string[]) => Promise<void>): Promise<void> =>
      (isPrefetch ? fetch(content.nodes) : fetchFromAnyNode(this.#others, content, signal, fetch)).catch(
        (error: unknown) => Promise.reject((fault = error)),
      );
    try {
      await fromAnyNode((from) =>
        this.#transfers.fetch({ id, from, gang, isPrefetch, manifestOnly: true }, { signal }),
      );
      const wanted = { id, gang, name: target.name, bytes: content.bytes, isPrefetch };
      const fill = () =>
        fromAnyNode((from) => this.#transfers.fillFiles({ ...wanted, from }, { signal, onBytes }));
      await this.#transfers.unpack(target, fill, { signal, onBytes });
      if (owner !== undefined) this.#owners.set(id, owner);
      return READY;
    } catch (error) {
      const isOfFetch = error === fault && (error as Error).name !== UNCREATABLE_FILE;
      const isOutage = isOfFetch && !isDiskFull(error);
      // Otherwise the next try goes on with the files that have come.
      if (!signal.aborted && !isOutage) await this.deleteStored([`${id}.new`]).catch(() => undefined);
      const reason = `${describe(name, owner)} cannot be ${isOfFetch ? "fetched" : "unpacked"}: ${errorMessage(error)}`;
      if (isDiskFull(error)) return refuseForFullDisk(reason);
      return { kind: "refused", reason, ...(isOutage && { outage: "code" }) };
    }
  }
}

function describe(name: string, owner: string | undefined): string {
  return `the ${owner === undefined ? "data set" : "environment"} ${name}`;
}
