import { hash } from "node:crypto";
import { isReservedPath } from "../../model/job/bucket-path.ts";
import { shownPath, storedPath, type Entry } from "../../transfer/manifest.ts";

/** In a copy, the folder of the objects that cannot have their own path. */
const ASIDE = ".gpumesh-export";
/** `rclone copy --links` makes a link of such an object. */
const LINK_ENDING = ".rclonelink";
/** A key has at most 1,024 bytes, with the job's folder. MinIO keeps objects as files, whose names have at most 255. */
const BYTES_MAX = { key: 1_024, path: 768, name: 255 };
/** The control characters that XML lacks. MinIO 2025-01-20 stores them, and lists U+FFFD in their place. */
const UNLISTABLE = /[^\t\n\r -\uFFFF]/;
const SYMBOL_FOR_NULL = 0x24_00;

/**
 * The path of a file or link within a copy. No two entries get the same.
 *
 * @param copy the path of the copy in its bucket
 * @param node given for a further version of the path
 */
export function nameObject(
  { path, kind }: Pick<Entry, "path" | "kind">,
  copy: string,
  node?: number,
): string {
  const shown = shownPath(path);
  const ending = kind === "link" ? LINK_ENDING : "";
  const names = (path + ending).split("/");
  const start = node === undefined ? "" : `${ASIDE}/node-${node}/`;
  const keyBytes = Buffer.byteLength(`${copy}/${start}${toRcloneName(shown)}${ending}`);
  const fits =
    keyBytes <= BYTES_MAX.key &&
    path.length <= BYTES_MAX.path &&
    names.every(({ length }) => length <= BYTES_MAX.name);
  const isReserved = isReservedPath(shown) || `${shown}/`.includes(`${LINK_ENDING}/`) || names[0] === ASIDE;
  const isPlain = fits && storedPath(shown) === path && !isReserved && !UNLISTABLE.test(shown);
  const name = isPlain ? shown : `${ASIDE}/${hash("sha256", path)}`;
  return start + name + ending;
}

/** As rclone takes and prints an object's path: with symbols for control characters, so it fits on a line. */
export function toRcloneName(object: string): string {
  return object.replaceAll(/[^ -~\u0080-\uFFFF]/g, (control) =>
    control === "\u007F" ? "␡" : String.fromCodePoint(SYMBOL_FOR_NULL + (control.codePointAt(0) ?? 0)),
  );
}
