import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { Listing, Scanned } from "../../artifacts/trees/scan-folder.ts";
import { openScanned } from "../snapshots/pinned-files.ts";
import * as fs from "node:fs";
import { writeDisposable } from "../../../runtime/node-files.ts";

/** So many stay open, so that a read is seen also if the program replaces the file at once. */
const HELD_MAX = 256;

/**
 * `unread`: the program has read no restored file so far. `replaced`: nor will it, because it has saved as much again.
 * `none`: there was nothing to read. `read`: it has read one. Empty if that cannot be known.
 */
export type RestoredUse = "unread" | "replaced" | "none" | "read" | "";

/** Sees from access times whether a program reads what was restored. Under relatime, the first read moves that time. */
export class ReadWatch {
  #use: RestoredUse;
  #files: readonly Scanned[];
  readonly #held: (readonly [file: number, atimeMs: number])[] = [];
  readonly #largest: number;

  /** @param scratch a folder on the same file system */
  constructor(folder: string, scratch: string, files: readonly Scanned[]) {
    const bySize = files.toSorted((a, b) => b.size - a.size);
    this.#use = files.length === 0 ? "none" : recordsReads(scratch) ? "unread" : "";
    this.#files = this.#use === "" ? [] : bySize;
    this.#largest = bySize[0]?.size ?? 0;
    for (const { path, atimeMs } of this.#files.values().take(HELD_MAX)) {
      const file = openScanned(folder, path);
      if (file !== null) this.#held.push([file, atimeMs]);
    }
  }

  get use(): RestoredUse {
    return this.#use;
  }

  /** @param savedBytes since the restore */
  take(listing: Listing, savedBytes: number): void {
    if (this.#use !== "unread") return;
    const wasRead = ({ path, ino, atimeMs }: Scanned): boolean =>
      listing.get(path)?.ino === ino && listing.get(path)?.atimeMs !== atimeMs;
    if (
      this.#held.some(([file, atimeMs]) => fs.fstatSync(file).atimeMs !== atimeMs) ||
      this.#files.values().some(wasRead)
    )
      this.#use = "read";
    else if (savedBytes >= this.#largest / 2) this.#use = "replaced";
    else return;
    for (const [file] of this.#held.splice(0)) fs.closeSync(file);
    this.#files = [];
  }
}

function recordsReads(folder: string): boolean {
  const path = join(folder, `.${randomUUID()}`);
  writeDisposable(path, "x");
  try {
    fs.utimesSync(path, 0, 0);
    fs.readFileSync(path);
    return fs.statSync(path).atimeMs > 0;
  } finally {
    fs.rmSync(path);
  }
}
