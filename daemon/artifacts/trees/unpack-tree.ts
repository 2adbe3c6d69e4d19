import * as fs from "node:fs";
import { parentPath, pathOnDisk, type Entry, type FileEntry } from "../../../transfer/manifest.ts";
import { dropDraftOfEarlierBoot, publishFolder, syncFileSystem } from "../publish-folder.ts";
import { removeFolder } from "../remove-folder.ts";
import { StoredTree } from "./block-store.ts";
import { EarlierVersion } from "./earlier-version.ts";
import { ANY_INODE, PlannedFolder, type PlannedFile } from "./placed-blocks.ts";
import { DamageMark, type Unpacked } from "./verify-unpacked.ts";
import { layOutTree, type Layout } from "./write-tree.ts";

export interface Unpack extends Unpacked {
  /** The user whose private tree it has to be; undefined for one that is not private. */
  readonly owner: string | undefined;
  /** Jobs cannot write the files, so versions may share them by hard links. */
  readonly mayLink?: boolean;
}

interface Draft {
  /** The files that wait for their bytes. */
  readonly unwritten: ReadonlyMap<FileEntry, unknown>;
  /** Those of them that are reflinks to an earlier version. */
  readonly cloned?: ReadonlySet<FileEntry>;
  /** The blocks that are in place and have their notes. */
  readonly noted?: ReadonlySet<string> | undefined;
  publish(): Promise<void>;
}

/**
 * Lays out a tree as a folder that all may read and none may change. It is `FOLDER.new` until `fillFiles` and the returned function
 * have completed it. Of a folder that is there, only damaged files are written; null if it has none.
 */
export async function beginUnpack(store: string, wanted: Unpack): Promise<(() => Promise<void>) | null> {
  const { id, owner, folder, name } = wanted;
  const [tree, planned] = [new StoredTree(store, id), new PlannedFolder(store, name)];
  if (tree.root(id).owner !== owner) throw new Error("the upload belongs to another user");
  const mark = new DamageMark(store, wanted);
  const isThere = fs.existsSync(folder);
  if (isThere && !mark.exists()) return null;
  const path = `${folder}.${isThere ? "repair" : "new"}`;
  await dropDraftOfEarlierBoot(path);
  const isResumed = !isThere && fs.existsSync(path) && planned.tree.id !== null;
  if (!isResumed) {
    planned.tree.remove();
    planned.tree.create();
    await removeFolder(path);
    fs.mkdirSync(path, { recursive: true, mode: 0o700 });
  }
  const entries = Array.from(tree.entries(id), readOnly);
  const files = entries.filter((entry) => entry.kind === "file");
  const earlier = isThere ? null : await EarlierVersion.find(store, wanted, files);
  const draft = isThere
    ? layOutRepair(path, folder, entries, mark.read())
    : layOutVersion(path, { ...wanted, planned, isResumed }, entries, earlier);
  const unnoted = files.values().filter(({ blocks }) => blocks.some((digest) => !draft.noted?.has(digest)));
  planned.plan(
    path,
    unnoted.map((file) => planFile(file, draft)),
  );
  return async () => {
    await draft.publish();
    planned.moveTo(folder);
    mark.clear();
  };
}

function layOutVersion(
  draft: string,
  {
    folder,
    mayLink,
    planned,
    isResumed,
  }: Unpack & { readonly planned: PlannedFolder; readonly isResumed: boolean },
  entries: readonly Entry[],
  earlier: EarlierVersion | null,
): Draft {
  const linkable = mayLink ? earlier : null;
  const cloned = new Set<FileEntry>();
  const reuse = (file: FileEntry, to: fs.PathLike): boolean => {
    if (earlier?.clone(file, to)) cloned.add(file);
    return cloned.has(file);
  };
  const linked = new Set<string>();
  const begin = (): Layout<Entry> | null => {
    const folders = new Set(["", ...entries.filter(({ kind }) => kind === "folder").map(({ path }) => path)]);
    const unchanged: FileEntry[] = [];
    const others: Entry[] = [];
    for (const entry of entries)
      // No link is made below a symbolic one.
      if (entry.kind === "file" && linkable?.isUnchanged(entry) && folders.has(parentPath(entry.path)))
        unchanged.push(entry);
      else others.push(entry);
    const begun = layOutTree(draft, others, { reuse, isThere: () => false });
    for (const file of unchanged) if (linkable?.link(draft, file)) linked.add(file.path);
    return linked.size === unchanged.length ? begun : null;
  };
  // A read-only file is whole, and may belong to another version too.
  const complete = (): Layout<Entry> =>
    layOutTree(draft, entries, { isResumed: true, isThere: (_, { mode }) => (mode & 0o200) === 0 });
  const layout = isResumed ? complete() : (begin() ?? complete());
  const noted = linkable?.passNotes(planned, linked, layout.files.keys());
  const publish = async (): Promise<void> => {
    linkable?.linkEqual(draft, layout.files.keys());
    layout.stamp();
    fs.chmodSync(draft, 0o555);
    await publishFolder(draft, folder);
  };
  return { unwritten: layout.files, cloned, noted, publish };
}

/** Jobs may be running on the folder, so it stays, and each damaged file is replaced in one step. */
function layOutRepair(
  draft: string,
  folder: string,
  entries: readonly Entry[],
  damaged: ReadonlySet<string>,
): Draft {
  const needed = entries.filter(({ kind, path }) => kind === "folder" || damaged.has(path));
  const layout = layOutTree(draft, needed, { isThere: () => false });
  const publish = async (): Promise<void> => {
    layout.stamp();
    await syncFileSystem(draft);
    for (const { path } of layout.files.keys()) {
      const parent = pathOnDisk(folder, parentPath(path));
      fs.mkdirSync(parent, { recursive: true });
      fs.chmodSync(parent, 0o755);
      fs.chmodSync(pathOnDisk(draft, parentPath(path)), 0o700);
      fs.renameSync(pathOnDisk(draft, path), pathOnDisk(folder, path));
      fs.chmodSync(parent, 0o555);
    }
    await removeFolder(draft);
  };
  return { unwritten: layout.files, publish };
}

function planFile(file: FileEntry, { unwritten, cloned }: Draft): PlannedFile {
  const { path, size, blocks, offset = 0 } = file;
  if (!unwritten.has(file)) return { path, size, blocks, offset, ino: ANY_INODE, isWhole: true };
  return { path, size, blocks, offset, ino: ANY_INODE, ...(cloned?.has(file) && { isReused: true }) };
}

function readOnly(entry: Entry): Entry {
  return entry.kind === "link" ? entry : { ...entry, mode: entry.mode & 0o100 ? 0o555 : 0o444 };
}
