import { chmodSync, existsSync, mkdirSync } from "node:fs";
import type { Entry } from "../../../transfer/manifest.ts";
import { StoredTree } from "./block-store.ts";
import { dropDraftOfEarlierBoot, publishFolder } from "../publish-folder.ts";
import { PlannedFolder } from "./placed-blocks.ts";
import { layOutTree } from "./write-tree.ts";

export interface Unpack {
  readonly id: string;
  /** The user whose private tree it has to be; undefined for one that is not private. */
  readonly owner: string | undefined;
  readonly folder: string;
  /** The name of its `PlannedFolder`. */
  readonly name: string;
}

/**
 * Lays out a tree as a folder that all may read and none may change. It is `FOLDER.new` until `fillFiles` and the returned function
 * have completed it. Null if the folder is there.
 */
export async function beginUnpack(
  store: string,
  { id, owner, folder, name }: Unpack,
): Promise<(() => Promise<void>) | null> {
  const [tree, planned, draft] = [new StoredTree(store, id), new PlannedFolder(store, name), `${folder}.new`];
  if (tree.root(id).owner !== owner) throw new Error("the upload belongs to another user");
  if (existsSync(folder)) return null;
  await dropDraftOfEarlierBoot(draft);
  if (!existsSync(draft)) planned.tree.remove();
  mkdirSync(draft, { recursive: true, mode: 0o700 });
  const layout = layOutTree(draft, Array.from(tree.entries(id), readOnly), {
    isThere: () => false,
    isResumed: true,
  });
  planned.plan(
    draft,
    layout.files
      .entries()
      .map(([{ path, size, blocks, offset = 0 }, ino]) => ({ path, size, blocks, offset, ino })),
  );
  return async () => {
    layout.stamp();
    chmodSync(draft, 0o555);
    await publishFolder(draft, folder);
    planned.moveTo(folder);
  };
}

function readOnly(entry: Entry): Entry {
  return entry.kind === "link" ? entry : { ...entry, mode: entry.mode & 0o100 ? 0o555 : 0o444 };
}
