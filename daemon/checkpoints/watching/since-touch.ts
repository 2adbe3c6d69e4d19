import { mayBeSave } from "../../../transfer/save-names.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import type { ListingChanges } from "./listing-changes.ts";

/**
 * How a directory differs from what it was at the touch of the mark file.
 *
 * - `same`: only in its logs
 * - `added`: leaving out the newer entries gives the directory of the touch
 * - `changed`: it does not, but no save is begun, so the whole directory will do
 * - `missed`: no instant with the marked save can be had
 */
export type TouchState = "same" | "added" | "changed" | "missed";

export const DRAFT = /\.tmp(?=\/|$)/;

/** Clocks of file systems tick every few ms. An empty entry with the time of the mark begins the next save. */
export function isBeforeMark({ kind, size }: Scanned, stampedAt: number, markedAt: number): boolean {
  return stampedAt < markedAt || (stampedAt === markedAt && (size > 0 || kind === "link"));
}

/** Follows what a job does to its directory after each touch of its mark file. */
export class SinceTouch {
  #markedAt = 0;
  readonly #added = new Set<string>();
  readonly #replaced = new Set<string>();
  /** An entry that may have been there at the touch, and has gone; null for none. */
  #lostPath: string | null = null;
  /** The newest deletion, with the end of the listing that found it (Unix ms, rounded up). */
  #deletion: { readonly path: string; readonly at: number } | null;

  /** @param mayHaveMissed the directory was in use before the first listing */
  constructor(mayHaveMissed: boolean) {
    this.#deletion = mayHaveMissed ? { path: "a file", at: Date.now() + 1 } : null;
  }

  /** An entry of the touch that is no longer as it was; undefined for none. */
  get changedPath(): string | undefined {
    return this.#lostPath ?? this.#replaced.values().next().value;
  }

  take({ before, listing, changed, deleted }: ListingChanges, markedAt: number): void {
    const isNewTouch = markedAt !== this.#markedAt;
    this.#markedAt = markedAt;
    for (const { path } of deleted) this.#added.delete(path);
    const gone = deleted.filter(({ path }) => counts(path));
    if (gone[0] !== undefined) this.#deletion = { path: gone[0].path, at: Date.now() + 1 };
    if (markedAt === 0) return;
    if (isNewTouch) {
      this.#added.clear();
      this.#replaced.clear();
      // Nothing tells when a file was deleted.
      this.#lostPath = this.#deletion !== null && this.#deletion.at >= markedAt ? this.#deletion.path : null;
    } else
      this.#lostPath ??=
        gone.find((old) => this.#replaced.has(old.path) || this.#wasThere(old))?.path ?? null;

    for (const entry of isNewTouch ? listing.values() : changed) {
      const { path, kind, ctimeMs } = entry;
      if (isBeforeMark(entry, ctimeMs, markedAt) || !counts(path)) continue;
      if (!this.#wasThere(entry) && !this.#wasThere(before.get(path))) this.#added.add(path);
      else if (kind !== "folder") this.#replaced.add(path);
    }
  }

  /**
   * @param isLog by the way in which the file is written
   * @param mayBeNewer whether a log may have lines from after the touch, while newer files are left out
   * @param beside follows the files beside the directory. They count once it has seen the same touch.
   */
  classify(
    isBegun: boolean,
    isLog: (path: string) => boolean,
    mayBeNewer: (path: string) => boolean,
    beside?: SinceTouch,
  ): TouchState {
    const all = beside !== undefined && beside.#markedAt === this.#markedAt ? [this, beside] : [this];
    const hasKeptAll = all.every((one) => one.#lostPath === null && one.#replaced.values().every(isLog));
    if (hasKeptAll && all.every((one) => one.#added.values().every(isLog))) return "same";
    if (hasKeptAll && all.every((one) => one.#replaced.size === 0)) return "added";
    if (!isBegun) return "changed";
    return hasKeptAll && all.every((one) => one.#replaced.values().every(mayBeNewer)) ? "added" : "missed";
  }

  #wasThere(entry: Scanned | undefined): boolean {
    if (entry === undefined) return false;
    const { ctimeMs, birthtimeMs } = entry;
    return isBeforeMark(entry, ctimeMs, this.#markedAt) || (birthtimeMs > 0 && birthtimeMs < this.#markedAt);
  }
}

function counts(path: string): boolean {
  return mayBeSave(path) && !DRAFT.test(path);
}
