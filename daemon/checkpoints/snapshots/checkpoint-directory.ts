import { hash } from "node:crypto";
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  mkdirSync,
  readdirSync,
  readSync,
  realpathSync,
  rmSync,
  statfsSync,
  statSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { LAST_SAVE_NAME, SAVE_BEGIN_NAME } from "../../../launch/layout.ts";
import { OWN_PATHS_MAX, type SaveName } from "../../../model/job/checkpoint.ts";
import { isKnownLog, isNamedAsLog, mayBeSave } from "../../../transfer/save-names.ts";
import type { CoveredFile } from "../../artifacts/results/coverage.ts";
import { StoredTree } from "../../artifacts/trees/block-store.ts";
import { BLOCK_BYTES, byPath, pathOnDisk, shownPath } from "../../../transfer/manifest.ts";
import { PLACED, PlannedFolder } from "../../artifacts/trees/placed-blocks.ts";
import { withDaemonRights } from "../../artifacts/trees/rights.ts";
import {
  scanFolder,
  signature,
  type Exclusion,
  type Listing,
  type Scanned,
} from "../../artifacts/trees/scan-folder.ts";
import { CaptureLanes } from "./capture-lanes.ts";
import { DirectorySnapshot, type Capture, type Pin } from "./directory-snapshot.ts";
import type { Section } from "./previous-snapshot.ts";
import { finishedAtMark } from "./marks.ts";
import {
  COMMON,
  RESTORED,
  withParents,
  type LiveEntry,
  type MergedEntry,
  type NodeEntry,
  type RestoredFor,
} from "../gang/merge.ts";
import { NamedMarks, type NamedObservation } from "../watching/named-marks.ts";
import {
  bySide,
  COPIED_BYTES_MAX,
  digestStart,
  FileChanged,
  OPEN_FILES_MAX,
  openListed,
  PinnedFiles,
  type Prefix,
  type Roots,
} from "./pinned-files.ts";
import { ReadWatch, type RestoredUse } from "../watching/read-watch.ts";
import { RenameWatch } from "../watching/rename-watch.ts";
import {
  DirectoryRestore,
  openStored,
  withoutBlocks,
  type Restore,
  type RestoreSource,
} from "../restoring/restore-directory.ts";
import { SaveDetector, type Sampler } from "../watching/save-detector.ts";
import { findLastWrites, type LastWrites } from "../watching/save-on-notice.ts";
import { SaveWatch, type SaveObservation } from "../watching/save-watch.ts";
import { checkUnreadable } from "./unreadable-entries.ts";
import { findMapped, findOpenForWriting } from "../watching/writers.ts";

import type { BesideFiles } from "../beside/beside-files.ts";
import { isBeside, parseBeside } from "../beside/beside-paths.ts";
import { findTooLarge } from "../beside/fit-to-disk.ts";
import { WorkingCopy, type CopyOptions } from "../beside/working-copy.ts";
import { toExclusion } from "./exclusions.ts";
import { isOnTmpfs } from "../../../runtime/tmpfs.ts";
import { SHARED_BYTES_MAX } from "../../../transfer/block-cutter.ts";
import { SHORT_QUIET_MS } from "../../../transfer/quiet-times.ts";
import { SaveCount } from "../watching/save-count.ts";

/** The Python client reads it at each start and each save, whether the program loads anything or not. */
const LINEAGE_FILE = ".lineage";
const SAMPLE_BYTES = 4_096;
/** A larger file is set aside only if nothing cheaper will do. */
const SMALL_BYTES_MAX = 64e6;
/** Files that have changed within this time are likely to change again before they are stored. */
const RECENT_MS = 1_000;
/** Two writes within this time may leave the same time stamp. */
const TICK_MS = 20;
/** Scans take at most this share of a CPU. */
const SCAN_SHARE = 0.075;

export interface DirectoryOptions {
  /** Whether each snapshot reads all files again; by default on tmpfs. */
  readonly rereads?: boolean | undefined;
  /** The folder of the block store. */
  readonly store: string;
  /** Such as `12.1`. This node's snapshots are the trees `12.1.GENERATION`. */
  readonly attempt: string;
  readonly node: number;
  /** By default `node`. */
  readonly restoredFor?: RestoredFor | undefined;
  /** gpumesh has created it, and the checkpoint directory must be inside. */
  readonly attemptDir: string;
  readonly folder: string;
  readonly mark: string;
  /** The job's `checkpointMark`. */
  readonly namedMark?: string | undefined;
  /** Both as for `NamedMarks`. */
  readonly rerunnable?: number | undefined;
  readonly namedSinceMs?: number | undefined;
  /** Those of the restored checkpoint. */
  readonly saveNames?: readonly SaveName[] | undefined;
  /** Patterns as in .gitignore. */
  readonly exclude?: readonly string[] | undefined;
  /** The job's copy of its working directory, if snapshots keep the changes to all of it. */
  readonly copy?: CopyOptions | undefined;
  /** Other nodes have their own copies of it. */
  readonly hasPeers?: boolean;
  /** So many nodes share out the restored files, each to store some of them. Absent if this node stores all. */
  readonly savers?: number | undefined;
  readonly lanes?: number;
}

export interface Observation {
  /** Changes with each scan that finds a save in progress. */
  readonly version: number;
  /** Changes with each scan that finds any change. */
  readonly revision: number;
  /** The job may change files through memory maps, which no scan sees. */
  readonly hasMaps: boolean;
  readonly restored: RestoredUse;
  /** For how long no save is known to have been in progress. */
  readonly quietMs: number;
  readonly savedBytes: number;
  /** As in `SaveCount`. */
  readonly saveCount: number;
  /** The time of the mark, by the node's clock; 0 for none. */
  readonly markedAt: number;
  readonly named?: NamedObservation | null;
  readonly save?: SaveObservation | null;
}

export interface Ranks {
  readonly pids: readonly number[];
  readonly hasSucceeded: boolean;
  /** With 0. */
  readonly haveSaversExited: boolean;
}

export interface CaptureRequest {
  readonly generation: number;
  readonly at: "mark" | "named" | "quiet" | "forced" | "exit";
  /** As observed. A quiet point is over if it has changed. */
  readonly version: number;
  readonly isDeclared?: boolean;
}

/** `CaptureDirectoryReply` in checkpoints.proto describes the fields. */
export interface DirectoryCapture extends Capture {
  readonly keepsSave: boolean;
  readonly saveNamesJson: string;
}

export interface StoreRequest extends CaptureRequest {
  readonly isPinned: boolean;
  /** The name of the snapshot's `Journal`, if another node follows it. */
  readonly journal?: string;
}

export interface PinRequest extends CaptureRequest {
  /** As observed on all nodes before any of them pins. */
  readonly revision: number;
  /** `frozen, last`: take the instant also if a file is half written. */
  readonly ranks: "running" | "frozen" | "frozen, last";
}

/** `busy`: try again with frozen ranks. `saving`: the quiet point is over. */
export type PinOutcome = "pinned" | "busy" | "saving";

interface Chosen {
  readonly entries: readonly Scanned[];
  /** Newer entries are left out. */
  readonly isSaving: boolean;
  /** As in `SaveWatch`. */
  readonly keepsSave: boolean;
}

/** One node's copy of a job's checkpoint directory. Its calls block their thread. */
export class CheckpointDirectory {
  readonly #options: DirectoryOptions;
  readonly #now: () => number;
  readonly #detector: SaveDetector;
  readonly #saves = new SaveCount();
  readonly #watch: SaveWatch;
  readonly #named: NamedMarks | null;
  /** The job's processes at the last observation. */
  #pids: readonly number[] = [];
  #scan = { at: 0, nextAt: 0, markedAt: 0 };
  readonly #isExcluded: Exclusion;
  readonly #roots: Roots;
  readonly #copy: WorkingCopy | null;
  readonly #beside: BesideFiles | null;
  /** When (Unix ms) the last observation began. */
  #observedAtMs = 0;
  #reads: { readonly watch: ReadWatch; readonly savedBytes: number } | null = null;
  #snapshot: DirectorySnapshot | null = null;
  readonly #sections = new Map<string, readonly Section[]>();
  #pin: (Pin & Omit<Chosen, "entries"> & { readonly tooLarge: ReadonlySet<Scanned> }) | null = null;
  #restore: DirectoryRestore | null = null;
  /** The names of the files that the job had mapped when the snapshot began, and the signatures of the large ones that were flushed then. */
  #maps = { names: new Set() as ReadonlySet<string>, flushed: new Set<string>() };
  #hasMaps = false;
  #hasScanned = false;
  /** The names at the top of the directory that came with the job. */
  #uploaded: ReadonlySet<string | undefined> | null = null;
  #unreadable: string[] = [];
  #listing: Listing = new Map();
  #sorted: {
    readonly listing: Listing;
    readonly beside: unknown;
    readonly entries: readonly Scanned[];
  } | null = null;
  /** These have changed during a copy: since the last snapshot, or ever if they are beside the directory. */
  readonly #unsteady = new Set<string>();
  readonly #renames = new RenameWatch();

  constructor(options: DirectoryOptions, now = (): number => performance.now()) {
    this.#options = options;
    this.#now = now;
    const { store, attempt, node, folder, copy, savers = 1 } = options;
    const isExcluded = toExclusion(options.exclude);
    this.#isExcluded = (path) => isBeside(path) || isExcluded?.(path) === true;
    this.#roots = { folder, copy: copy?.folder ?? folder };
    const originals = new StoredTree(store, `${attempt}.originals`);
    const own = { node, savers, originals, sample: this.#sample, now };
    this.#copy = copy ? new WorkingCopy({ ...copy, ...own, directory: this.#ownFolder() }) : null;
    this.#beside = this.#copy?.files ?? null;
    this.#named =
      options.namedMark === undefined
        ? null
        : new NamedMarks(options.namedMark, options.rerunnable, options.namedSinceMs);
    this.#detector = new SaveDetector(this.#sample, now());
    const files = {
      beginMark: join(options.attemptDir, SAVE_BEGIN_NAME),
      lastSaveFile: join(options.attemptDir, LAST_SAVE_NAME),
    };
    this.#watch = new SaveWatch(files, this.#detector, this.#beside);
  }

  get isPrepared(): boolean {
    return this.#tree(RESTORED).id !== null;
  }

  /** Creates the files of a checkpoint, whose manifest the node has, for `fillFiles`. False if the directory is prepared. */
  layOut(from: Restore): boolean {
    const { store, attempt } = this.#options;
    if (this.isPrepared) return false;
    if (this.#restore !== null) return true;
    const [manifest, planned] = [
      new StoredTree(store, `${attempt}.manifest`),
      new PlannedFolder(store, attempt + PLACED),
    ];
    planned.tree.remove();
    this.#restore = this.#beginRestore(openStored(manifest, from.id), from);
    this.#restore.plan(planned);
    return true;
  }

  #beginRestore(source: RestoreSource, from: Omit<Restore, "id">): DirectoryRestore {
    const folder = this.#ownFolder();
    mkdirSync(folder, { recursive: true });
    const isExcluded: Exclusion = (path) => this.#isExcluded(path) && !this.#copy?.wants(path);
    const fitToNewCode = (entry: MergedEntry): MergedEntry | null =>
      this.#copy ? this.#copy.fitToNewCode(entry) : entry;
    const node = this.#options.restoredFor ?? this.#options.node;
    return new DirectoryRestore(source, { folder, node, isExcluded, fitToNewCode }, from);
  }

  #completeRestore(from: Restore | RestoreSource): void {
    if ("id" in from) {
      const tree = new StoredTree(this.#options.store, from.id);
      this.#restore ??= this.#beginRestore(openStored(tree, from.id), from);
      return this.#restore.complete();
    }
    const restore = this.#beginRestore(from, { hasNewCode: true });
    try {
      restore.complete();
    } catch (error) {
      restore.undo();
      throw error;
    }
    this.#restore = restore;
  }

  /**
   * Creates the directory, completes a restore, and records with what the attempt begins. Does nothing once it has succeeded.
   *
   * @param from the checkpoint, which is laid out and filled, or whole on this node, or that of another job from a bucket; null
   * for none; `present` if the caller has put one there
   */
  prepare(from: Restore | RestoreSource | "present" | null): void {
    const { node, attemptDir, savers } = this.#options;
    const base = this.#tree(RESTORED);
    if (base.id !== null) return;
    const folder = this.#ownFolder();
    mkdirSync(folder, { recursive: true });
    if (from !== null && from !== "present") this.#completeRestore(from);
    const restored = this.#restore?.entries ?? null;
    this.#restore = null;
    const beside = (restored && this.#copy?.takeOut(folder, restored)) ?? [];
    const listing = [...this.#rescan().values()];
    this.#watch.begin(this.#options.saveNames);
    if (restored !== null) {
      const saves = listing.filter(
        ({ path, size }) =>
          size > 0 && !restored.get(path)?.shipped && !isKnownLog(path) && path !== LINEAGE_FILE,
      );
      this.#reads = {
        watch: new ReadWatch(folder, attemptDir, saves),
        savedBytes: this.#detector.savedBytes,
      };
    }
    const entries = listing.values().map((scanned): NodeEntry => {
      const {
        node: owner,
        storedBy = 0,
        part: _,
        ...entry
      }: MergedEntry = restored?.get(scanned.path) ?? withoutBlocks(scanned);
      const history = { generation: owner === node ? RESTORED : COMMON, signature: signature(scanned) };
      const isUpload = from === null || (entry.shipped ?? entry.restamped);
      // A node's own version, and the code that came with the job, may differ from what the others have.
      const isForeign =
        savers &&
        restored?.has(entry.path) &&
        entry.kind === "file" &&
        !entry.shipped &&
        owner !== node &&
        (owner ?? storedBy) % savers !== node;
      return {
        ...entry,
        ...history,
        ...(isForeign && { foreign: true }),
        ...(from === null && { shipped: true }),
        ...(isUpload && entry.kind === "file" && { digest: digestStart(this.#roots, scanned) }),
      };
    });
    base.create().writeManifest([entries, beside].values().flatMap((some) => some));
  }

  /** As in `JobCheckpoints`. Returns the paths that it has deleted. */
  restoreBeside(): readonly string[] {
    return this.#copy?.begin(this.#tree(RESTORED)) ?? [];
  }

  /** @param isFresh scans now, however long that takes */
  observe(isFresh: boolean, ranks?: Ranks): Observation {
    this.#pids = ranks?.pids ?? [];
    this.#observedAtMs = Date.now();
    if (isFresh || this.#now() >= this.#scan.nextAt) this.#rescan();
    const beside = this.#beside;
    // The look before SIGTERM is the last that finds the open files.
    const isLastLook = isFresh && this.#pids.length > 0;
    if (beside?.isDue(isLastLook ? Infinity : isFresh ? this.#scan.markedAt : 0)) this.#scanBeside();
    const { activeAt, savedBytes, changedAt } = this.#detector;
    const { at, markedAt } = this.#scan;
    return {
      version: activeAt,
      quietMs: at - activeAt,
      savedBytes: savedBytes - (this.#reads?.savedBytes ?? 0),
      saveCount: this.#saves.count,
      markedAt,
      named: this.#named?.observe(ranks?.hasSucceeded) ?? null,
      save: this.#watch.observe(ranks?.haveSaversExited),
      revision: Math.max(changedAt, beside?.detector.changedAt ?? 0),
      hasMaps: this.#hasMaps,
      restored: this.#reads?.watch.use ?? "",
    };
  }

  /**
   * By the newest scan.
   *
   * @param except `known logs`, or `all logs`: also the files that are only written like one
   */
  findLastWrites(
    except: "known logs" | "all logs",
    openAtNotice: readonly string[],
    noticeAt = Infinity,
  ): LastWrites {
    const isLog = except === "all logs" ? this.#detector.isLog : isKnownLog;
    const files = this.#listing.values().filter(({ kind, path }) => kind === "file" && !isLog(path));
    const hasSavedAgain = this.#watch.hasSavedAgain(noticeAt, openAtNotice);
    return { ...findLastWrites(files, openAtNotice), hasSavedAgain };
  }

  /**
   * Holds the directory as it is at this instant, for `capture`. A snapshot's first call is made while the ranks run. It succeeds
   * if nothing has changed since the observation, so all nodes that succeed have an instant in common.
   *
   * @param pids the job's processes
   * @throws FileChanged
   */
  pin(request: PinRequest, pids: readonly number[]): PinOutcome {
    const runs = request.ranks === "running";
    this.unpin();
    const snapshot = (runs ? null : this.#snapshot) ?? this.#begin(request.generation, pids);
    const beside = this.#beside;
    const chosen = this.#choose(request, snapshot, "pinned", runs || beside?.isSlow === false);
    if (chosen === null) return "saving";
    const { changedAt } = this.#detector;
    const changed = snapshot
      .narrow(chosen.entries)
      .filter((one) => one.kind === "file" && !snapshot.unchanged(one));
    const open = changed.length === 0 ? new Map<string, never>() : findOpenForWriting(pids);
    const isOpen = ({ path }: Scanned): boolean => open.has(basename(path));
    const isHalfWritten = (one: Scanned): boolean =>
      open.get(basename(one.path)) === "write" &&
      one.size < SMALL_BYTES_MAX &&
      isNewerThan(one, RECENT_MS) &&
      !this.#hasGrown(one);
    const mayChangeUnseen = (one: Scanned): boolean =>
      isNewerThan(one, TICK_MS) || (isOpen(one) && one.size > SMALL_BYTES_MAX);
    const mapped = chosen.entries.filter(this.#isMapped);
    this.#hasMaps = mapped.some(({ path }) => !isBeside(path));
    const isBesideBusy = (): boolean =>
      beside?.isSlow === false && !beside.isStillSince(this.#observedAtMs - TICK_MS);
    if (
      runs &&
      (changedAt > request.revision || mapped.length > 0 || changed.some(mayChangeUnseen) || isBesideBusy())
    )
      return "busy";
    if (request.ranks !== "frozen, last" && changed.some(isHalfWritten)) return "busy";
    this.#hold(snapshot, chosen, open, pids);
    this.#rescan();
    if (runs && beside?.isSlow === false && changed.some((one) => beside.hasChanged(one))) return "busy";
    return this.#detector.changedAt === changedAt ? "pinned" : "busy";
  }

  unpin(): void {
    this.#pin?.files[Symbol.dispose]();
    this.#pin = null;
  }

  /**
   * Stores the directory as a tree: as it was pinned, or else with its logs as they are meanwhile. Files that the previous
   * generation has are not read again. Null if a save has come between.
   *
   * @throws FileChanged
   */
  capture(
    request: StoreRequest,
    pids: readonly number[],
    onBytes: (bytes: number) => void,
  ): DirectoryCapture | null {
    try {
      let grownPath = "";
      if (!request.isPinned) {
        this.unpin();
        const snapshot = this.#begin(request.generation, pids);
        const chosen = this.#choose(request, snapshot, "running");
        if (chosen === null) return null;
        this.#hold(snapshot, chosen, null, pids);
      }
      if (this.#pin === null || this.#snapshot?.generation !== request.generation) return null;
      if (request.at === "mark") grownPath = this.#findGrownSince(this.#scan.markedAt, this.#pin.listing);
      else if (this.#pin.keepsSave && request.isDeclared !== true)
        grownPath = this.#findGrownSince(this.#watch.declaredAt, this.#pin.listing);
      if (request.at === "named") grownPath = this.#named?.grownPath ?? "";
      const { store, attempt, lanes = 1 } = this.#options;
      const target = {
        store,
        name: `${attempt}.${request.generation}`,
        journal: request.journal ?? "",
      };
      const capture = this.#snapshot.store(
        this.#pin,
        this.#isLog,
        request.at === "mark",
        new CaptureLanes(target, lanes, onBytes),
      );
      for (const path of this.#unsteady) if (!isBeside(path)) this.#unsteady.delete(path);
      for (const { path } of this.#pin.files.skipped) this.#unsteady.add(path);
      const unreadablePath = shownPath(this.#unreadable[0] ?? "");
      const skippedPath =
        this.#beside?.nameSkipped([...this.#pin.tooLarge, ...this.#pin.files.skipped]) ?? "";
      const [{ isSaving, keepsSave }, saveNamesJson] = [this.#pin, JSON.stringify(this.#watch.names)];
      // The first node speaks for the copy, because the others have none if it serves them its folder.
      const isPreparation =
        (this.#beside !== null || this.#options.node > 0) && capture.isPreparation === true;
      const paths = { grownPath, unreadablePath, skippedPath, ownPaths: this.#listOwnPaths() };
      return { ...capture, ...paths, isPreparation, isSaving, keepsSave, saveNamesJson };
    } catch (error) {
      if (error instanceof FileChanged) this.#unsteady.add(error.path);
      this.#snapshot?.discard();
      throw error;
    } finally {
      this.unpin();
      this.#snapshot = null;
    }
  }

  /** The digests of each section of a snapshot's manifest; undefined unless this process has just written it. */
  findSections(id: string): readonly (readonly string[])[] | undefined {
    return this.#sections.get(id)?.map(({ manifest }) => manifest);
  }

  /** Nobody knows how long such a file was at the mark, so a job that resumes writes its last lines again. */
  #findGrownSince(markedAt: number, entries: readonly Scanned[]): string {
    const { path = "" } =
      entries.find(
        (one) =>
          one.kind === "file" && one.ctimeMs > markedAt && this.#hasGrown(one) && !isNamedAsLog(one.path),
      ) ?? {};
    return shownPath(parseBeside(path)?.path ?? path);
  }

  /** As in `CheckpointRecord`. */
  #listOwnPaths(): string[] {
    if (this.#copy === null) return [];
    return (this.#beside?.listTopmost() ?? this.#listTopmost())
      .filter(({ path }) => !isKnownLog(path))
      .toSorted((a, b) => a.birthtimeMs - b.birthtimeMs)
      .slice(0, OWN_PATHS_MAX)
      .map(({ path }) => shownPath(path));
  }

  /** The entries at the top of the directory that did not come with the job. */
  #listTopmost(): readonly Scanned[] {
    const base = this.#tree(RESTORED);
    const uploaded = (this.#uploaded ??= new Set(
      (base.id === null ? [].values() : base.entries<LiveEntry>(base.id))
        .filter(({ shipped }) => shipped)
        .map(({ path }) => path.split("/", 1)[0]),
    ));
    return [...this.#listing.values()].filter(({ path }) => !path.includes("/") && !uploaded.has(path));
  }

  /** Deletes those of these folders that hold nothing but what the snapshot of this generation has. */
  prune(generation: number, folders: readonly string[]): void {
    const tree = this.#tree(generation);
    if (tree.id === null) return;
    const stored = new Map(
      tree.entries<NodeEntry>(tree.id).map((one) => [one.path, one.kind !== "deleted" && one.signature]),
    );
    const root = this.#ownFolder();
    // Excluded files count too, because no checkpoint has them.
    const present = scanFolder(root);
    const changed = withParents([...present.values()], (one) => stored.get(one.path) !== signature(one));
    const kept = new Set(changed.map(({ path }) => path));
    for (const path of folders)
      if (present.has(path) && !kept.has(path))
        rmSync(pathOnDisk(root, path), { recursive: true, force: true });
  }

  /** The files that are still as the attempt's newest snapshot on this node has them. Takes back an unfinished restore. */
  covered(): readonly CoveredFile[] {
    this.#restore?.undo();
    this.#restore = null;
    const { store, attempt } = this.#options;
    const generations = withDaemonRights(() => readdirSync(join(store, "trees")))
      .map((name) => (name.startsWith(`${attempt}.`) ? Number(name.slice(attempt.length + 1)) : 0))
      .filter((generation) => generation > 0 && this.#tree(generation).id !== null);
    const tree = this.#tree(Math.max(RESTORED, ...generations));
    if (tree.id === null) return [];
    const present = scanFolder(this.#ownFolder(), this.#isExcluded, this.#listing);
    return tree
      .entries<NodeEntry>(tree.id)
      .flatMap((entry): readonly CoveredFile[] => {
        const found = present.get(entry.path);
        const isCovered =
          found && entry.kind === "file" && !entry.shipped && entry.signature === signature(found);
        if (!isCovered) return [];
        const file = [found.path, found.size, Math.floor(found.mtimeMs), entry.generation] as const;
        // A snapshot does not read all of a log again, and may leave a file's blocks to another node.
        const hasOwnBlocks =
          entry.size > SHARED_BYTES_MAX && entry.size === found.size && entry.blocks.length > 0 && !entry.log;
        return [hasOwnBlocks ? [...file, entry.blocks] : file];
      })
      .toArray();
  }

  /** Does all that need not be done while the ranks are frozen. */
  #begin(generation: number, pids: readonly number[]): DirectorySnapshot {
    // On tmpfs, a write through a mapping sets no time, and the mapping may be gone by now.
    const rereads = this.#options.rereads ?? isOnTmpfs(this.#options.attemptDir);
    const snapshot = new DirectorySnapshot(
      (number) => this.#tree(number),
      generation,
      this.#options.node,
      rereads,
      this.#sections,
    );
    this.#maps = { names: findMapped(pids), flushed: new Set() };
    const sorted = this.#sort(this.#listing);
    for (const scanned of snapshot.narrow(sorted)) snapshot.keeps(scanned);
    for (const scanned of sorted) {
      if (scanned.size <= SMALL_BYTES_MAX || !this.#isMapped(scanned)) continue;
      // The first write to a clean page sets the file's times (page_mkwrite in the kernel's filesystems/locking.rst).
      this.#withFile(scanned.path, fdatasyncSync);
      this.#maps.flushed.add(signature(scanned));
    }
    return (this.#snapshot = snapshot);
  }

  readonly #isMapped = (scanned: Scanned): boolean =>
    this.#maps.names.size > 0 &&
    scanned.kind === "file" &&
    this.#maps.names.has(basename(scanned.path)) &&
    !this.#maps.flushed.has(signature(scanned));

  #hasGrown({ path, ctimeMs }: Scanned): boolean {
    return this.#findDetector(path).hasOnlyGrown(path, ctimeMs - 1);
  }

  #findDetector(path: string): SaveDetector {
    return (isBeside(path) && this.#beside?.detector) || this.#detector;
  }

  readonly #isLog = (path: string): boolean => this.#findDetector(path).isLog(path);

  /** @param open the files that the job can write; null if the snapshot is of no exact instant */
  #hold(
    snapshot: DirectorySnapshot,
    { entries: chosen, ...facts }: Chosen,
    open: ReturnType<typeof findOpenForWriting> | null,
    pids: readonly number[],
  ): void {
    const { store, attempt } = this.#options;
    const tooLarge = this.#findTooLarge(snapshot, chosen);
    const listing = tooLarge.size === 0 ? chosen : chosen.filter((one) => !tooLarge.has(one));
    // A map changes the file under all of its names.
    const mappedInodes = new Set(listing.filter(this.#isMapped).map(({ ino }) => ino));
    const mapped = new Set(listing.filter(({ kind, ino }) => kind === "file" && mappedInodes.has(ino)));
    for (const { path } of mapped) snapshot.distrust(path);
    const toRead = new Set(
      snapshot
        .narrow(listing)
        .filter((one) => one.kind === "file" && (mapped.has(one) || !snapshot.keeps(one))),
    );
    const files = new PinnedFiles(
      { ...this.#roots, folder: this.#ownFolder() },
      join(store, "trees", `${attempt}.pinned`),
      [...toRead],
    );
    const gone = [...this.#renames.successors].filter(([path]) => !this.#listing.has(path));
    this.#pin = { listing, toRead, files, mapped, gone, tooLarge, isExact: open !== null, ...facts };
    // No failed snapshot is repeated for a file beside the directory, so those are set aside more readily.
    const exposed = [...toRead].filter(({ path }) => open !== null || isBeside(path));
    const writers = open ?? findOpenForWriting(exposed.length > 0 ? pids : []);
    for (const scanned of exposed.toSorted((a, b) => bySide(a, b) || a.size - b.size)) {
      const { path, size } = scanned;
      const access = writers.get(basename(path));
      const isCheap = isBeside(path) && size <= SHARED_BYTES_MAX && toRead.size <= OPEN_FILES_MAX;
      const isUnsteady = mapped.has(scanned) || this.#unsteady.has(path) || access === "update";
      if (!(isUnsteady || isCheap || access || this.#isLog(path) || isNewerThan(scanned, RECENT_MS)))
        continue;
      const seemsToGrow = size > SMALL_BYTES_MAX && !isUnsteady && this.#hasGrown(scanned);
      const isAppendOnly = seemsToGrow && access === "append";
      if (!isAppendOnly && files.setAside(scanned)) continue;
      // It would probably be read in vain, and hold the saves up meanwhile.
      const isHopeless =
        mapped.has(scanned) || (size > COPIED_BYTES_MAX && access !== undefined && !isAppendOnly);
      if (isBeside(path) && isHopeless) files.skipped.add(scanned);
      else if (mapped.has(scanned)) throw new FileChanged(path);
      else if (seemsToGrow) files.prefixes.set(scanned, this.#prefix(snapshot, scanned, isAppendOnly));
    }
  }

  #findTooLarge(snapshot: DirectorySnapshot, listing: readonly Scanned[]): ReadonlySet<Scanned> {
    if (!this.#beside?.listing.size) return new Set();
    const unstored = snapshot.narrow(listing).filter((one) => one.kind === "file" && !snapshot.keeps(one));
    return findTooLarge(listing, unstored, statfsSync(this.#roots.copy));
  }

  #prefix(snapshot: DirectorySnapshot, { path, size }: Scanned, isAppendOnly: boolean): Prefix {
    const [old, ends] = [snapshot.before(path), this.#sample(path, size)?.digest];
    const isKnown =
      isAppendOnly &&
      this.#findDetector(path).hasOnlyGrown(path, old?.times?.[1] ?? 0) &&
      snapshot.adopt(old);
    return {
      known: isKnown ? old.blocks.slice(0, Math.floor(old.size / BLOCK_BYTES)) : [],
      isIntact: (file) => sampleEnds(file, size).digest === ends,
    };
  }

  #choose(
    { at, version, isDeclared }: CaptureRequest,
    snapshot: DirectorySnapshot,
    directory: "pinned" | "running",
    scansBeside = true,
  ): Chosen | null {
    const listing = this.#rescan();
    const wasThere = (path: string): boolean => snapshot.before(path) !== undefined;
    checkUnreadable(this.#unreadable, wasThere);
    if (at === "named" && this.#named?.observe().version !== version) return null;
    if (at === "quiet" && this.#detector.activeAt !== version) return null;
    const isTouchLost = scansBeside && this.#scanBeside();
    // The gang has not known that the touch needs a pin, or is missed.
    if (at === "mark" && isTouchLost) return null;
    if (at === "mark") return this.#chooseAtTouch(listing, wasThere, directory);
    if (isDeclared === true)
      this.#watch.noteDeclared((at === "named" && this.#named?.match?.ctimeMs) || Infinity);
    return { entries: this.#sort(listing), isSaving: false, keepsSave: this.#watch.keepsSave };
  }

  /** The directory of the touch, or else all of it. @throws FileChanged if the mark is missed */
  #chooseAtTouch(
    listing: Listing,
    wasThere: (path: string) => boolean,
    directory: "pinned" | "running",
  ): Chosen | null {
    const isLog = (path: string): boolean => this.#isLog(path) || !mayBeSave(path);
    const [{ markedAt }, { activeAt }, { touch, isBegun }] = [
      this.#scan,
      this.#detector,
      this.#watch.observe(),
    ];
    if (touch === "missed") throw new FileChanged(this.#watch.changedPath ?? "");
    const all = this.#sort(listing);
    const entries = touch === "changed" ? all : finishedAtMark(all, markedAt, isLog, wasThere);
    // A scan is no instant, and only a pin proves that nothing has changed during it.
    const again = directory === "pinned" ? listing : this.#rescan();
    const hasMoved =
      touch === "changed"
        ? this.#detector.activeAt !== activeAt
        : again !== listing &&
          entries.some(({ path }) => !again.has(path) && !isBeside(path) && !isLog(path));
    if (hasMoved) return null;
    if (this.#scan.markedAt === markedAt) this.#watch.noteTouchTaken();
    const isLater = ({ path, ctimeMs }: Scanned): boolean => ctimeMs > markedAt && !isLog(path);
    const mayBeSaving = touch !== "changed" && (isBegun || this.#watch.observe().isBegun);
    return { entries, isSaving: mayBeSaving && again.values().some(isLater), keepsSave: false };
  }

  /** With the changes beside the directory, by their newest scan. */
  #sort(listing: Listing): readonly Scanned[] {
    const beside = this.#beside?.sorted;
    if (this.#sorted?.listing !== listing || this.#sorted.beside !== beside)
      this.#sorted = { listing, beside, entries: [...(beside ?? []), ...listing.values()].toSorted(byPath) };
    return this.#sorted.entries;
  }

  /** Returns whether it has found that leaving out newer files no longer gives the instant of the newest touch. */
  #scanBeside(): boolean {
    if (this.#beside === null) return false;
    const before = this.#watch.observe().touch;
    this.#watch.takeBeside(this.#beside.scan(this.#scan.markedAt));
    const { touch } = this.#watch.observe();
    return touch !== before && (touch === "changed" || touch === "missed");
  }

  #rescan(): Listing {
    const begunAt = this.#now();
    // The mark comes first, because the job may touch it again meanwhile.
    const markedAt = statSync(this.#options.mark, { throwIfNoEntry: false })?.ctimeMs ?? 0;
    const cpu = process.cpuUsage();
    this.#unreadable = [];
    const listing = scanFolder(this.#ownFolder(), this.#isExcluded, this.#listing, (path) => {
      this.#unreadable.push(path);
    });
    const { user, system } = process.cpuUsage(cpu);
    const at = this.#now();
    // The files of the first scan are restored or uploaded, or an earlier daemon has seen them.
    this.#detector.take(
      listing,
      at,
      markedAt,
      this.#hasScanned ? (entry) => this.#saves.noteWrite(entry) : undefined,
    );
    this.#hasScanned = true;
    if (at - this.#detector.activeAt >= SHORT_QUIET_MS)
      this.#saves.notePause(listing, () => findOpenForWriting(this.#pids));
    if (this.#named?.take(listing, at, this.#pids, this.#detector.isLog)) this.#saves.noteMatch(listing);
    this.#watch.take(listing, markedAt, this.#pids);
    if (listing !== this.#listing) this.#sorted = null;
    this.#listing = listing;
    if (this.#options.hasPeers) this.#renames.follow(this.#options.folder, listing);
    this.#reads?.watch.take(listing, this.#detector.savedBytes - this.#reads.savedBytes);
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
    const cure = "use a folder inside the working directory, not a symlink";
    throw new Error(
      `the checkpoint directory resolves to ${resolved}, outside the folders that gpumesh created for the job: ${cure}`,
    );
  }

  readonly #sample: Sampler = (path, size) => this.#withFile(path, (file) => sampleEnds(file, size));

  #withFile<T>(path: string, use: (file: number) => T): T | null {
    const file = openListed(this.#roots, path);
    if (file === null) return null;
    try {
      return use(file);
    } finally {
      closeSync(file);
    }
  }

  #tree(generation: number): StoredTree {
    return new StoredTree(this.#options.store, `${this.#options.attempt}.${generation}`);
  }
}

function sampleEnds(file: number, size: number): NonNullable<ReturnType<Sampler>> {
  const length = Math.min(size, SAMPLE_BYTES);
  const ends = Buffer.alloc(2 * length);
  readSync(file, ends, 0, length, 0);
  readSync(file, ends, length, length, size - length);
  return { digest: hash("sha256", ends), isText: !ends.includes(0) };
}

function isNewerThan({ ctimeMs }: Scanned, ms: number): boolean {
  return Math.abs(Date.now() - ctimeMs) < ms;
}
