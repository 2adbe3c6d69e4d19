import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { TREE_CHANGES_NAME } from "./find-files.ts";
import type { WrittenFolder } from "./made-results.ts";
import { isSameVersion, type FileVersion } from "./manifest-file.ts";

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = fs.constants;
const RECORD = /^=(.*)\t(\d+) (-?[\d.]+)$/s;

/** Prints a record for each file of the working directory. The folder's mark holds those of the upload. */
export const LIST_UPLOADS = String.raw`find . -type f -printf '=%P\t%s %T@\0'`;
/** Prints the records in the mark $3 whose files count as results. The copies on other nodes have no mark. */
export const LIST_TOUCHED_UPLOADS = String.raw`find . -type f -cnewer "$3" -printf '=%P\t\n' | grep -azFf - "$3"`;

/** Takes a path as in a manifest, such as `code/.env`. */
export type UploadTest = (path: string, found: FileVersion) => boolean;

let last: { readonly version: string; readonly files: ReadonlyMap<string, FileVersion> } | undefined;

/**
 * Tells the files that still have the size and the modification time of the upload. chmod, chgrp and ln make such a file a
 * result, because they set its ctime. So does a restore from a checkpoint.
 */
export function findUploads(folders: readonly WrittenFolder[]): UploadTest {
  const code = folders.find(({ name }) => name === "code");
  const files = code && readRecords(code.newerThan ?? `${code.path}/${TREE_CHANGES_NAME}`);
  return (path, found) => {
    const uploaded = files?.get(path);
    return uploaded !== undefined && isSameVersion(uploaded, found);
  };
}

/** The same for a path as a caller spells it, which may lead through links. */
export function isUploadAt(folders: readonly WrittenFolder[], path: string): boolean {
  const code = folders.find(({ name }) => name === "code");
  if (code === undefined) return false;
  const onDisk = join(dirname(code.path), path);
  if (!fs.existsSync(onDisk)) return false;
  const below = fs.realpathSync
    .native(onDisk, "latin1")
    .slice(fs.realpathSync.native(code.path, "latin1").length);
  const { size, mtimeMs } = fs.statSync(onDisk);
  return findUploads(folders)(`code${below}`, { size, changedAtMs: mtimeMs });
}

/** The job's user may have put anything in the list's place. */
function readRecords(list: string): ReadonlyMap<string, FileVersion> | undefined {
  using stack = new DisposableStack();
  let file: number;
  try {
    file = stack.adopt(fs.openSync(list, O_RDONLY | O_NOFOLLOW | O_NONBLOCK), fs.closeSync);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return undefined;
    throw error;
  }
  const found = fs.fstatSync(file);
  if (!found.isFile()) throw new Error(`${list} is not a file`);
  const version = `${list} ${found.ino} ${found.size} ${found.ctimeMs}`;
  if (last?.version === version) return last.files;
  const files = new Map<string, FileVersion>();
  for (const record of fs.readFileSync(file, "latin1").split("\0")) {
    const [, path, size, seconds] = RECORD.exec(record) ?? [];
    if (path) files.set(`code/${path}`, { size: Number(size), changedAtMs: Number(seconds) * 1_000 });
  }
  last = { version, files };
  return files;
}
