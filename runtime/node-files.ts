/*
 * Each file that a node writes for itself is of one of two kinds:
 * - A durable file is synced before anybody is told. Its damage is an error that names the file and the way to recover.
 * - A disposable file is never synced. A power cut can leave it absent, empty, cut short or full of zeros, so its reader
 *   rebuilds or ignores it. Its absence proves nothing: it must never free a GPU, or delete a user's file.
 */
import {
  chmodSync,
  closeSync,
  constants,
  fsync,
  fsyncSync,
  ftruncateSync,
  openSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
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

/**
 * `writeDurably` for a small record in the data folder that a job waits for. Only the wait for the disk leaves the event
 * loop: for the other calls, the way to another thread and back takes longer than the call.
 */
export async function writeDurablyInline(path: string, text: string): Promise<void> {
  await syncAfter(openSync(`${path}.tmp`, "w", 0o600), (file) => writeFileSync(file, text));
  renameSync(`${path}.tmp`, path);
  await syncAfter(openSync(dirname(path), "r"));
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
    throw new DamagedFileError(path, describeDamage(text, error), recovery);
  }
}

/** Replaces a file in one step, so that a reader of this boot sees the old or the new content. Ignores the umask. */
export function writeDisposable(path: string, data: string | Uint8Array, mode = 0o600): void {
  const draft = `${path}.${process.pid}.next`;
  writeFileSync(draft, data, { mode });
  if (mode !== 0o600) chmodSync(draft, mode);
  renameSync(draft, path);
}

/** Rewrites a disposable file in the blocks that it has, which needs no free space. A reader may meet it half written. */
export function overwriteDisposable(path: string, text: string): void {
  const file = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    writeFileSync(file, text);
    ftruncateSync(file, Buffer.byteLength(text));
  } finally {
    closeSync(file);
  }
}

/** Makes a disposable file whose existence is all that it says. */
export function writeMark(path: string): void {
  writeFileSync(path, "");
}

/** Adds whole lines to a disposable file. A torn last line is ended first, so that it does not spoil the next one. */
export async function appendLines(path: string, lines: string): Promise<void> {
  const file = await open(path, "a+", 0o600);
  try {
    const { size } = await file.stat();
    const lastByte = Buffer.from("\n");
    if (size > 0) await file.read(lastByte, 0, 1, size - 1);
    await file.appendFile(lastByte.toString() === "\n" ? lines : `\n${lines}`);
  } finally {
    await file.close();
  }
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

/** Parses a record whose final newline shows that it is whole. */
export function parseLine(text: string): string {
  if (!text.endsWith("\n") || text.includes("\0")) throw new Error("it is incomplete");
  return text.slice(0, -1);
}

function describeDamage(text: string, error: unknown): string {
  if (text === "") return "it is empty";
  return text.includes("\0") ? "it contains zero bytes" : errorMessage(error);
}

async function syncAfter(file: number, write?: (file: number) => void): Promise<void> {
  try {
    write?.(file);
    await promisify(fsync)(file);
  } finally {
    closeSync(file);
  }
}
