import * as fs from "node:fs";
import { shareThread } from "../runtime/turns.ts";
import { releaseBuffer, takeBuffer } from "./buffers.ts";
import { hasDigest } from "./digest.ts";
import { writeAt, writeAtSync } from "./direct-io.ts";
import { Interrupted } from "./faults.ts";
import { NO_DATA } from "./frames.ts";
import { BLOCK_BYTES, fileTime } from "./manifest.ts";
import { WINDOW_BYTES, type TransferStream } from "./stream.ts";

const REQUESTS_AT_ONCE = 2_048;
const ZEROS = Buffer.alloc(BLOCK_BYTES);

export interface Download {
  /** At the source, with one character for each byte. */
  readonly path: string;
  readonly size: number;
  /** A file here, whose folder exists. If the file exists too, it is the start of the download. */
  readonly to: fs.PathLike;
  /** As listed, of a file that may still change. */
  readonly version?: string | undefined;
  /** The digests of its blocks, if they are known. */
  readonly blocks?: readonly string[] | undefined;
}

interface Piece<D> {
  readonly download: D;
  readonly offset: number;
  readonly length: number;
  readonly reply: Promise<Buffer> | Buffer;
}

export interface DownloadEvents<D> {
  readonly onBytes: (bytes: number) => void;
  readonly onComplete: (download: D) => void;
  /** The source cannot give this file. The others go on, unless the call throws. */
  readonly onRefused: (download: D, error: Error) => void;
}

/** Requests many pieces ahead, and writes them in order: so the size of a file always says where to resume. */
export async function downloadFiles<D extends Download>(
  stream: TransferStream,
  downloads: Iterable<D> | AsyncIterable<D>,
  { onBytes, onComplete, onRefused }: DownloadEvents<D>,
): Promise<void> {
  const window: Piece<D>[] = [];
  const refused = new Set<D>();
  let windowBytes = 0;
  const writeOldest = async (): Promise<void> => {
    const { download, offset, length, reply } = window.shift() as Piece<D>;
    windowBytes -= length;
    if (refused.has(download)) return;
    await shareThread();
    let data: Buffer;
    try {
      data = await reply;
      if (data.length !== length) throw new Error("the job changed the file during the download");
      const digest = download.blocks?.[offset / BLOCK_BYTES];
      if (digest !== undefined && !hasDigest(data, digest)) throw new Error("the file is damaged");
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      refused.add(download);
      return onRefused(download, error as Error);
    }
    if (length > 0 || offset === 0) await append(download.to, data, offset);
    releaseBuffer(data);
    if (length > 0) onBytes(length);
    if (offset + length >= download.size) onComplete(download);
  };
  const isFull = (): boolean => windowBytes >= WINDOW_BYTES || window.length >= REQUESTS_AT_ONCE;
  for await (const download of downloads) {
    const { path, size, to, blocks, version } = download;
    await shareThread();
    if (blocks !== undefined) await keepIntactStart(to, blocks);
    let offset = Math.min(size, fs.lstatSync(to, { throwIfNoEntry: false })?.size ?? 0);
    do {
      const length = Math.min(BLOCK_BYTES - (offset % BLOCK_BYTES), size - offset);
      const reply = length === 0 ? NO_DATA : stream.request({ verb: "read", path, offset, length, version });
      window.push({ download, offset, length, reply });
      offset += length;
      windowBytes += length;
      while (isFull()) await writeOldest();
    } while (offset < size && !refused.has(download));
  }
  while (window.length > 0) await writeOldest();
}

/** Cuts an interrupted download off before its first block that is incomplete or wrong. */
export async function keepIntactStart(path: fs.PathLike, blocks: readonly string[]): Promise<void> {
  if (!fs.existsSync(path)) return;
  await using file = await fs.promises.open(path, "r");
  const buffer = takeBuffer();
  let intact = 0;
  for (const digest of blocks) {
    const { bytesRead } = await file.read(buffer, 0, BLOCK_BYTES, intact);
    if (!hasDigest(buffer.subarray(0, bytesRead), digest)) break;
    intact += bytesRead;
  }
  releaseBuffer(buffer);
  const { size, mode } = await file.stat();
  if (size === intact) return;
  await file.chmod(mode | fs.constants.S_IWUSR);
  await fs.promises.truncate(path, intact);
}

/** A block of zeros becomes a hole, so that a sparse file stays small. */
async function append(path: fs.PathLike, data: Buffer, offset: number): Promise<void> {
  if (!data.equals(ZEROS)) return writeAt(path, data, offset);
  writeAtSync(path, NO_DATA, offset);
  fs.truncateSync(path, offset + data.length);
}

/** Gives a complete download the time and the permissions of its source. */
export function stampFile(path: fs.PathLike, changedAtMs: number, mode: number | undefined): void {
  // Without the extra microseconds, rounding may yield the millisecond before.
  const seconds = fileTime(changedAtMs + 0.002);
  fs.lutimesSync(path, seconds, seconds);
  if (mode) fs.chmodSync(path, mode & 0o777);
}
