import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { SHARED_BYTES_MAX } from "../../../transfer/block-cutter.ts";
import { isBlockDigest } from "../../../transfer/digest.ts";
import { BLOCK_BYTES, pathOnDisk, type FileEntry } from "../../../transfer/manifest.ts";
import { DamagedBlock, StoredTree } from "./block-store.ts";
import { PlannedFolder } from "./placed-blocks.ts";
import { DamageMark, findDamage, type Unpacked } from "./verify-unpacked.ts";

/** No job waits while a larger version is verified. The audit finds its damage. */
const VERIFIED_BYTES_MAX = 128e6;
const CANDIDATES_MAX = 32;

/** An unpacked tree that has files of a new one. It may be evicted at any time: a file that it cannot give is written as usual. */
export class EarlierVersion {
  readonly #folder: string;
  readonly #planned: PlannedFolder;
  readonly #files: ReadonlyMap<string, FileEntry>;

  private constructor(store: string, { folder, name }: Unpacked, files: readonly FileEntry[]) {
    this.#planned = new PlannedFolder(store, name);
    this.#folder = folder;
    this.#files = new Map(files.map((file) => [file.path, file]));
  }

  /** The one with most blocks of these files, among those of the same owner in the same parent folder, which decides who may read. */
  static async find(
    store: string,
    next: Unpacked,
    wanted: readonly FileEntry[],
  ): Promise<EarlierVersion | null> {
    const { owner } = new StoredTree(store, next.id).root(next.id);
    for (const earlier of rankSiblings(store, next, wanted))
      try {
        const tree = new StoredTree(store, earlier.id);
        if (tree.root(earlier.id).owner !== owner) continue;
        const files = [...tree.entries(earlier.id)].filter((entry) => entry.kind === "file");
        const bytes = files.reduce((sum, { size }) => sum + size, 0);
        const damaged =
          bytes > VERIFIED_BYTES_MAX
            ? new DamageMark(store, earlier).read()
            : await findDamage(earlier.folder, files);
        const intact = files.filter(({ path }) => !damaged.has(path));
        return new EarlierVersion(store, earlier, intact);
      } catch (error) {
        if (!(error instanceof DamagedBlock)) throw error;
      }
    return null;
  }

  /** All links to a file have one mode and time, and Python compares that time with the one in a .pyc file. */
  isUnchanged(file: FileEntry): boolean {
    const old = this.#files.get(file.path);
    return old !== undefined && hasSameStatus(old, file) && hasSameBlocks(old, file);
  }

  /** False if it has made no link. */
  link(draft: string, { path }: FileEntry): boolean {
    return succeeds(() => fs.linkSync(pathOnDisk(this.#folder, path), pathOnDisk(draft, path)));
  }

  /** Gives a new version the notes of the blocks that lie only in these linked files, and returns their digests. */
  passNotes(
    planned: PlannedFolder,
    linked: ReadonlySet<string>,
    others: Iterable<FileEntry>,
  ): ReadonlySet<string> {
    const left = this.#files.values().filter(({ path }) => !linked.has(path));
    const changed = new Set([...left, ...others].flatMap(({ blocks }) => blocks));
    const unchanged = this.#planned.digests().filter((digest) => !changed.has(digest));
    return new Set(unchanged.filter((digest) => planned.adoptNote(digest, this.#planned)));
  }

  /** Replaces written files by links. A small file's block changes with its neighbours, so only its bytes show that it has not. */
  linkEqual(draft: string, written: Iterable<FileEntry>): void {
    const link = `${draft}.link`;
    for (const file of written) {
      const old = this.#files.get(file.path);
      if (file.size > SHARED_BYTES_MAX || old === undefined || !hasSameStatus(old, file)) continue;
      const [from, to] = [pathOnDisk(this.#folder, file.path), pathOnDisk(draft, file.path)];
      succeeds(() => {
        if (!fs.readFileSync(from).equals(fs.readFileSync(to))) return;
        fs.linkSync(from, link);
        fs.renameSync(link, to);
      });
    }
  }

  /** Makes a reflink of a large file that has kept some of its blocks. False if it has made none, as on ext4. */
  clone({ path, size, blocks }: FileEntry, to: fs.PathLike): boolean {
    const old = this.#files.get(path);
    if (size <= BLOCK_BYTES || !old?.blocks.some((digest, index) => digest === blocks[index])) return false;
    return succeeds(() => {
      fs.copyFileSync(pathOnDisk(this.#folder, path), to, fs.constants.COPYFILE_FICLONE_FORCE);
      fs.chmodSync(to, 0o600);
    });
  }
}

/** Of a mode, an unpacked file keeps only whether it is a program. */
function hasSameStatus(one: FileEntry, other: FileEntry): boolean {
  return (
    one.size === other.size && one.mtimeMs === other.mtimeMs && (one.mode & 0o100) === (other.mode & 0o100)
  );
}

function hasSameBlocks(one: FileEntry, other: FileEntry): boolean {
  return one.offset === other.offset && one.blocks.every((digest, index) => digest === other.blocks[index]);
}

/** Among equals, the last used comes first. */
function rankSiblings(store: string, next: Unpacked, wanted: readonly FileEntry[]): readonly Unpacked[] {
  const parent = dirname(next.folder);
  const digests = new Set(wanted.flatMap(({ blocks }) => blocks));
  const countShared = (name: string): number =>
    new PlannedFolder(store, name).digests().filter((digest) => digests.has(digest)).length;
  return fs
    .readdirSync(parent)
    .filter(isBlockDigest)
    .map((id) => ({ id, folder: join(parent, id), name: next.name.replace(next.id, id) }))
    .map((one) => ({ ...one, usedAtMs: fs.statSync(one.folder, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.usedAtMs - a.usedAtMs)
    .slice(0, CANDIDATES_MAX)
    .map((one) => ({ ...one, shared: countShared(one.name) }))
    .filter(({ shared }) => shared > 0)
    .toSorted((a, b) => b.shared - a.shared);
}

function succeeds(work: () => void): boolean {
  try {
    work();
    return true;
  } catch {
    return false;
  }
}
