/*
 * Each file that a node writes for itself is of one of two kinds:
 * - A durable file is synced before anybody is told. Its damage is an error that names the file and the way to recover.
 * - A disposable file is never synced. A power cut can leave it absent, empty, cut short or full of zeros, so its reader
 *   rebuilds or ignores it. Its absence proves nothing: it must never free a GPU, or delete a user's file.
 */
import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { errorMessage } from "./errors.ts";
import { readIfThere } from "./read-if-there.ts";

/** Throws for a text that is not whole. */
type Parse<Value> = (text: string) => Value;

export class DamagedFileError extends Error {
  override readonly name = "DamagedFileError";

  /** @param recovery a sentence with the command to type */
  constructor(path: string, why: string, recovery: string) {
    super(`${path} is damaged (${why}). ${recovery}`);
  }
}

/**
 * Replaces a file atomically, and resolves when the new content would survive a power failure. A path has one writer at
 * a time: the draft is `<path>.tmp`, so that the next write reuses one that a crash has left.
 */
export async function writeDurably(path: string, data: string | Uint8Array, mode = 0o600): Promise<void> {
  await writeFile(`${path}.tmp`, data, { mode, flush: true });
  await rename(`${path}.tmp`, path);
  await syncToDisk(dirname(path));
}

/** The blocking form of `writeDurably`. */
export function writeDurablySync(path: string, data: string | Uint8Array, mode = 0o600): void {
  writeFileSync(`${path}.tmp`, data, { mode, flush: true });
  renameSync(`${path}.tmp`, path);
  const folder = openSync(dirname(path), "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Flushes a file, or the names in a folder: a power failure can undo a rename until its folder is flushed. */
export async function syncToDisk(path: string): Promise<void> {
  const file = await open(path, "r");
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Undefined if the file is absent. Throws a DamagedFileError with `recovery` if it cannot be parsed. */
export function readDurable<Value>(path: string, parse: Parse<Value>, recovery: string): Value | undefined {
  const text = readIfThere(path);
  if (text === undefined) return undefined;
  try {
    return parse(text);
  } catch (error) {
    throw new DamagedFileError(path, text === "" ? "it is empty" : errorMessage(error), recovery);
  }
}

/** Replaces a file in one step, so that a reader of this boot sees the old or the new content. */
export function writeDisposable(path: string, data: string | Uint8Array, mode = 0o600): void {
  const draft = `${path}.${process.pid}.next`;
  writeFileSync(draft, data, { mode });
  renameSync(draft, path);
}

/** Undefined if the file is absent or cannot be parsed. An error of the disk is thrown. */
export function readDisposable<Value>(path: string, parse: Parse<Value>): Value | undefined {
  const text = readIfThere(path);
  if (text === undefined) return undefined;
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}
