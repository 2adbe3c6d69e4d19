import { lstatSync } from "node:fs";
import { byPath, parentPath, pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import { isSameVersion } from "../../../transfer/file-version.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import {
  scanFolder,
  signature,
  unlessGone,
  type Exclusion,
  type Listing,
  type Scanned,
} from "../../artifacts/trees/scan-folder.ts";
import { withParents, type Origin } from "../gang/merge.ts";
import { compareListings, type ListingChanges } from "../watching/listing-changes.ts";
import { SaveDetector, type Sampler } from "../watching/save-detector.ts";
import { SinceTouch } from "../watching/since-touch.ts";
import { nameBesideFolder, parseBeside } from "./beside-paths.ts";

/** Between snapshots, scans take at most this share of a CPU. No save waits for them. */
const SCAN_SHARE = 0.005;
/** No rank is frozen for a scan that takes more CPU time. */
const FROZEN_SCAN_MS_MAX = 1_000;

export interface BesideOptions {
  /** The job's copy of its working directory. */
  readonly folder: string;
  /** By the paths in that folder. It covers the checkpoint directory too. */
  readonly isExcluded: Exclusion;
  readonly node: number;
  /** Gets the list of the entries that the job has not written. */
  readonly originals: StoredTree;
  readonly sample: Sampler;
  readonly now: () => number;
}

/** An entry as a snapshot gets it. */
export type Listed = Scanned & Pick<Origin, "restamped" | "isRemoved" | "replaces">;

type Original = Pick<Scanned, "path" | "size" | "mtimeMs"> & { readonly signature: string };

/** The changes that a job has made to its copy, outside its checkpoint directory. Their paths are as in a checkpoint's manifest. */
export class BesideFiles {
  /** Tells the logs, and when anything has changed. Its guesses about saves do not count. */
  readonly detector: SaveDetector;
  readonly sinceTouch = new SinceTouch(true);
  readonly #options: BesideOptions;
  readonly #top: Scanned;
  #originals: ReadonlyMap<string, Original> | null = null;
  /** The whole copy, by its own paths. */
  #scanned: Listing = new Map();
  #listing: ReadonlyMap<string, Listed> = new Map();
  /** An unchanged entry stays the same object, by which a snapshot knows it. */
  readonly #listed = new WeakMap<Scanned, Listed>();
  #scan = { at: 0, cpuMs: 0, markedAt: 0 };
  #sorted: readonly Listed[] | null = null;
  /** The copy has had more files than a tree can have, and nothing is listed any more. */
  #hasTooMany = false;

  constructor(options: BesideOptions) {
    this.#options = options;
    this.#top = describeFolder(nameBesideFolder(options.node), 0);
    this.detector = new SaveDetector(options.sample, options.now());
  }

  /** By the newest scan. */
  get listing(): ReadonlyMap<string, Listed> {
    return this.#listing;
  }

  /** The same entries, by path. */
  get sorted(): readonly Listed[] {
    return (this.#sorted ??= [...this.#listing.values()].toSorted(byPath));
  }

  /** The copy is so large that a snapshot takes its files as a scan finds them while the ranks run. */
  get isSlow(): boolean {
    return this.#scan.cpuMs > FROZEN_SCAN_MS_MAX;
  }

  /** Takes the copy as it is now for the original. Does nothing once it has succeeded. */
  begin(): void {
    const { originals } = this.#options;
    if (originals.id !== null) return;
    const entries = this.#scanCopy(new Set()).values();
    originals.create().writeManifest(entries.map(toOriginal));
  }

  /** @param markedAt the time of a mark that a scan must have seen; 0 for none */
  isDue(markedAt: number): boolean {
    const { now, originals } = this.#options;
    const isTime = now() >= this.#scan.at + this.#scan.cpuMs / SCAN_SHARE || markedAt > this.#scan.markedAt;
    return isTime && (this.#originals ?? originals.id) !== null;
  }

  /** @param markedAt the time of the job's mark; 0 for none */
  scan(markedAt: number): ListingChanges {
    const [before, isFirst] = [this.#listing, this.#originals === null];
    const originals = (this.#originals ??= this.#readOriginals());
    const [at, cpu, unreadable] = [this.#options.now(), process.cpuUsage(), new Set<string>()];
    const scanned = this.#scanCopy(unreadable);
    const { user, system } = process.cpuUsage(cpu);
    this.#scan = { at, cpuMs: (user + system) / 1_000, markedAt };
    if (scanned !== this.#scanned || isFirst) {
      [this.#scanned, this.#sorted] = [scanned, null];
      this.#listing = this.#hasTooMany ? new Map() : this.#listChanges(originals, unreadable);
    }
    this.detector.take(this.#listing, this.#options.now(), markedAt);
    const changes = compareListings(before, this.#listing);
    this.#followTouch(changes, markedAt);
    return changes;
  }

  /** Scans may be far apart, so a deletion counts only if its folder has changed since the mark. */
  #followTouch(changes: ListingChanges, markedAt: number): void {
    const removed = changes.changed
      .filter((one: Listed) => one.isRemoved && one.ctimeMs >= markedAt)
      .map((one) => ({ ...one, ctimeMs: 0 }));
    const isLate = ({ path }: Scanned): boolean =>
      this.#readCtime(parentPath(parseBeside(path)?.path ?? "")) >= markedAt;
    this.sinceTouch.take({ ...changes, deleted: [...changes.deleted.filter(isLate), ...removed] }, markedAt);
  }

  /** The entries that the job has written or made, without those inside its new folders. By their paths in the copy. */
  listTopmost(): readonly Scanned[] {
    const isOriginal = (path: string): boolean => path === "" || this.#originals?.has(path) === true;
    const isTopmost = ({ path, kind }: Scanned): boolean =>
      isOriginal(parentPath(path)) && !(kind === "folder" && isOriginal(path));
    return this.#scanned
      .values()
      .filter((one) => isTopmost(one) && this.#listing.has(`${this.#top.path}/${one.path}`))
      .toArray();
  }

  /** For a warning; empty for none. @param skipped the files that a snapshot has not stored */
  nameSkipped([first]: readonly Scanned[]): string {
    return this.#hasTooMany ? "*" : shownPath(parseBeside(first?.path ?? "")?.path ?? "");
  }

  /**
   * Whether the copy has stood still from this time (Unix ms) until the newest scan. That needs no second scan, because the
   * status of a folder shows when an entry has last come or gone.
   */
  isStillSince(sinceMs: number): boolean {
    const isStill = ({ kind, path, ctimeMs }: Scanned): boolean =>
      (kind === "folder" ? this.#readCtime(path) : ctimeMs) < sinceMs;
    return this.#hasTooMany || (this.#readCtime("") < sinceMs && this.#scanned.values().every(isStill));
  }

  /** Since the newest scan. False for an entry of the checkpoint directory. */
  hasChanged({ path, ctimeMs }: Scanned): boolean {
    const beside = parseBeside(path);
    return beside !== null && this.#readCtime(beside.path) !== ctimeMs;
  }

  #readCtime(path: string): number {
    return unlessGone(() => lstatSync(pathOnDisk(this.#options.folder, path)))?.ctimeMs ?? Date.now();
  }

  #scanCopy(unreadable: Set<string>): Listing {
    const { folder, isExcluded } = this.#options;
    try {
      if (!this.#hasTooMany)
        return scanFolder(folder, isExcluded, this.#scanned, (path) => unreadable.add(path));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#hasTooMany = true;
    }
    return new Map();
  }

  #readOriginals(): ReadonlyMap<string, Original> {
    const { originals } = this.#options;
    if (originals.id === null) throw new Error("this node has lost its list of the job's uploaded files");
    return new Map(originals.entries<Original>(originals.id).map((one) => [one.path, one]));
  }

  #listChanges(
    originals: ReadonlyMap<string, Original>,
    unreadable: ReadonlySet<string>,
  ): ReadonlyMap<string, Listed> {
    const [scanned, top] = [this.#scanned, this.#top];
    // The originals have each folder before its entries.
    const removed = new Map<string, Listed>();
    for (const path of originals.keys()) {
      if (scanned.has(path) || unreadable.has(path)) continue;
      const parent = parentPath(path);
      const hasFolder = parent === "" || scanned.get(parent)?.kind === "folder";
      const removedAt = hasFolder ? this.#readCtime(parent) : removed.get(parent)?.ctimeMs;
      if (removedAt !== undefined) removed.set(path, { ...describeFolder(path, removedAt), isRemoved: true });
    }
    const isChanged = (one: Listed): boolean =>
      !originals.has(one.path) || originals.get(one.path)?.signature !== signature(one);
    const changed = withParents([...scanned.values(), ...removed.values()], isChanged);
    const listed = changed.map((one) => this.#toListed(one, originals.get(one.path)));
    return new Map((listed.length === 0 ? [] : [top, ...listed]).map((one) => [one.path, one]));
  }

  #toListed(entry: Listed, original: Original | undefined): Listed {
    const known = this.#listed.get(entry);
    if (known !== undefined) return known;
    const path = [this.#top.path, entry.path].join("/");
    const before = this.#listing.get(path);
    if (entry.isRemoved && before?.isRemoved) return before;
    const isRestamped =
      entry.kind === "file" &&
      original !== undefined &&
      isSameVersion(
        { size: original.size, changedAtMs: original.mtimeMs },
        { size: entry.size, changedAtMs: entry.mtimeMs },
      );
    const replaces =
      (entry.kind === "file" || entry.isRemoved) && original && ([original.size, original.mtimeMs] as const);
    const listed: Listed = {
      ...entry,
      path,
      ...(isRestamped && { restamped: true }),
      ...(replaces && { replaces }),
    };
    this.#listed.set(entry, listed);
    return listed;
  }
}

function toOriginal(scanned: Scanned): Original {
  const { path, size, mtimeMs } = scanned;
  return { path, size, mtimeMs, signature: signature(scanned) };
}

/** One that is on no disk. */
function describeFolder(path: string, ctimeMs: number): Scanned {
  const times = { mtimeMs: 0, ctimeMs, atimeMs: 0, birthtimeMs: 0 };
  return { path, kind: "folder", mode: 0o700, size: 0, ino: 0, nlink: 1, target: "", ...times };
}
