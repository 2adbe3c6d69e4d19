import { setTimeout as sleep } from "node:timers/promises";
import { entryKey } from "../agent/ledger.ts";
import { findFiles } from "../artifacts/results/find-files.ts";
import type { CheckpointLocation } from "../agent/part/job-storage.ts";
import { files } from "../guarded-fs/files.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import { reportCheckpoint } from "./report-checkpoint.ts";
import { isKnownLog } from "./save-detector.ts";

const LOOK_EVERY_MS = 30_000;
/** Listing a remote directory is slow, and may cost money. It takes at most this share of the time. */
const LOOK_SHARE = 0.01;

/**
 * A checkpoint directory that the nodes share is not copied. But preemption, requeuing and resuming depend on when an attempt
 * has last saved there, so its first node tells the leader.
 */
export class SharedDirectories {
  readonly #mesh: MeshAccess;
  readonly #ending: AbortSignal;
  readonly #watches = new Map<string, AbortController>();

  constructor(mesh: MeshAccess, ending: AbortSignal) {
    this.#mesh = mesh;
    this.#ending = ending;
  }

  watch(place: CheckpointLocation): void {
    if (place.entry.partIndex > 0 || this.#watches.has(entryKey(place.entry))) return;
    const over = new AbortController();
    this.#watches.set(entryKey(place.entry), over);
    const signal = AbortSignal.any([over.signal, this.#ending]);
    const repeat = async (): Promise<never> => {
      for (let [known, tookMs] = [0, 0]; ;) {
        await sleep(Math.max(LOOK_EVERY_MS, tookMs / LOOK_SHARE), undefined, { signal });
        const begunAt = performance.now();
        known = await this.#report(place, known).catch(() => known);
        tookMs = performance.now() - begunAt;
      }
    };
    repeat().catch(() => undefined);
  }

  async finish(place: CheckpointLocation): Promise<void> {
    const { entry } = place;
    this.#watches.get(entryKey(entry))?.abort();
    this.#watches.delete(entryKey(entry));
    if (entry.partIndex === 0 && entry.kind === "started") await this.#report(place, 0);
  }

  /** Returns the time of the newest save, which it reports if that is later than the known one. */
  async #report({ entry, folder, user }: CheckpointLocation, known: number): Promise<number> {
    if ((await files.look(folder)) === null) return known;
    const { number: attempt, placedAt, from } = entry.attempt;
    let at = 0;
    for await (const found of findFiles({ path: folder }, user))
      for (const { path, changedAtMs } of found) if (!isKnownLog(path)) at = Math.max(at, changedAtMs);
    if (at > Math.max(known, placedAt, from?.at ?? 0))
      await reportCheckpoint(this.#mesh, entry, { step: { name: entryKey(entry), at, attempt, parts: [] } });
    return at;
  }
}
