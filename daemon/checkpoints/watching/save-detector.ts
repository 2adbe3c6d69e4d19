import { isKnownLog } from "../../../transfer/save-names.ts";
import { signature, type Listing, type Scanned } from "../../artifacts/trees/scan-folder.ts";
import { holdsWeights } from "./save-count.ts";

/** A file that grows by more within this time is being saved. */
const LOG_GROWTH = { bytes: 1e6, ms: 3_000 };
/** A binary file that grows slowly is a slow save at first, and a log after this time. */
const SLOW_SAVE_MS_MAX = 20_000;
/** A small file that is rewritten so often without a new mark only shows progress. */
export const STATUS_REWRITES = 3;
/** So does one that is rewritten for so long, without a longer gap. */
const BUSY = { forMs: 5_000, gapMs: 1_500 };
const SAMPLES_PER_SCAN_MAX = 10_000;

/** Stands for the first `size` bytes of a file; null if it cannot be read. */
export type Sampler = (
  path: string,
  size: number,
) => { readonly digest: string; readonly isText: boolean } | null;

interface Tracked {
  readonly scanned: Scanned;
  readonly digest: string | undefined;
  /** When it was created or rewritten. */
  readonly begunAt: number;
  /** Its size at the beginning of the present period of `LOG_GROWTH`. */
  readonly period: { readonly at: number; readonly size: number };
  /** How often it was rewritten while the mark had this time. */
  readonly rewrites: { readonly markedAt: number; readonly count: number };
  /** Since when it has been rewritten again and again. */
  readonly busySince: number;
  /** Its ctime when it was last seen to be created or rewritten. Since then it has only grown. */
  readonly rewrittenAtMs: number;
  readonly isLog: boolean;
}

/**
 * Tells saves from logging in successive scans of a checkpoint directory. A save is a burst of creates, renames, deletes,
 * rewrites and fast growth. A log grows slowly, or is small and rewritten all the time. These guesses only choose the moment
 * of a snapshot.
 */
export class SaveDetector {
  readonly #sample: Sampler;
  /** Of a million new files, most are alike, and share a value: they were rewritten at their ctime. */
  readonly #tracked = new Map<string, Omit<Tracked, "scanned" | "rewrittenAtMs">>();
  #listing: Listing = new Map();
  #activeAt: number;
  #savedBytes = 0;
  #changedAt: number;

  constructor(sample: Sampler, now: number) {
    this.#sample = sample;
    this.#activeAt = now;
    this.#changedAt = now;
  }

  /** The time of the newest scan that has found any change. */
  get changedAt(): number {
    return this.#changedAt;
  }

  /** Whether all changes since the file had this ctime have only appended to it. */
  hasOnlyGrown(path: string, ctimeMs: number): boolean {
    return (this.#find(path)?.rewrittenAtMs ?? Infinity) <= ctimeMs;
  }

  /** The time of the newest scan that has found a save in progress. */
  get activeAt(): number {
    return this.#activeAt;
  }

  /** The sum of the bytes that saves have written. */
  get savedBytes(): number {
    return this.#savedBytes;
  }

  readonly isLog = (path: string): boolean => isKnownLog(path) || this.#tracked.get(path)?.isLog === true;

  /** Whether it is a log that is rewritten, not appended to. */
  isStatus(path: string): boolean {
    const tracked = this.#tracked.get(path);
    return tracked?.isLog === true && tracked.rewrites.count >= STATUS_REWRITES;
  }

  /**
   * @param markedAt the time of the job's mark; 0 for none
   * @param onWrite gets each entry of a save that was created or rewritten
   */
  take(listing: Listing, now: number, markedAt: number, onWrite?: (entry: Scanned) => void): void {
    if (listing === this.#listing) return;
    for (const path of this.#tracked.keys())
      if (!listing.has(path)) {
        this.#tracked.delete(path);
        this.#changedAt = now;
        if (!isKnownLog(path)) this.#activeAt = now;
      }
    let samples = 0;
    const { rewrittenAtMs: _, ...fresh } = {
      ...rewritten(undefined, { size: 0, ctimeMs: 0 }, now, markedAt),
      digest: undefined,
    };
    for (const [path, scanned] of listing) {
      const old = this.#listing.get(path);
      if (old === scanned || (old && signature(old) === signature(scanned))) continue;
      const before = this.#find(path);
      this.#changedAt = now;
      const maySample = scanned.kind === "file" && samples++ < SAMPLES_PER_SCAN_MAX;
      const sample = maySample ? this.#sample(path, scanned.size) : null;
      const hasGrown = before !== undefined && this.#isAppended(before, scanned);
      const change = hasGrown
        ? grown(before, scanned, now, sample?.isText === true)
        : rewritten(before, scanned, now, markedAt);
      this.#tracked.set(
        path,
        before === undefined && sample === null ? fresh : { ...change, digest: sample?.digest },
      );
      if (this.isLog(path)) continue;
      this.#activeAt = now;
      if (!hasGrown || !holdsWeights(before.scanned)) onWrite?.(scanned);
      this.#savedBytes += scanned.size - (hasGrown ? before.scanned.size : 0);
    }
    this.#listing = listing;
  }

  #find(path: string): Tracked | undefined {
    const [tracked, scanned] = [this.#tracked.get(path), this.#listing.get(path)];
    return tracked && scanned && { rewrittenAtMs: scanned.ctimeMs, ...tracked, scanned };
  }

  /** A file that was truncated and written again may be longer too, so its old bytes must still be there. */
  #isAppended({ scanned: old, digest }: Tracked, { path, ino, size }: Scanned): boolean {
    if (ino !== old.ino || size <= old.size || old.size === 0 || digest === undefined) return false;
    return this.#sample(path, old.size)?.digest === digest;
  }
}

type Change = Omit<Tracked, "scanned" | "digest">;

function grown(before: Tracked, { size }: Scanned, now: number, isText: boolean): Change {
  const isOver = now - before.period.at > LOG_GROWTH.ms;
  const period = isOver ? { at: now, size: before.scanned.size } : before.period;
  if (size - period.size > LOG_GROWTH.bytes) return { ...before, period, begunAt: now, isLog: false };
  return { ...before, period, isLog: isText || now - before.begunAt > SLOW_SAVE_MS_MAX };
}

function rewritten(
  before: Tracked | undefined,
  { size, ctimeMs }: Pick<Scanned, "size" | "ctimeMs">,
  now: number,
  markedAt: number,
): Change {
  const count = before?.rewrites.markedAt === markedAt ? before.rewrites.count + 1 : 0;
  const busySince = before !== undefined && now - before.begunAt <= BUSY.gapMs ? before.busySince : now;
  const isLog =
    size < LOG_GROWTH.bytes && (markedAt > 0 ? count >= STATUS_REWRITES : now - busySince >= BUSY.forMs);
  return {
    begunAt: now,
    period: { at: now, size: 0 },
    rewrites: { markedAt, count },
    busySince,
    rewrittenAtMs: ctimeMs,
    isLog,
  };
}
