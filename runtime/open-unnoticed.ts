import { constants, openSync, type PathLike } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { hasErrorCode } from "./errors.ts";

/* Access times show whether a program has read its checkpoint, so gpumesh's own reads must leave them. Only a file's owner and root may ask for that. */

export function openUnnoticed(path: PathLike, flags: number): Promise<FileHandle> {
  return open(path, flags | constants.O_NOATIME).catch((error: unknown) =>
    hasErrorCode(error, "EPERM") ? open(path, flags) : Promise.reject(error),
  );
}

export function openUnnoticedSync(path: PathLike, flags: number): number {
  try {
    return openSync(path, flags | constants.O_NOATIME);
  } catch (error) {
    if (hasErrorCode(error, "EPERM")) return openSync(path, flags);
    throw error;
  }
}
