import { isSameVersion } from "../../../transfer/file-version.ts";
import { SHARED_BYTES_MAX, type FileContent } from "../../../transfer/block-cutter.ts";
import { beginsSection, byPath, type FileEntry } from "../../../transfer/manifest.ts";
import { isKnownLog } from "../../../transfer/save-names.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import { signature, type Scanned } from "../../artifacts/trees/scan-folder.ts";
import type { Listed } from "../beside/beside-files.ts";
import { isBeside } from "../beside/beside-paths.ts";
import type { CaptureLanes } from "./capture-lanes.ts";
import { COMMON, type LiveEntry, type NodeEntry } from "../gang/merge.ts";
import { PreviousSnapshot, type Section } from "./previous-snapshot.ts";
import { digestStart, type PinnedFiles } from "./pinned-files.ts";
import { withoutBlocks } from "../restoring/restore-directory.ts";
import { holdsWeights } from "../watching/save-count.ts";

/** One node's snapshot. */
export interface Capture {
  readonly id: string;
  /** It differs from the previous generation; at a mark, in more than logs. */
  readonly isNew: boolean;
  /** It differs only in files beside the directory. Those count for none of the following. */
  readonly isOnlyBeside?: boolean;
  /** The directory is a part of the job's copy, and the job has written no file in it since the previous generation. */
  readonly isPreparation?: boolean;
  /** The size of the new files, without logs. */
  readonly newBytes: number;
  /** Some of them are weights. */
  readonly hasNewWeights: boolean;
  /** Logs of no known tool have changed, and are most of what the job has written. So they are its work. */
  readonly hasOnlyLogs: boolean;
  /** The next save has begun. */
  readonly isSaving: boolean;
  /** A file of results that has lines from after the mark; empty or absent for none. */
  readonly grownPath?: string;
  /** As in `CheckpointRecord`. */
  readonly ownPaths?: string[];
  /** An entry that it lacks because the job's user cannot read it; empty or absent for none. */
  readonly unreadablePath?: string;
  /** A file beside the directory that it lacks, or has in an older version; empty or absent for none. */
  readonly skippedPath?: string;
}

/** One generation of a node's directory, on its way from a scan into a tree. */
export class DirectorySnapshot {
  readonly generation: number;
  readonly #tree: StoredTree;
  readonly #previous: PreviousSnapshot;
  readonly #known: Map<string, readonly Section[]>;
  readonly #adopted = new Set<string>();
  readonly #node: number;
  readonly #rereads: boolean;

  /**
   * @param rereads a file may have changed without a new status, so each of this node's own is read
   * @param known as for `PreviousSnapshot`; afterwards it has only the previous generation and this one
   */
  constructor(
    tree: (generation: number) => StoredTree,
    generation: number,
    node: number,
    rereads: boolean,
    known: Map<string, readonly Section[]>,
  ) {
    this.#rereads = rereads;
    this.#node = node;
    this.generation = generation;
    const before = tree(generation - 1);
    for (const id of known.keys()) if (rereads || id !== before.id) known.delete(id);
    this.#known = known;
    this.#previous = new PreviousSnapshot(before, known);
    for (const old of [generation, generation - 2]) tree(old).remove();
    this.#tree = tree(generation).create();
  }

  /** The entries that need a closer look. The others are unchanged, and this snapshot has their blocks. */
  narrow(sorted: readonly Scanned[]): readonly Scanned[] {
    return this.#previous.compare(sorted, this.#adoptBlock).others;
  }

  /** Also from now on, `narrow` returns this path. */
  distrust(path: string): void {
    this.#previous.readAround(path);
  }

  before(path: string): LiveEntry | undefined {
    const old = this.#previous.find(path);
    return old?.kind === "deleted" ? undefined : old;
  }

  /** Its entry in the previous generation, if it is still the same. */
  unchanged(scanned: Scanned): LiveEntry | undefined {
    const old = this.before(scanned.path);
    return old?.kind === scanned.kind && old.signature === signature(scanned) ? old : undefined;
  }

  /** Takes over the blocks of an earlier file. False if the node lacks one. */
  adopt(old: LiveEntry | undefined): old is LiveEntry & FileEntry {
    return (
      old?.kind === "file" && (old.size === 0 || old.blocks.length > 0) && old.blocks.every(this.#adoptBlock)
    );
  }

  readonly #adoptBlock = (digest: string): boolean =>
    this.#adopted.has(digest) || (this.#tree.adopt(digest) && !!this.#adopted.add(digest));

  /** Whether the file need not be read: it is unchanged, and this node has its blocks, or leaves them to another. */
  keeps(scanned: Scanned): boolean {
    const old = this.unchanged(scanned);
    return old?.foreign === true || (this.adopt(old) && !this.#rereads);
  }

  /** @throws FileChanged */
  store(
    pin: Pin,
    isLog: (path: string) => boolean,
    isMarked: boolean,
    lanes: CaptureLanes,
  ): Omit<Capture, "isSaving"> {
    const read = pin.files.store(lanes, (path) => (!pin.isExact || isBeside(path)) && isLog(path));
    lanes.end();
    for (const [path] of pin.gone) this.distrust(path);
    const { kept, others } = this.#previous.compare(pin.listing, this.#adoptBlock);
    const live = others.flatMap((scanned): Scanned | NodeEntry | [] => {
      if (!pin.toRead.has(scanned) || read.has(scanned)) return scanned;
      const old = pin.files.skipped.has(scanned) ? this.before(scanned.path) : undefined;
      return this.adopt(old) ? old : [];
    });
    const sums = { own: 0, saves: 0, logs: 0, isNew: false, isNewBeside: false, hasNewWeights: false };
    let hasWrittenFile = false;
    const describe = (one: Scanned | NodeEntry): NodeEntry => {
      const entry = "ino" in one ? this.#describe(one, read.get(one), pin, isLog(one.path)) : one;
      const [isFresh, isOfTool] = [entry.generation === this.generation, isKnownLog(entry.path)];
      const isNew = isFresh && (!isMarked || ((entry.kind === "file" || entry.kind === "link") && !isOfTool));
      if (isBeside(entry.path)) return ((sums.isNewBeside ||= isNew), entry);
      sums.isNew ||= isNew;
      hasWrittenFile ||= isFresh && (entry.kind === "link" || (entry.kind === "file" && !entry.restamped));
      if (entry.kind !== "file" || entry.shipped || isOfTool) return entry;
      sums.own += entry.size;
      if (isFresh) sums[entry.log ? "logs" : "saves"] += entry.size;
      sums.hasNewWeights ||= isFresh && !entry.log && holdsWeights(entry);
      return entry;
    };
    // The entries are made section by section, because a million of them would fill the memory.
    const written = cutIntoSections([...live, ...this.#deleted(live, pin.gone)].toSorted(byPath), kept).map(
      (listed): Section => {
        const ownBefore = sums.own;
        const entries = listed.map(describe);
        const scanned = listed.filter((one) => "ino" in one);
        const blocks = new Set(
          entries.flatMap((one) => (one.kind === "file" && !one.foreign ? one.blocks : [])),
        );
        return {
          firstPath: listed[0]?.path ?? "",
          manifest: this.#tree.writeEntries(entries),
          contents: entries.every(isSettled)
            ? { scanned, blocks: [...blocks], ownBytes: sums.own - ownBefore }
            : null,
        };
      },
    );
    for (const { contents } of kept) sums.own += contents?.ownBytes ?? 0;
    const sections = [...kept, ...written].toSorted((a, b) => (a.firstPath < b.firstPath ? -1 : 1));
    const id = this.#tree.writeRoot({ manifest: sections.flatMap(({ manifest }) => manifest) });
    this.#known.set(id, sections);
    return {
      id,
      isNew: sums.isNew || sums.isNewBeside,
      isOnlyBeside: sums.isNewBeside && !sums.isNew,
      isPreparation: !hasWrittenFile,
      hasNewWeights: sums.hasNewWeights,
      newBytes: sums.saves,
      hasOnlyLogs: 2 * sums.logs > sums.own,
    };
  }

  /** @param content if the file was read */
  #describe(
    scanned: Listed,
    content: FileContent | undefined,
    { mapped, files }: Pin,
    isLog: boolean,
  ): NodeEntry {
    const [before, isMapped] = [this.unchanged(scanned), mapped.has(scanned)];
    const old = isMapped || hasOtherBytes(before, content) ? undefined : before;
    const isUpload = (old?.shipped ?? old?.restamped) === true || this.#looksShipped(scanned, content, files);
    return {
      ...(content === undefined && old?.kind === "file" ? old : withoutBlocks(scanned)),
      ...content,
      times: [scanned.birthtimeMs, scanned.ctimeMs, scanned.atimeMs],
      generation: old?.generation ?? this.generation,
      // So the next snapshot reads it again.
      signature: isMapped ? "" : signature(scanned),
      linkGroup: this.#linkGroup(scanned),
      ...(old?.shipped ? { shipped: true } : (isUpload || scanned.restamped) && { restamped: true }),
      ...(isUpload && { digest: this.before(scanned.path)?.digest }),
      ...(scanned.isRemoved && { isRemoved: true }),
      ...(scanned.replaces && { replaces: scanned.replaces }),
      ...(isLog && { log: true }),
    };
  }

  #looksShipped(scanned: Scanned, content: FileContent | undefined, { roots }: PinnedFiles): boolean {
    const { path, ino, size, mtimeMs } = scanned;
    const old = this.before(path);
    if (old?.kind !== "file" || !(old.shipped ?? old.restamped)) return false;
    if (!old.signature?.startsWith(`${ino} `) || hasOtherBytes(old, content)) return false;
    if (!isSameVersion({ size: old.size, changedAtMs: old.mtimeMs }, { size, changedAtMs: mtimeMs }))
      return false;
    // In doubt it is the upload, which other users must not get.
    return old.digest === undefined || (digestStart(roots, scanned) ?? old.digest) === old.digest;
  }

  /** A restored file keeps its group until it changes, because the merge may take each of its names from another node. */
  #linkGroup(scanned: Scanned): string | undefined {
    if (scanned.kind !== "file") return undefined;
    const inherited = this.#previous.linkGroups.get(signature(scanned));
    return inherited ?? (scanned.nlink > 1 ? `${this.#node} ${signature(scanned)}` : undefined);
  }

  #deleted(live: readonly Pick<Scanned, "path">[], gone: Pin["gone"]): Iterable<NodeEntry> {
    const paths = new Set(live.values().map(({ path }) => path));
    const deleted = new Map<string, Exclude<NodeEntry, LiveEntry>>();
    for (const [path, old] of this.#previous.entries)
      if (!paths.has(path) && (old.kind !== "deleted" || old.generation > COMMON))
        deleted.set(
          path,
          old.kind === "deleted" ? old : { kind: "deleted", path, generation: this.generation },
        );
    for (const [path, successor] of gone)
      if (!paths.has(path))
        deleted.set(path, {
          kind: "deleted",
          path,
          generation: deleted.get(path)?.generation ?? COMMON,
          successor,
        });
    return deleted.values();
  }

  /** The job may need the space for its next save. */
  discard(): void {
    this.#tree.remove();
  }
}

/** A directory as it was at one scan. */
export interface Pin {
  /** Sorted by path. */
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

/** A small file shares its block, whose digest says nothing about that file alone. */
function hasOtherBytes(old: LiveEntry | undefined, content: FileContent | undefined): boolean {
  if (old?.kind !== "file" || content === undefined) return false;
  return old.size > SHARED_BYTES_MAX && old.blocks.length > 0 && old.blocks.join() !== content.blocks.join();
}

/** Cuts sorted entries where a section begins, and where one of the kept ones lies between them. */
function* cutIntoSections<E extends { readonly path: string }>(
  entries: readonly E[],
  kept: readonly Section[],
): Generator<readonly E[], void> {
  let [start, passed] = [0, 0];
  for (const [nth, { path }] of entries.entries()) {
    const passedBefore = passed;
    while (passed < kept.length && (kept[passed]?.firstPath ?? "") < path) passed += 1;
    if (nth === start || (passed === passedBefore && !beginsSection(path))) continue;
    yield entries.slice(start, nth);
    start = nth;
  }
  if (start < entries.length) yield entries.slice(start);
}

/** Whether the next snapshot would describe the entry in the same way, if its listing is the same. */
function isSettled(entry: NodeEntry): boolean {
  if (entry.kind === "deleted") return entry.generation > COMMON;
  return entry.signature !== "" && entry.linkGroup === undefined;
}
