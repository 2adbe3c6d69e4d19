import { existsSync, readFileSync, renameSync } from "node:fs";
import { hasErrorCode } from "../../runtime/errors.ts";

/*
 * A block or chunk with a bad sector must count as absent, or a repair would take it for a good copy. But the error may pass, and
 * this copy may be the last, so it is only renamed.
 */
export const UNREADABLE = ".unreadable";

/** Throws the error unless it is EIO. */
export function setAsideUnreadable(path: string, error: unknown): null {
  if (!hasErrorCode(error, "EIO")) throw error;
  renameSync(path, path + UNREADABLE);
  return null;
}

/** Does nothing if the file was not set aside, or has been replaced. */
export function takeBackIfReadable(path: string): void {
  if (existsSync(path)) return;
  try {
    readFileSync(path + UNREADABLE);
    renameSync(path + UNREADABLE, path);
  } catch (error) {
    if (!hasErrorCode(error, "EIO", "ENOENT")) throw error;
  }
}
