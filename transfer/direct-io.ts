import fs, { type PathLike } from "node:fs";
import { isPooled } from "./buffers.ts";
import { BLOCK_BYTES } from "./manifest.ts";

/*
 * Whole blocks bypass the page cache: filling it costs more CPU time than TLS does, and evicts the data of jobs. A file system
 * without O_DIRECT answers EINVAL (open(2)), and gets an ordinary call.
 */

// On macOS O_DIRECT is undefined, which adds no bit.
const { O_CREAT, O_DIRECT, O_RDONLY, O_WRONLY } = fs.constants;
const WRITE = O_WRONLY | O_CREAT;

/** Creates the file if it is absent. */
export function writeAtSync(path: PathLike, data: Uint8Array, position: number): void {
  directlySync(path, WRITE, isWholeBlock(data), (file) => writeAll(file, data, position));
}

/** The same, but the thread goes on while a whole block is written. */
export async function writeAt(path: PathLike, data: Uint8Array, position: number): Promise<void> {
  if (!isWholeBlock(data)) return writeAtSync(path, data, position);
  await directly(path, WRITE, async (file) => {
    for (let at = 0; at < data.length;)
      at += (await file.write(data, at, data.length - at, position + at)).bytesWritten;
  });
}

/** Returns the part of the buffer that the start of the file has filled. */
export async function readStart(path: PathLike, buffer: Buffer): Promise<Buffer> {
  if (!isWholeBlock(buffer)) return readStartSync(path, buffer);
  return buffer.subarray(0, (await directly(path, O_RDONLY, (file) => file.read(buffer))).bytesRead);
}

export function readStartSync(path: PathLike, buffer: Buffer): Buffer {
  return buffer.subarray(
    0,
    directlySync(path, O_RDONLY, isWholeBlock(buffer), (file) => fs.readSync(file, buffer)),
  );
}

export function writeAll(file: number, data: Uint8Array, position: number): void {
  for (let at = 0; at < data.length;) at += fs.writeSync(file, data, at, data.length - at, position + at);
}

function directlySync<T>(path: PathLike, flags: number, isDirect: boolean, use: (file: number) => T): T {
  let file: number | undefined;
  try {
    file = fs.openSync(path, isDirect ? flags | O_DIRECT : flags, 0o600);
    return use(file);
  } catch (error) {
    if (isDirect && isUnsupported(error)) return directlySync(path, flags, false, use);
    throw error;
  } finally {
    if (file !== undefined) fs.closeSync(file);
  }
}

async function directly<T>(
  path: PathLike,
  flags: number,
  use: (file: fs.promises.FileHandle) => Promise<T>,
): Promise<T> {
  const attempt = async (extra: number): Promise<T> => {
    const file = await fs.promises.open(path, flags | extra, 0o600);
    try {
      return await use(file);
    } finally {
      await file.close();
    }
  };
  return attempt(O_DIRECT).catch((error: unknown) =>
    isUnsupported(error) ? attempt(0) : Promise.reject(error),
  );
}

export function isWholeBlock(data: Uint8Array): boolean {
  return data.length === BLOCK_BYTES && isPooled(data);
}

function isUnsupported(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "EINVAL";
}
