import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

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
