import type { Block } from "../../transfer/block-cutter.ts";
import { byPath, type FileEntry } from "../../transfer/manifest.ts";
import type { StoredTree } from "../artifacts/trees/block-store.ts";
import { signature, type Scanned } from "../artifacts/trees/scan-folder.ts";
import { COMMON, type LiveEntry, type NodeEntry } from "./merge.ts";
import type { PinnedFiles } from "./pinned-files.ts";
import { withoutBlocks } from "./restore-directory.ts";
import { isKnownLog } from "./save-detector.ts";

/** One node's snapshot. */
export interface Capture {
  readonly id: string;
  /** It differs from the previous generation; at a mark, in more than logs. */
  readonly isNew: boolean;
  /** The size of the new files, without logs. */
  readonly newBytes: number;
  /** Logs of no known tool have changed, and are most of what the job has written. So they are its work. */
  readonly hasOnlyLogs: boolean;
  /** The next save has begun. */
  readonly isSaving: boolean;
}

/** One generation of a node's directory, on its way from a scan into a tree. */
export class DirectorySnapshot {
  readonly generation: number;
  readonly #tree: StoredTree;
  readonly #previous: ReadonlyMap<string, NodeEntry>;
  readonly #adopted = new Set<string>();

  constructor(tree: (generation: number) => StoredTree, generation: number) {
    this.generation = generation;
    const [before, { id }] = [tree(generation - 1), tree(generation - 1)];
    this.#previous = new Map(
      id === null ? [] : before.entries<NodeEntry>(id).map((entry) => [entry.path, entry]),
    );
    for (const old of [generation, generation - 2]) tree(old).remove();
    this.#tree = tree(generation).create();
  }

  before(path: string): LiveEntry | undefined {
    const old = this.#previous.get(path);
    return old?.kind === "deleted" ? undefined : old;
  }

  /** Its entry in the previous generation, if it is still the same. */
  unchanged(scanned: Scanned): LiveEntry | undefined {
    const old = this.before(scanned.path);
    return old?.kind === scanned.kind && old.signature === signature(scanned) ? old : undefined;
  }

  /** Takes over the blocks of an earlier file. False if the node lacks one. */
  adopt(old: LiveEntry | undefined): old is LiveEntry & FileEntry {
    const adoptBlock = (digest: string): boolean =>
      this.#adopted.has(digest) || (this.#tree.adopt(digest) && !!this.#adopted.add(digest));
    return old?.kind === "file" && (old.size === 0 || old.blocks.length > 0) && old.blocks.every(adoptBlock);
  }

  /** @throws FileChanged */
  store(
    { listing, files, toRead, mapped, isExact, gone }: Pin,
    isLog: (path: string) => boolean,
    isMarked: boolean,
    onBytes: (bytes: number) => void,
  ): Omit<Capture, "isSaving"> {
    const { generation } = this;
    const write = ({ data, digest }: Block): void => (
      onBytes(data.length),
      void this.#tree.write(data, digest)
    );
    const read = new Map(
      files.store(write, (path) => !isExact && isLog(path)).map((file) => [file.path, file]),
    );
    const entries = new Map<string, NodeEntry>();
    for (const scanned of listing) {
      const { path, birthtimeMs, ctimeMs, atimeMs } = scanned;
      const old = mapped.has(scanned) ? undefined : this.unchanged(scanned);
      const content = toRead.has(scanned)
        ? read.get(path)
        : old?.kind === "file"
          ? old
          : withoutBlocks(scanned);
      if (content === undefined) continue;
      entries.set(path, {
        ...content,
        times: [birthtimeMs, ctimeMs, atimeMs],
        generation: old?.generation ?? generation,
        // So the next snapshot reads it again.
        signature: mapped.has(scanned) ? "" : signature(scanned),
        ...(old?.shipped && { shipped: true }),
        ...(isLog(path) && { log: true }),
      });
    }
    for (const [path, old] of this.#previous)
      if (!entries.has(path) && (old.kind !== "deleted" || old.generation > COMMON))
        entries.set(path, old.kind === "deleted" ? old : { kind: "deleted", path, generation });
    for (const [path, successor] of gone) {
      const entry = entries.get(path) ?? { kind: "deleted", path, generation: COMMON };
      if (entry.kind === "deleted") entries.set(path, { ...entry, successor });
    }

    const all = [...entries.values()].toSorted(byPath);
    const own = all
      .filter((entry) => entry.kind === "file")
      .filter(({ path, shipped }) => !shipped && !isKnownLog(path));
    const sum = (some: typeof own): number => some.reduce((bytes, { size }) => bytes + size, 0);
    const fresh = own.filter((entry) => entry.generation === generation);
    const counts = ({ kind, path }: NodeEntry): boolean =>
      !isMarked || ((kind === "file" || kind === "link") && !isKnownLog(path));
    return {
      id: this.#tree.writeManifest(all),
      isNew: all.some((entry) => entry.generation === generation && counts(entry)),
      newBytes: sum(fresh.filter(({ log }) => !log)),
      hasOnlyLogs: 2 * sum(fresh.filter(({ log }) => log)) > sum(own),
    };
  }

  /** The job may need the space for its next save. */
  discard(): void {
    this.#tree.remove();
  }
}

/** A directory as it was at one scan. */
export interface Pin {
  readonly listing: readonly Scanned[];
  readonly toRead: ReadonlySet<Scanned>;
  readonly files: PinnedFiles;
  /** Their times prove nothing. */
  readonly mapped: ReadonlySet<Scanned>;
  /** Its logs too are those of that instant. */
  readonly isExact: boolean;
  /** The paths that have gone lately, each with its successor. */
  readonly gone: readonly (readonly [string, string])[];
}
