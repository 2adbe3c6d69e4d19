import * as fs from "node:fs";
import { releaseBuffer, takeBuffer } from "../../../transfer/buffers.ts";
import { isWholeBlock, writeAll, writeAtSync } from "../../../transfer/direct-io.ts";
import { parentPath, pathOnDisk, shownPath, type Entry, type FileEntry } from "../../../transfer/manifest.ts";
import { replayInOrder } from "./replay-in-order.ts";
import { scanFolder, type Exclusion, type Scanned } from "./scan-folder.ts";

export interface WriteOptions<E> {
  /** A checked block, which may be in the buffer. */
  readonly read: (digest: string, buffer: Buffer) => Buffer;
  /** Whether the file or link that the folder has at this entry's path is already the right one. */
  readonly isThere: (entry: E, found: Scanned) => boolean;
  readonly onBytes: (bytes: number) => void;
  /** The files go through the page cache, so that their reader does not wait for the disk. */
  readonly isReadNext?: true;
  /** Such entries of the folder stay. */
  readonly isExcluded?: Exclusion | undefined;
}

/**
 * Makes the folder hold exactly these entries, and deletes all else in it. Safe to repeat after an interruption.
 *
 * @param entries parents before their children
 */
export function writeTree<E extends Entry>(
  folder: string,
  entries: readonly E[],
  options: WriteOptions<E>,
): void {
  const kept = deleteOthers(folder, entries, options);
  const folders = new Map<string, Entry | null>([["", null]]);
  for (const entry of entries) {
    // So no link of the tree is ever followed.
    if (!folders.has(parentPath(entry.path)))
      throw new Error(`the manifest names ${shownPath(entry.path)}, whose parent is not a folder`);
    if (entry.kind === "folder") folders.set(entry.path, entry);
  }
  const changed: readonly Entry[] = entries.filter(({ kind, path }) => kind === "folder" || !kept.has(path));
  const created = new Set<Entry>();
  const create = (entry: Entry | null | undefined): void => {
    if (!entry || created.has(entry)) return;
    created.add(entry);
    create(folders.get(parentPath(entry.path)));
    if (kept.delete(entry.path)) return;
    const path = pathOnDisk(folder, entry.path);
    if (entry.kind === "folder") fs.mkdirSync(path, { mode: 0o700 });
    else if (entry.kind === "link") fs.symlinkSync(Buffer.from(entry.target, "latin1"), path);
    else if (entry.times) fs.closeSync(fs.openSync(path, "wx", 0o600));
  };
  for (const entry of replayInOrder(folder, changed, ({ times }) => times?.[0] ?? 0)) create(entry);
  writeFiles(
    folder,
    changed.filter((entry) => entry.kind === "file"),
    options,
  );
  const timed = changed.filter(({ kind, times }) => kind === "folder" || times).toReversed();
  for (const entry of replayInOrder(folder, timed, ({ times }) => times?.[1] ?? 0)) {
    const { mtimeMs = 0, times } = entry;
    // Hugging Face's Trainer finds its oldest checkpoint by the times of the folders (transformers/trainer_utils.py).
    fs.lutimesSync(pathOnDisk(folder, entry.path), (times?.[2] ?? mtimeMs) / 1_000, mtimeMs / 1_000);
    if (entry.kind === "folder") fs.chmodSync(pathOnDisk(folder, entry.path), entry.mode & 0o777);
  }
}

/** Returns the paths that stay. */
function deleteOthers<E extends Entry>(
  folder: string,
  entries: readonly E[],
  { isThere, isExcluded }: WriteOptions<E>,
): Set<string> {
  const wanted = new Map(entries.map((entry) => [entry.path, entry]));
  const present = [...scanFolder(folder, isExcluded).values()];
  for (const { kind, path, mode } of present)
    if (kind === "folder") fs.chmodSync(pathOnDisk(folder, path), mode | 0o700);
  const kept = new Set<string>();
  for (const found of present.toReversed()) {
    const entry = wanted.get(found.path);
    if (entry?.kind === found.kind && (found.kind === "folder" || isThere(entry, found)))
      kept.add(found.path);
    else if (found.kind === "folder") fs.rmSync(pathOnDisk(folder, found.path), { recursive: true });
    else fs.unlinkSync(pathOnDisk(folder, found.path));
  }
  return kept;
}

/** Files that share a block are written together, so that it is read once. */
function writeFiles(
  folder: string,
  files: readonly FileEntry[],
  { read, onBytes, isReadNext }: Pick<WriteOptions<Entry>, "read" | "onBytes" | "isReadNext">,
): void {
  const buffer = takeBuffer();
  let last: { readonly digest: string; readonly data: Buffer } | null = null;
  const inOrder = [...Map.groupBy(files, ({ blocks }) => blocks[0]).values()].flat();
  for (const { path, mode, mtimeMs, size, blocks, offset = 0, times } of inOrder) {
    const file = fs.openSync(
      pathOnDisk(folder, path),
      times ? fs.constants.O_WRONLY | fs.constants.O_NOFOLLOW : "wx",
      0o600,
    );
    try {
      let written = 0;
      for (const digest of blocks) {
        if (last === null || last.digest !== digest) last = { digest, data: read(digest, buffer) };
        const data = last.data.subarray(offset, offset + size - written);
        if (isWholeBlock(data) && !isReadNext) writeAtSync(pathOnDisk(folder, path), data, written);
        else writeAll(file, data, written);
        written += data.length;
        onBytes(data.length);
      }
      if (written !== size) throw new Error(`the manifest lacks blocks of ${shownPath(path)}`);
      fs.futimesSync(file, mtimeMs / 1_000, mtimeMs / 1_000);
      fs.fchmodSync(file, mode & 0o777);
    } finally {
      fs.closeSync(file);
    }
  }
  releaseBuffer(buffer);
}
