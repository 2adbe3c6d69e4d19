import { chmodSync, existsSync, mkdirSync } from "node:fs";
import type { Entry } from "../../../transfer/manifest.ts";
import { StoredTree } from "./block-store.ts";
import { writeTree } from "./write-tree.ts";
import { dropDraftOfEarlierBoot, publishFolder } from "../publish-folder.ts";

export interface Unpack {
  readonly id: string;
  /** The user whose private tree it has to be; undefined for one that is not private. */
  readonly owner: string | undefined;
  readonly folder: string;
}

/** Writes a tree as a folder that all may read and none may change. Until it is whole it is `FOLDER.new`, which a second call completes. */
export async function unpackTree(
  store: string,
  { id, owner, folder }: Unpack,
  onBytes: (bytes: number) => void,
): Promise<void> {
  const tree = new StoredTree(store, id);
  if (tree.root(id).owner !== owner) throw new Error("the upload belongs to another user");
  const draft = `${folder}.new`;
  if (!existsSync(folder)) {
    await dropDraftOfEarlierBoot(draft);
    mkdirSync(draft, { recursive: true, mode: 0o700 });
    writeTree(draft, Array.from(tree.entries(id), readOnly), {
      read: (digest, buffer) => tree.read(digest, buffer),
      // A file gets its mode when it is complete.
      isThere: (entry, { mode, size }) => entry.kind === "file" && entry.mode === mode && entry.size === size,
      onBytes,
    });
    chmodSync(draft, 0o555);
    await publishFolder(draft, folder);
  }
}

function readOnly(entry: Entry): Entry {
  return entry.kind === "link" ? entry : { ...entry, mode: entry.mode & 0o100 ? 0o555 : 0o444 };
}
