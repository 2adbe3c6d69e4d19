import { posix } from "node:path";
import { followLinks } from "../../../transfer/follow-links.ts";
import { describeTooMany, parentPath, TREE_FILES_MAX } from "../../../transfer/manifest.ts";
import { isWithin } from "../../../model/data/job-source.ts";

/** A file or link of the selected folder. */
export interface SelectedEntry {
  /** Relative to that folder. */
  readonly path: string;
  /** Its path in the listing. */
  readonly source: string;
  /** The target of a link; empty for a file. */
  readonly link: string;
}

/**
 * Cuts a folder out of a listing, so that it can be read by itself. A link to a listed file or folder outside it is replaced
 * by a copy of that. A link that leads to nothing listed stays as it is. A single file gives a folder with that file.
 *
 * @param listing the target of each link, and an empty text for each file
 * @returns nothing if the path leads to no file
 */
export function selectFolder(listing: ReadonlyMap<string, string>, path: string): readonly SelectedEntry[] {
  const resolve = (from: string): string | null => followLinks(from, (at) => listing.get(at) || undefined);
  const root = resolve(path);
  if (root === null) return [];
  if (listing.has(root)) return [{ path: posix.basename(path), source: root, link: "" }];
  const children = listChildren(listing.keys());
  const selected: SelectedEntry[] = [];

  /** @param way the links whose copies are being made */
  const add = (source: string, to: string, way: readonly string[]): void => {
    const link = listing.get(source);
    if (link === undefined) {
      for (const child of children.get(source) ?? []) add(child, posix.join(to, posix.basename(child)), way);
      return;
    }
    const target = link === "" ? null : resolve(source);
    const isListed = target !== null && (listing.has(target) || children.has(target));
    if (isListed && isWithin(target, root)) {
      const inside = posix.relative(`/${parentPath(to)}`, `/${target.slice(root.length)}`);
      selected.push({ path: to, source, link: inside || "." });
    } else if (isListed && ![source, ...way].some((one) => isWithin(one, target)))
      add(target, to, [...way, source]);
    else selected.push({ path: to, source, link });
    if (selected.length > TREE_FILES_MAX) throw new Error(describeTooMany("the folder", "files"));
  };
  add(root, "", []);
  return selected.some(({ link }) => link === "") ? selected : [];
}

/** The entries of each folder, by their whole paths. */
function listChildren(paths: Iterable<string>): ReadonlyMap<string, readonly string[]> {
  const children = new Map<string, string[]>([["", []]]);
  const note = (path: string): void => {
    const parent = parentPath(path);
    if (!children.has(parent)) {
      children.set(parent, []);
      note(parent);
    }
    children.get(parent)?.push(path);
  };
  for (const path of paths) note(path);
  return children;
}
