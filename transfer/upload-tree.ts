import { closeSync, fstatSync, openSync } from "node:fs";
import { BlockCutter, toBlock, type Block } from "./block-cutter.ts";
import { releaseBuffer } from "./buffers.ts";
import { loadBlake3, type HashName } from "./digest.ts";
import { BLOCK_BYTES, byPath, ManifestWriter, parentPath, storedPath, type Entry } from "./manifest.ts";
import { WINDOW_BYTES, type TransferStream } from "./stream.ts";

/** Each block takes two round trips. */
const BLOCKS_AT_ONCE = (2 * WINDOW_BYTES) / BLOCK_BYTES;
/** The real time of a folder changes with each ignored file in it. */
const FOLDER = { kind: "folder", mode: 0o755, mtimeMs: Date.UTC(2000, 0) } as const;

/** A file, link or folder to upload. Its parents need not be listed. */
export interface TreeFile {
  readonly type: "file" | "symlink" | "directory";
  /** Relative to the uploaded folder. */
  readonly path: string;
  /** Of a link. */
  readonly target?: string;
}

/** Sends the blocks that the node lacks, and then the manifest. `onBlock` hears of those with the files' bytes. */
export async function uploadTree(
  stream: TransferStream,
  folder: string,
  files: readonly TreeFile[],
  onBlock: (bytes: number, wasSent: boolean) => void,
  hash: HashName = "sha256",
): Promise<void> {
  if (hash === "blake3") await loadBlake3();
  const entries: Entry[] = [];
  await sendBlocks(stream, readFiles(new BlockCutter(hash), folder, files, entries), onBlock);
  const manifest = new ManifestWriter(toBlock).end(entries.toSorted(byPath));
  await sendBlocks(stream, manifest.values(), () => undefined);
  await stream.request({ verb: "finish" }, Buffer.from(JSON.stringify(manifest.map(({ digest }) => digest))));
}

async function sendBlocks(
  stream: TransferStream,
  blocks: IterableIterator<Block>,
  onBlock: (bytes: number, wasSent: boolean) => void,
): Promise<void> {
  const lane = async (): Promise<void> => {
    for (const { digest, data } of blocks) {
      const isNew = (await stream.request({ verb: "has", digest })).length === 0;
      if (isNew) await stream.request({ verb: "put", digest }, data);
      onBlock(data.length, isNew);
      releaseBuffer(data);
    }
  };
  await Promise.all(Array.from({ length: BLOCKS_AT_ONCE }, lane));
}

/** Adds to the entries as it goes. */
function* readFiles(
  cutter: BlockCutter,
  folder: string,
  files: readonly TreeFile[],
  entries: Entry[],
): Generator<Block, void> {
  const folders = new Set([""]);
  for (const { type, path: name, target = "" } of files) {
    const path = storedPath(name);
    for (let up = type === "directory" ? path : parentPath(path); !folders.has(up); up = parentPath(up)) {
      folders.add(up);
      entries.push({ path: up, ...FOLDER });
    }
    if (type === "symlink") entries.push({ path, kind: "link", target: storedPath(target) });
    try {
      if (type === "file") entries.push(yield* readFile(cutter, `${folder}/${name}`, path));
    } catch (error) {
      const message = `${name} cannot be read: ${(error as Error).message}`;
      throw Object.assign(new Error(message), { name: "UnreadableFile" });
    }
  }
  yield* cutter.flush();
}

/** A file that grows, as a log does, is read as far as it went when it was opened. Any other change is an error. */
function* readFile(cutter: BlockCutter, onDisk: string, path: string): Generator<Block, Entry> {
  const file = openSync(onDisk, "r");
  try {
    const { size, mode, mtimeMs } = fstatSync(file);
    const content = yield* cutter.add(path, file, size);
    const now = fstatSync(file);
    if (content.size < size || (now.size <= size && now.mtimeMs !== mtimeMs))
      throw new Error("it changed during the upload");
    return { path, kind: "file", mode: mode & 0o777, mtimeMs, ...content };
  } finally {
    closeSync(file);
  }
}
