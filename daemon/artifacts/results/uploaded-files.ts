import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { parseUploads, type Upload } from "../../../model/job/upload-list.ts";
import { TREE_CHANGES_NAME } from "./find-files.ts";
import type { WrittenFolder } from "./made-results.ts";
import { isSameVersion, type FileVersion } from "../../../transfer/file-version.ts";

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = fs.constants;
/**
 * Prints the records in the mark $3 whose files count as results, or are among the entries on stdin, which are as `LIST_TREE`
 * prints them. The copies on other nodes have no mark.
 */
export const LIST_TOUCHED_UPLOADS = String.raw`{
  sed -z 's/^.../=/; s/$/\t/' | tr '\0' '\n'
  find . ! -type d -cnewer "$3" -printf '=%P\t\n'
} | grep -azFf - "$3"`;

/** Takes a path as in a manifest, such as `code/.env`. */
export type UploadTest = (path: string, found: FileVersion) => boolean;

let last: { readonly version: string; readonly files: ReadonlyMap<string, Upload> } | undefined;

/**
 * Tells the files that still have the size and the modification time of the upload. chmod, chgrp and ln make such a file a
 * result, because they set its ctime. So does a restore from a checkpoint.
 */
export function findUploads(folders: readonly WrittenFolder[]): UploadTest {
  const code = folders.find(({ name }) => name === "code");
  const files = code && readRecords(code.newerThan ?? `${code.path}/${TREE_CHANGES_NAME}`);
  return (path, found) => {
    const uploaded = path.startsWith("code/") ? files?.get(path.slice("code/".length)) : undefined;
    return uploaded?.link === "" && isSameVersion(uploaded, found);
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

/** Undefined stands for no file. An upload as a tar file has whole seconds. */
export function isSameUpload(one: Upload | undefined, other: Upload | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  if (one.link !== "" || other.link !== "") return one.link === other.link;
  const [first, second] = [one.changedAtMs, other.changedAtMs];
  const isCut = (whole: number, exact: number): boolean => whole === Math.floor(exact / 1_000) * 1_000;
  return (
    isSameVersion(one, other) || (one.size === other.size && (isCut(first, second) || isCut(second, first)))
  );
}

/** The text of a list, in latin1. */
export function readList(list: string): string {
  using stack = new DisposableStack();
  return fs.readFileSync(openList(stack, list).file, "latin1");
}

function readRecords(list: string): ReadonlyMap<string, Upload> | undefined {
  using stack = new DisposableStack();
  try {
    const { file, version } = openList(stack, list);
    if (last?.version !== version) last = { version, files: parseUploads(fs.readFileSync(file, "latin1")) };
    return last.files;
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return undefined;
    throw error;
  }
}

/** The job's user may have put anything in the list's place. */
function openList(stack: DisposableStack, list: string): { file: number; version: string } {
  const file = stack.adopt(fs.openSync(list, O_RDONLY | O_NOFOLLOW | O_NONBLOCK), fs.closeSync);
  const found = fs.fstatSync(file);
  if (!found.isFile()) throw new Error(`${list} is not a file`);
  return { file, version: `${list} ${found.ino} ${found.size} ${found.ctimeMs}` };
}
