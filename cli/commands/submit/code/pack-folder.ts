import { open, type FileHandle } from "node:fs/promises";
import type { Stats } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { crc32 } from "node:zlib";
import { pack, type Pack } from "tar-stream";
import { errorMessage } from "../../../../runtime/errors.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import type { FolderFile } from "./files-of-folder.ts";

const BLOCK_BYTES = 512;
/** For links and folders. The real time of a folder changes with each ignored file in it. */
const FIXED_TIME = new Date("2000-01-01T00:00:00Z");

/** The files as a tar file. The same files always give the same bytes. Times are whole seconds, unless `exactTimes` is set. */
export function packFolder(
  folder: string,
  files: readonly FolderFile[],
  { exactTimes = false } = {},
): AsyncIterable<Uint8Array> {
  const archive = pack();
  fill(archive, folder, files, exactTimes).catch((error: unknown) =>
    archive.destroy(error instanceof Error ? error : new Error(String(error))),
  );
  return archive as AsyncIterable<Uint8Array>;
}

async function fill(
  archive: Pack,
  folder: string,
  files: readonly FolderFile[],
  exactTimes: boolean,
): Promise<void> {
  for (const { type, path, mode, target = "" } of files) {
    const header = { type, name: path, mode: mode & 0o777 };
    if (type !== "file") {
      await new Promise<void>((resolve, reject) => {
        archive.entry({ ...header, mtime: FIXED_TIME, linkname: target }, "", (error) =>
          error ? reject(error) : resolve(),
        );
      });
      continue;
    }
    const file = await open(join(folder, path)).catch((error: unknown) => {
      throw unreadable(path, error);
    });
    try {
      // The file may have been saved again since it was listed.
      const found = await file.stat();
      const mtime = new Date(Math.floor(found.mtimeMs));
      const exact = exactTimes && { pax: { mtime: (mtime.getTime() / 1_000).toFixed(3) } };
      await pipeline(
        readContent(file, path, found),
        archive.entry({ ...header, size: found.size, mtime, ...exact }),
      );
    } finally {
      await file.close();
    }
  }
  archive.finalize();
}

/** A file that grows, as a log does, is read as far as it went when it was opened. Any other change is an error. */
async function* readContent(
  file: FileHandle,
  path: string,
  { size, mtimeMs }: Stats,
): AsyncGenerator<Buffer> {
  if (size === 0) return;
  const read = (): AsyncIterable<Buffer> =>
    file.createReadStream({ start: 0, end: size - 1, autoClose: false }).iterator({ destroyOnReturn: false });
  try {
    let [bytes, sum] = [0, 0];
    for await (const piece of read()) {
      [bytes, sum] = [bytes + piece.length, crc32(piece, sum)];
      yield piece;
    }
    const now = await file.stat();
    const isSame = now.size > size ? (await checksum(read())) === sum : now.mtimeMs === mtimeMs;
    if (bytes < size || !isSame) throw new Error("it changed during the upload");
  } catch (error) {
    throw unreadable(path, error);
  }
}

async function checksum(pieces: AsyncIterable<Buffer>): Promise<number> {
  let sum = 0;
  for await (const piece of pieces) sum = crc32(piece, sum);
  return sum;
}

function unreadable(path: string, error: unknown): CliError {
  const why = errorMessage(error);
  const fault = new CliError(
    `${path} cannot be read: ${why}; try again, or put its name into .gpumeshignore`,
    EXIT.failed,
  );
  // By this name, an upload tells it from a fault of the node.
  return Object.assign(fault, { name: "UnreadableFile" });
}

/** The size of the tar file, without the further headers that long names need. */
export function estimatePackedBytes(files: readonly FolderFile[]): number {
  return BLOCK_BYTES * files.reduce((blocks, { size }) => blocks + 1 + Math.ceil(size / BLOCK_BYTES), 2);
}
