import * as fs from "node:fs";
import { shareThread } from "../../../runtime/turns.ts";
import { downloadFiles, stampFile, type Download } from "../../../transfer/download-files.ts";
import {
  BLOCK_BYTES,
  checkPath,
  ManifestWriter,
  parentPath,
  pathOnDisk,
  shownPath,
  type FileEntry,
} from "../../../transfer/manifest.ts";
import type { TransferStream } from "../../../transfer/stream.ts";
import type { FoundFile } from "../results/find-files.ts";
import { needSpace } from "../trees/block-store.ts";
import type { User } from "../../executor/run-as.ts";
import { DENIED, UNKNOWN_DIGEST, UnreadableResults } from "../results/made-results.ts";
import { toManifest, writeManifest, type Manifest } from "../results/manifest-file.ts";
import { HardLinks } from "./hard-links.ts";

export interface Copy {
  /** Of the job's folders, such as `outputs/MODEL`. */
  readonly names: readonly string[];
  /** Gets those folders. It is created so that only the daemon's user can enter it. */
  readonly folder: string;
  /** Owns all that is inside; null for the daemon's user. */
  readonly user: User | null;
  /** Where to keep the source's manifest; absent for nowhere. */
  readonly manifest?: string;
  /** Both as in CopyResultsRequest. */
  readonly unchecked?: boolean;
  readonly skipsUnreadable?: boolean;
  /** The copy fails as on a full disk as soon as a block leaves less space. */
  readonly freeBytesMin?: number;
  /** Files and links that are left out, by their paths as listed. */
  readonly except?: readonly string[];
  /** Hard links become separate files. */
  readonly splitsLinks?: boolean;
}

/**
 * Copies the files that a stream lists, and writes through no link. A second call goes on where the first has ended.
 *
 * @throws an error named UnreadableResults if the source cannot read one, or has it damaged
 */
export async function copyResults(
  stream: TransferStream,
  { names, folder, user, manifest: manifestPath, ...options }: Copy,
  onBytes: (bytes: number) => void,
): Promise<void> {
  const { unchecked, skipsUnreadable, freeBytesMin, except, splitsLinks } = options;
  const own = (path: fs.PathLike): void => void (user && fs.lchownSync(path, user.uid, user.gid));
  const made = new Set([""]);
  const makeFolder = (path: string): void => {
    if (made.has(path)) return;
    const onDisk = prepare(path);
    if (!fs.lstatSync(onDisk, { throwIfNoEntry: false })?.isDirectory()) fs.mkdirSync(onDisk);
    own(onDisk);
    made.add(path);
  };
  const prepare = (path: string): fs.PathLike => {
    checkPath(path);
    makeFolder(parentPath(path));
    const onDisk = pathOnDisk(folder, path);
    if (fs.lstatSync(onDisk, { throwIfNoEntry: false })?.isSymbolicLink()) fs.unlinkSync(onDisk);
    return onDisk;
  };
  const manifest = await fetchManifest(stream);
  const skipped = new ManifestWriter((block) => block);
  const links: FoundFile[] = [];
  const hardLinks = new HardLinks();
  const unwanted = new Set(except);
  async function* downloads(): AsyncGenerator<FoundFile & Download, void> {
    for await (const file of listFiles(stream))
      if (unwanted.has(file.path)) continue;
      else if (file.link === "")
        yield {
          ...file,
          to: prepare(file.path),
          blocks: unchecked ? undefined : manifest.find(file.path, file)?.blocks,
        };
      else links.push(file);
  }

  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  names.forEach(makeFolder);
  await downloadFiles(stream, downloads(), {
    onBytes: (bytes) => {
      onBytes(bytes);
      if (freeBytesMin !== undefined) needSpace(folder, 0, freeBytesMin);
    },
    onComplete: ({ to, size, changedAtMs, mode, linkGroup }) => {
      own(to);
      stampFile(to, changedAtMs, mode);
      if (!splitsLinks) hardLinks.join(to, linkGroup, size, changedAtMs);
    },
    onRefused: (file, { message }) => {
      if (!skipsUnreadable || !DENIED.test(message))
        throw new UnreadableResults(`${shownPath(file.path)}: ${message}`);
      fs.rmSync(file.to, { force: true });
      if (!manifest.has(file.path)) skipped.add(toSkippedEntry(file));
    },
  });
  for (const { path, link, changedAtMs } of links) {
    await shareThread();
    const to = prepare(path);
    fs.symlinkSync(Buffer.from(link, "latin1"), to);
    own(to);
    stampFile(to, changedAtMs, undefined);
  }
  if (manifestPath !== undefined) writeManifest(manifestPath, [...manifest.blocks, ...skipped.end()]);
}

/** The size of the files that a stream lists, with their holes. */
export async function measureResults(stream: TransferStream): Promise<number> {
  let bytes = 0;
  for await (const { size } of listFiles(stream)) bytes += size;
  return bytes;
}

/** A tree lists the digests of its large files too. */
export async function* listFiles(
  stream: Pick<TransferStream, "request">,
): AsyncGenerator<FoundFile & Partial<Pick<FileEntry, "blocks">>, void> {
  for (let page; (page = await stream.request({ verb: "list" })).length > 0;)
    yield* JSON.parse(page.toString()) as FoundFile[];
}

/** With this entry in its manifest, a copy lists the file and refuses it. So no reader takes the rest for the whole. */
function toSkippedEntry({ path, mode, size, changedAtMs: mtimeMs }: FoundFile): FileEntry {
  const blocks = Array.from({ length: Math.ceil(size / BLOCK_BYTES) }, () => UNKNOWN_DIGEST);
  return { path, kind: "file", mode, mtimeMs, size, blocks };
}

/** Empty if the source has none. */
export async function fetchManifest(stream: Pick<TransferStream, "request">): Promise<Manifest> {
  const blocks: Buffer[] = [];
  for (let block; (block = await stream.request({ verb: "manifest" })).length > 0;)
    blocks.push(Buffer.from(block));
  return toManifest(blocks);
}
