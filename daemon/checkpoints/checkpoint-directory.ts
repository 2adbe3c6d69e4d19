import { hash } from "node:crypto";
import { closeSync, existsSync, mkdirSync, readSync, realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { StoredTree } from "../artifacts/trees/block-store.ts";
import { byPath, shownPath, type Entry } from "../../transfer/manifest.ts";
import { scanFolder, signature, type Listing, type Scanned } from "../artifacts/trees/scan-folder.ts";
import { openScanned, storeFiles } from "../artifacts/trees/store-files.ts";
import { writeTree } from "../artifacts/trees/write-tree.ts";
import { finishedAtMark } from "./marks.ts";
import {
  COMMON,
  entriesForNode,
  RESTORED,
  type LiveEntry,
  type MergedEntry,
  type NodeEntry,
} from "./merge.ts";
import { isKnownLog, SaveDetector, type Sampler } from "./save-detector.ts";

const SAMPLE_BYTES = 4_096;
/** Scans take at most this share of a CPU. */
const SCAN_SHARE = 0.1;

export interface DirectoryOptions {
  /** The folder of the block store. */
  readonly store: string;
  /** Such as `12.1`. This node's snapshots are the trees `12.1.GENERATION`. */
  readonly attempt: string;
  readonly node: number;
  /** gpumesh has created it, and the checkpoint directory must be inside. */
  readonly attemptDir: string;
  readonly folder: string;
  readonly mark: string;
}

export interface Observation {
  /** Changes with each scan that finds a save in progress. */
  readonly version: number;
  /** For how long no save is known to have been in progress. */
  readonly quietMs: number;
  /** The entry that a save has changed last. */
  readonly busyPath: string;
  readonly savedBytes: number;
  /** The time of the mark, by the node's clock; 0 for none. */
  readonly markedAt: number;
}

export interface CaptureRequest {
  readonly generation: number;
  readonly at: "mark" | "quiet" | "exit";
  /** As observed. A quiet point is over if it has changed. */
  readonly version: number;
}

/** One node's snapshot. */
export interface Capture {
  readonly id: string;
  /** It differs from the previous generation in more than logs. */
  readonly isNew: boolean;
  readonly newBytes: number;
  /** The next save has begun. */
  readonly isSaving: boolean;
}

/** One node's copy of a job's checkpoint directory. Its calls block their thread. */
export class CheckpointDirectory {
  readonly #options: DirectoryOptions;
  readonly #now: () => number;
  readonly #detector: SaveDetector;
  #scan = { at: 0, nextAt: 0, markedAt: 0 };

  constructor(options: DirectoryOptions, now = (): number => performance.now()) {
    this.#options = options;
    this.#now = now;
    this.#detector = new SaveDetector(this.#sample, now());
  }

  /**
   * Creates the directory, restores a checkpoint whose blocks are on this node, and records with what the attempt begins.
   * Does nothing once it has succeeded.
   *
   * @param from the id of the checkpoint; null for none; `present` if the caller has put one there
   */
  prepare(from: { readonly id: string } | "present" | null, onBytes: (bytes: number) => void): void {
    const { store, node } = this.#options;
    const base = this.#tree(RESTORED);
    if (base.id !== null) return;
    const folder = this.#ownFolder();
    mkdirSync(folder, { recursive: true });
    const restored = new Map<string, MergedEntry>();
    if (from !== null && from !== "present") {
      const tree = new StoredTree(store, from.id);
      for (const entry of entriesForNode(tree.entries(from.id), node)) restored.set(entry.path, entry);
      writeTree(folder, [...restored.values()], {
        read: (digest, buffer) => tree.read(digest, buffer),
        // The job's code stays untouched, so that it does not count as its output.
        isThere: (entry, { size }) =>
          entry.shipped === true && (entry.kind !== "file" || entry.size === size),
        onBytes,
      });
    }
    const entries = [...this.#rescan().values()].map((scanned): NodeEntry => {
      const { node: owner, ...entry }: MergedEntry = restored.get(scanned.path) ?? unread(scanned);
      const history = { generation: owner === node ? RESTORED : COMMON, signature: signature(scanned) };
      return { ...entry, ...history, ...(from === null && { shipped: true }) };
    });
    base.create().writeManifest(entries);
  }

  /** @param isFresh scans now, however long that takes */
  observe(isFresh: boolean): Observation {
    if (isFresh || this.#now() >= this.#scan.nextAt) this.#rescan();
    const { activity, savedBytes } = this.#detector;
    const { at, markedAt } = this.#scan;
    const busyPath = shownPath(activity.path);
    return { version: activity.at, quietMs: at - activity.at, busyPath, savedBytes, markedAt };
  }

  /**
   * Stores the directory as a tree. Files that the previous generation has are not read again. Null if a save has come between.
   *
   * @throws FileChanged
   */
  capture(request: CaptureRequest, onBytes: (bytes: number) => void): Capture | null {
    try {
      return this.#capture(request, onBytes);
    } catch (error) {
      // The job may need the space for its next save.
      this.#tree(request.generation).remove();
      throw error;
    }
  }

  #capture(request: CaptureRequest, onBytes: (bytes: number) => void): Capture | null {
    const { generation } = request;
    const previous = this.#entries(generation - 1);
    const chosen = this.#choose(request, previous);
    if (chosen === null) return null;
    const tree = this.#tree(generation);
    for (const old of [tree, this.#tree(generation - 2)]) old.remove();
    tree.create();

    const { isLog } = this.#detector;
    const unchanged = (scanned: Scanned): LiveEntry | undefined => {
      const old = previous.get(scanned.path);
      return old?.kind === scanned.kind && old.signature === signature(scanned) ? old : undefined;
    };
    const adopted = new Set<string>();
    const adopt = (digest: string): boolean =>
      adopted.has(digest) || (tree.adopt(digest) && !!adopted.add(digest));
    const isStored = (old: LiveEntry | undefined): boolean =>
      old?.kind === "file" && (old.size === 0 || old.blocks.length > 0) && old.blocks.every(adopt);
    const toRead = new Set(chosen.entries.filter((one) => one.kind === "file" && !isStored(unchanged(one))));
    const write = (block: Buffer, digest: string): string => (
      onBytes(block.length),
      tree.write(block, digest)
    );
    const files = storeFiles(this.#ownFolder(), [...toRead], { write, mayChange: isLog });
    const read = new Map(files.map((file) => [file.path, file]));

    const entries = new Map<string, NodeEntry>();
    for (const scanned of chosen.entries) {
      const { path } = scanned;
      const old = unchanged(scanned);
      const content = toRead.has(scanned) ? read.get(path) : old?.kind === "file" ? old : unread(scanned);
      if (content === undefined) continue;
      const history = { generation: old?.generation ?? generation, signature: signature(scanned) };
      const flags = {
        ...(old?.shipped && { shipped: true as const }),
        ...(isLog(path) && { log: true as const }),
      };
      entries.set(path, { ...content, ...history, ...flags });
    }
    for (const [path, old] of previous)
      if (!entries.has(path))
        entries.set(path, old.kind === "deleted" ? old : { kind: "deleted", path, generation });

    const all = [...entries.values()].toSorted(byPath);
    const newEntries = all.filter(({ generation: changedIn, kind, path }) => {
      if (changedIn < generation || kind === "folder") return false;
      return !isKnownLog(path) && (kind !== "deleted" || request.at !== "mark");
    });
    const newBytes = newEntries.reduce(
      (sum, entry) => sum + (entry.kind === "file" && !entry.log ? entry.size : 0),
      0,
    );
    return { id: tree.writeManifest(all), isNew: newEntries.length > 0, newBytes, isSaving: chosen.isSaving };
  }

  #choose(
    { at, version }: CaptureRequest,
    previous: ReadonlyMap<string, NodeEntry>,
  ): { readonly entries: readonly Scanned[]; readonly isSaving: boolean } | null {
    const listing = this.#rescan();
    if (at !== "mark") {
      const isOver = at === "quiet" && this.#detector.activity.at !== version;
      return isOver ? null : { entries: [...listing.values()], isSaving: false };
    }
    const { isLog } = this.#detector;
    const { markedAt } = this.#scan;
    const wasThere = (path: string): boolean => (previous.get(path)?.kind ?? "deleted") !== "deleted";
    const entries = finishedAtMark(listing, markedAt, isLog, wasThere);
    // A scan is no instant: the job may just be deleting an old checkpoint.
    const again = this.#rescan();
    if (entries.some(({ path }) => !again.has(path) && !isLog(path))) return null;
    return { entries, isSaving: again.values().some((one) => one.ctimeMs > markedAt && !isLog(one.path)) };
  }

  #rescan(): Listing {
    const begunAt = this.#now();
    // The mark comes first, because the job may touch it again meanwhile.
    const markedAt = statSync(this.#options.mark, { throwIfNoEntry: false })?.ctimeMs ?? 0;
    const cpu = process.cpuUsage();
    const listing = scanFolder(this.#ownFolder());
    const { user, system } = process.cpuUsage(cpu);
    const at = this.#now();
    this.#detector.take(listing, at, markedAt);
    this.#scan = { at, nextAt: begunAt + (user + system) / 1_000 / SCAN_SHARE, markedAt };
    return listing;
  }

  /** The resolved directory. Throws if a link leads it out of the attempt's folder. */
  #ownFolder(): string {
    const { folder, attemptDir } = this.#options;
    let existing = folder;
    while (!existsSync(existing)) existing = dirname(existing);
    const resolved = realpathSync(existing) + folder.slice(existing.length);
    if (resolved.startsWith(`${realpathSync(attemptDir)}/`)) return resolved;
    const cure = "name a folder inside the working directory that is no link";
    throw new Error(`the checkpoint directory leads to ${resolved}, which gpumesh has not created: ${cure}`);
  }

  readonly #sample: Sampler = (path, size) => {
    const file = openScanned(this.#options.folder, path);
    if (file === null) return null;
    try {
      const length = Math.min(size, SAMPLE_BYTES);
      const ends = Buffer.alloc(2 * length);
      readSync(file, ends, 0, length, 0);
      readSync(file, ends, length, length, size - length);
      return { digest: hash("sha256", ends), isText: !ends.includes(0) };
    } finally {
      closeSync(file);
    }
  };

  #entries(generation: number): ReadonlyMap<string, NodeEntry> {
    const tree = this.#tree(generation);
    const { id } = tree;
    return new Map(id === null ? [] : tree.entries<NodeEntry>(id).map((entry) => [entry.path, entry]));
  }

  #tree(generation: number): StoredTree {
    return new StoredTree(this.#options.store, `${this.#options.attempt}.${generation}`);
  }
}

/** A file has no blocks until a snapshot has read it. */
function unread({ path, kind, mode, mtimeMs, size, target }: Scanned): Entry {
  if (kind === "file") return { path, kind, mode, mtimeMs, size, blocks: [] };
  return kind === "folder" ? { path, kind, mode, mtimeMs } : { path, kind, target };
}
