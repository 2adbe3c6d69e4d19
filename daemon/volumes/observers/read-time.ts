import { dirname } from "node:path";
import { isWithin } from "../../../launch/layout.ts";

/** A node that waits for a file sends its next request within this time, beyond the link's round trip. */
const PAUSE_MS_MAX = 5;
/** The shortest of this many counts, so that a stall does not pass for a slow link. */
const ROUND_TRIPS = 8;
const WINDOW_MS = 60_000;
/** Of a window. The largest upload, 1 GiB, is read once in less at 1 Gbit/s. */
export const READING_MS_MAX = 15_000;
const ENTRIES_MAX = 256;
const NAMED_MAX = 4;
/** Of the time of the slowest entry. */
const NAMED_SHARE_MIN = 0.1;

/** Finds the uploaded data for which a node waits during much of its time. */
export class ReadTime {
  /** By the entry of the working directory: the deepest path that has all the files that were read in it. */
  readonly #entries = new Map<string, { path: string; ms: number }>();
  #nowMs = -Infinity;
  #lookup = { path: "", atMs: 0 };
  #roundTripsMs = Array.from({ length: ROUND_TRIPS }, () => 0);
  #gapMsMax = PAUSE_MS_MAX;
  #unchargedMs = 0;
  #window = { fromMs: -Infinity, readingMs: 0 };

  /** To be called for each reply: most of a small file's time goes into the lookups before it is opened. */
  advance(nowMs: number): void {
    const gapMs = nowMs - this.#nowMs;
    this.#unchargedMs = gapMs > this.#gapMsMax ? 0 : this.#unchargedMs + gapMs;
    this.#nowMs = nowMs;
  }

  lookedUp(path: string): void {
    this.#lookup = { path, atMs: this.#nowMs };
  }

  /** One system call looks a file up and opens it, so none of the time in between is the program's. */
  opened(path: string): void {
    if (path !== this.#lookup.path) return;
    this.#roundTripsMs = [...this.#roundTripsMs.slice(1), this.#nowMs - this.#lookup.atMs];
    this.#gapMsMax = PAUSE_MS_MAX + Math.min(...this.#roundTripsMs);
  }

  /** The last replies were about a file that is no uploaded data. */
  discard(): void {
    this.#unchargedMs = 0;
  }

  /** They were about this file. Returns the paths to put on each node if that was too much, or else null. */
  charge(path: string): readonly string[] | null {
    const [name = path] = path.split("/", 1);
    const entry = this.#entries.get(name) ?? { path, ms: 0 };
    if (this.#entries.size < ENTRIES_MAX) this.#entries.set(name, entry);
    while (!isWithin(path, entry.path)) entry.path = dirname(entry.path);
    if (this.#nowMs - this.#window.fromMs > WINDOW_MS) this.#window = { fromMs: this.#nowMs, readingMs: 0 };
    entry.ms += this.#unchargedMs;
    this.#window.readingMs += this.#unchargedMs;
    this.#unchargedMs = 0;
    if (this.#window.readingMs < READING_MS_MAX) return null;
    this.#window.readingMs = 0;
    return this.#listSlowest();
  }

  #listSlowest(): readonly string[] {
    const entries = [...this.#entries.values()].toSorted((one, other) => other.ms - one.ms);
    const msMin = NAMED_SHARE_MIN * (entries[0]?.ms ?? 0);
    const slowest = entries.slice(0, NAMED_MAX).filter(({ ms }) => ms >= msMin);
    return slowest.map(({ path }) => path).toSorted();
  }
}
