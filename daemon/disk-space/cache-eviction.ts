import type { Cache } from "../artifacts/cache.ts";
import type { GateClient } from "./gate-client.ts";

/** A job may be about to use files that are younger. */
export const GRACE_MS_MIN = 60_000;
const SEEN_MS_MAX = 3_600_000;

interface Entry {
  readonly cache: Cache;
  readonly id: string;
  readonly usedAtMs: number;
}

interface Clocks {
  readonly wallMs: () => number;
  readonly monotonicMs: () => number;
}

/** Deletes unneeded uploads, checkpoints and images: by age, and the least recently used first while space is short. */
export class CacheEviction {
  readonly #caches: readonly Cache[];
  readonly #gate: Pick<GateClient, "decide">;
  readonly #clocks: Clocks;
  /** When this daemon first saw each use. A grace period counts from then, so that no wrong clock ends it. */
  readonly #seen = new Map<
    Cache,
    ReadonlyMap<string, { readonly usedAtMs: number; readonly atMs: number }>
  >();

  constructor(
    caches: readonly Cache[],
    gate: Pick<GateClient, "decide">,
    clocks: Clocks = { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
  ) {
    this.#caches = caches;
    this.#gate = gate;
    this.#clocks = clocks;
  }

  async evictOld(cache: Cache): Promise<void> {
    const oldMs = this.#clocks.wallMs() - cache.unusedMsMax;
    await this.#delete(
      cache,
      (await this.#list(cache)).filter(({ usedAtMs }) => usedAtMs < oldMs),
      false,
    );
  }

  /** Deletes all that is prefetched and unused, even if a job waits for it. */
  async evictPrefetched(): Promise<void> {
    for (const cache of this.#caches) {
      if (cache.prefetchedMs === undefined) continue;
      const newestMs = this.#clocks.wallMs() - cache.unusedMsMax + cache.prefetchedMs;
      const entries = (await this.#list(cache)).filter(({ usedAtMs }) => usedAtMs <= newestMs);
      await this.#delete(cache, entries, true);
    }
  }

  /** Evicts from each cache with folders of its own while one of their disks is short. */
  async evictFromOwnDisks(isShort: (folder: string) => Promise<boolean>): Promise<void> {
    for (const cache of this.#caches) {
      if (cache.ownFolders === undefined) continue;
      // A node without images may have no engine to ask.
      const uses = await cache.lastUses();
      if (uses.size === 0) continue;
      for (const folder of await cache.ownFolders()) await this.evictWhile(() => isShort(folder), [cache]);
    }
  }

  async evictWhile(isShort: () => Promise<boolean>, caches = this.#caches): Promise<void> {
    // An unpacked data set keeps its blocks, so these are free only in the second round.
    for (let round = 0; round < 2; round++) {
      const entries = await Promise.all(
        caches.map(async (cache) => this.#permitted(cache, await this.#list(cache, true), true)),
      );
      for (const entry of entries.flat().toSorted((a, b) => a.usedAtMs - b.usedAtMs)) {
        if (!(await isShort())) return;
        await this.#delete(entry.cache, [entry], true);
      }
    }
  }

  /** Without a grace period, for files that no command is about to name. */
  async evictNow(cache: Cache, isChosen: (id: string) => boolean): Promise<void> {
    const entries = Array.from(await cache.lastUses(), ([id, usedAtMs]) => ({ cache, id, usedAtMs }));
    await this.#delete(
      cache,
      entries.filter(({ id }) => isChosen(id)),
      false,
    );
  }

  /** Those whose grace period is over. */
  async #list(cache: Cache, isDiskShort = false): Promise<readonly Entry[]> {
    const [uses, nowMs] = [await cache.lastUses(), this.#clocks.monotonicMs()];
    const seen = new Map(
      uses.entries().map(([id, usedAtMs]) => {
        const before = this.#seen.get(cache)?.get(id);
        return [id, before?.usedAtMs === usedAtMs ? before : { usedAtMs, atMs: nowMs }] as const;
      }),
    );
    this.#seen.set(cache, seen);
    const entries: Entry[] = [];
    for (const [id, { usedAtMs, atMs }] of seen) {
      const graceMs = (await cache.graceMs?.(id, isDiskShort)) ?? GRACE_MS_MIN;
      // A daemon that restarts every night must get to the end of a long one.
      const isSeenLongEnough = cache.kind !== "content" || nowMs - atMs >= Math.min(graceMs, SEEN_MS_MAX);
      if (isSeenLongEnough && this.#clocks.wallMs() - usedAtMs >= graceMs)
        entries.push({ cache, id, usedAtMs });
    }
    return entries;
  }

  async #permitted({ kind }: Cache, entries: readonly Entry[], isUrgent: boolean): Promise<readonly Entry[]> {
    if (kind === null) return entries;
    const verdicts = await this.#gate.decide(
      entries.map(({ id, usedAtMs }) => ({ kind, id, usedAtMs: Math.floor(usedAtMs), isUrgent })),
    );
    return entries.filter(({ id }) => verdicts.get(id)?.kind === "delete");
  }

  async #delete(cache: Cache, entries: readonly Entry[], isUrgent: boolean): Promise<void> {
    const permitted = await this.#permitted(cache, entries, isUrgent);
    if (permitted.length === 0) return;
    // A job or a repair may have taken one up since the verdict.
    const uses = await cache.lastUses();
    await cache.deleteStored(permitted.flatMap(({ id, usedAtMs }) => (uses.get(id) === usedAtMs ? id : [])));
  }
}
