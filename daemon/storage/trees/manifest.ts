/*
 * A tree is a stored folder: a manifest of its entries, and the blocks that hold the files' bytes. Blocks are named by their
 * SHA-256. The manifest is stored as blocks too, so a tree of any size is named by the digest of one root block.
 */

export const BLOCK_BYTES = 4 * 1024 * 1024;
export const TREE_FILES_MAX = 1_000_000;

interface EntryBase {
  /** Relative, with one character for each byte (latin1), because a file's name need not be UTF-8. */
  readonly path: string;
}

export interface FileEntry extends EntryBase {
  readonly kind: "file";
  readonly mode: number;
  readonly mtimeMs: number;
  readonly size: number;
  /** In hexadecimal. */
  readonly blocks: readonly string[];
  /** Small files share a block. This one begins there; absent for 0. */
  readonly offset?: number;
}

export type Entry =
  | FileEntry
  | (EntryBase & { readonly kind: "folder"; readonly mode: number; readonly mtimeMs: number })
  | (EntryBase & { readonly kind: "link"; readonly target: string });

/** The blocks of a manifest: JSON lines, of which none spans two blocks unless it is longer than one. */
export function* encodeManifest(entries: Iterable<EntryBase>): Generator<Buffer, void> {
  let lines: string[] = [];
  let length = 0;
  function* flush(): Generator<Buffer, void> {
    const bytes = Buffer.from(lines.join(""), "latin1");
    for (let at = 0; at < bytes.length; at += BLOCK_BYTES) yield bytes.subarray(at, at + BLOCK_BYTES);
    [lines, length] = [[], 0];
  }
  for (const entry of entries) {
    const line = `${JSON.stringify(entry)}\n`;
    if (length + line.length > BLOCK_BYTES) yield* flush();
    lines.push(line);
    length += line.length;
  }
  yield* flush();
}

/** Throws for a path that could lead out of the tree's folder. */
export function* decodeManifest<E extends EntryBase>(blocks: Iterable<Buffer>): Generator<E, void> {
  let rest = "";
  for (const block of blocks) {
    const lines = (rest + block.toString("latin1")).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const entry = JSON.parse(line) as E;
      if (/(?:^|\/)\.{0,2}(?:\/|$)/.test(entry.path))
        throw new Error(`the manifest names ${shownPath(entry.path)}, which is not a path inside its folder`);
      yield entry;
    }
  }
}

/** Parents come before their children. */
export function byPath(one: EntryBase, other: EntryBase): number {
  return one.path < other.path ? -1 : Number(one.path > other.path);
}

/** Empty for an entry at the top. */
export function parentPath(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}

/** The path of an entry as text for users. */
export function shownPath(path: string): string {
  return Buffer.from(path, "latin1").toString();
}

/** The path of an entry for calls of the file system. */
export function pathOnDisk(folder: string, path: string): Buffer {
  return Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(path, "latin1")]);
}
