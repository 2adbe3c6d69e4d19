import { lstatSync, realpathSync, type Stats } from "node:fs";
import { relative } from "node:path";
import { parentPath, pathOnDisk, storedPath } from "../../../transfer/manifest.ts";
import { isSameVersion } from "../../../transfer/file-version.ts";
import type { StoredTree } from "../../artifacts/trees/block-store.ts";
import { signature, unlessGone, type Exclusion } from "../../artifacts/trees/scan-folder.ts";
import { RESTORED, type LiveEntry, type MergedEntry, type NodeEntry } from "../gang/merge.ts";
import { withoutBlocks } from "../restoring/restore-directory.ts";
import { toExclusion } from "../snapshots/exclusions.ts";
import { BesideFiles, type BesideOptions } from "./beside-files.ts";
import { isBeside, parseBeside } from "./beside-paths.ts";
import { BesideRestore } from "./beside-restore.ts";

/** A build goes by modification times, and so may take these for newer than a source that was edited while the job waited. */
const BUILT = /\.(?:o|a|so|class)$/;

export interface CopyOptions {
  readonly folder: string;
  /** Patterns as in .gitignore, relative to that folder. */
  readonly exclude?: readonly string[] | undefined;
}

interface Options extends CopyOptions, Pick<BesideOptions, "node" | "originals" | "sample" | "now"> {
  /** The checkpoint directory, resolved. */
  readonly directory: string;
  /** The number of nodes that store a copy. */
  readonly savers: number;
}

/** One node's copy of the working directory, around its checkpoint directory. */
export class WorkingCopy {
  /** Null if the checkpoint directory is the whole copy. */
  readonly files: BesideFiles | null;
  readonly #options: Options;
  readonly #isExcluded: Exclusion | undefined;
  readonly #restore: BesideRestore;

  constructor(options: Options) {
    const { folder, node, exclude } = options;
    const directory = storedPath(relative(realpathSync(folder), options.directory));
    const isExcluded: Exclusion = (path) => path === `${directory}/` || this.#isExcluded?.(path) === true;
    this.#options = options;
    this.#isExcluded = toExclusion(exclude);
    this.#restore = new BesideRestore(folder, directory, node);
    this.files = directory === "" ? null : new BesideFiles({ ...options, isExcluded });
  }

  /** Whether this node restores the entry. It takes its own, and its share of those of the nodes that the job no longer has. */
  wants(path: string): boolean {
    const { node, savers } = this.#options;
    const beside = parseBeside(path);
    if (beside === null || (beside.node !== node && beside.node % savers !== node)) return false;
    return beside.path === "" || !this.#isExcluded?.(beside.path);
  }

  /** The entry as a job with new code gets it; null if the new upload has another file there than the old one had. */
  fitToNewCode(entry: MergedEntry): MergedEntry | null {
    const beside = parseBeside(entry.path);
    if (beside !== null && entry.isRemoved) return this.#fitRemoval(entry, beside.path);
    if (beside === null || entry.kind === "folder") return entry;
    const found = this.#find(beside.path);
    if (found && !isReplacedBy(entry, found)) return null;
    const isBuilt = entry.kind === "file" && ((entry.mode & 0o100) !== 0 || BUILT.test(entry.path));
    return isBuilt ? { ...entry, mtimeMs: 0 } : entry;
  }

  #fitRemoval(entry: MergedEntry, path: string): MergedEntry | null {
    const found = this.#isFolder(parentPath(path)) ? this.#find(path) : null;
    if (found === null) return null;
    if (!found.isDirectory()) return isReplacedBy(entry, found) ? entry : null;
    const { mode, mtimeMs } = found;
    return { path: entry.path, kind: "folder", mode: mode & 0o777, mtimeMs, goesIfEmpty: true };
  }

  /** No link leads to it. */
  #isFolder(path: string): boolean {
    return path === "" || (this.#isFolder(parentPath(path)) && this.#find(path)?.isDirectory() === true);
  }

  #find(path: string): Stats | null {
    return unlessGone(() => lstatSync(pathOnDisk(this.#options.folder, path)));
  }

  /** As in `BesideRestore`. The entries are for the attempt's first generation. */
  takeOut(folder: string, restored: ReadonlyMap<string, MergedEntry>): readonly NodeEntry[] {
    return this.#restore.takeOut(folder, restored).map((merged) => {
      const { node: _, storedBy: __, part: ___, ...entry } = merged;
      return { ...entry, generation: RESTORED, signature: "" };
    });
  }

  /**
   * Notes the files that the job has not written, and then lays the restored ones over them. Safe to repeat.
   * Returns the paths that this call has deleted.
   *
   * @param base the attempt's first generation, with the entries from `takeOut`
   */
  begin(base: StoredTree): readonly string[] {
    const { files } = this;
    files?.begin();
    if (!this.#restore.isPending || base.id === null) return [];
    const all = [...base.entries<LiveEntry>(base.id)];
    const waiting = all.filter(({ path }) => isBeside(path));
    this.#restore.layOver(waiting.filter((entry) => entry.signature === ""));
    files?.scan(0);
    // So the first snapshot does not take them for new.
    const restored = new Map(waiting.map((entry) => [entry.path, entry]));
    const placed = [...(files?.listing.values() ?? [])].flatMap((listed) => {
      const entry =
        restored.get(listed.path) ??
        (listed.kind === "folder" && { ...withoutBlocks(listed), generation: RESTORED });
      return entry ? { ...entry, signature: signature(listed) } : [];
    });
    base.writeManifest([...all.filter(({ path }) => !isBeside(path)), ...placed]);
    this.#restore.end();
    return waiting.flatMap(({ path, isRemoved }) => (isRemoved && parseBeside(path)?.path) || []);
  }
}

/** Whether this is the file that the job has overwritten or removed. */
function isReplacedBy({ replaces }: MergedEntry, found: Stats): boolean {
  const [size = -1, changedAtMs = 0] = replaces ?? [];
  return isSameVersion({ size, changedAtMs }, { size: found.size, changedAtMs: found.mtimeMs });
}
