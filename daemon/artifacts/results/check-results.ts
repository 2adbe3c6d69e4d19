import { join } from "node:path";
import { SerialQueue } from "../../../runtime/serial-queue.ts";
import { shareThread } from "../../../runtime/turns.ts";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { digestBlock } from "../../../transfer/digest.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import {
  BLOCK_BYTES,
  decodeManifest,
  ManifestWriter,
  shownPath,
  storedPath,
  type FileEntry,
} from "../../../transfer/manifest.ts";
import type { TransferStream } from "../../../transfer/stream.ts";
import { pauseAfterVerifying } from "../verify-rate.ts";
import { listedDirectory, type Coverage } from "./coverage.ts";
import { isShown, type FoundFile } from "./find-files.ts";
import { isLog, UnreadableResults, type Results } from "./made-results.ts";
import { isEdited, readManifest, writeManifest } from "./manifest-file.ts";
import { ResultFolders } from "./result-file.ts";

/* The calls of the transfer process that make and use the manifests of results. */

/** An update reads a manifest and writes it back, so no two may overlap. */
const manifestUpdates = new SerialQueue();

/** One block of a file. `path` is as in a manifest. */
export interface Damage {
  readonly path: string;
  readonly offset: number;
}

/** Adds the files that the manifest lacks. Reads only those whose digests the last snapshot does not have. */
export async function hashResults({
  coverage,
  ...results
}: Results & { readonly coverage: Coverage | null }): Promise<void> {
  const folders = new ResultFolders(results);
  const added = new ManifestWriter((block) => block);
  const fromSnapshot = snapshotDigests(coverage, results);
  for await (const files of folders.list(results.folders.filter(({ name }) => !isLog(name))))
    for (const file of files) {
      const { path, mode, size, changedAtMs: mtimeMs } = file;
      if (file.link !== "" || folders.manifest.has(path)) continue;
      const blocks = fromSnapshot(file) ?? (await hashFile(folders, file));
      await shareThread();
      if (blocks === null) continue;
      const entry: FileEntry = { path, kind: "file", mode, mtimeMs, size, blocks };
      added.add(entry);
    }
  const hashed = added.end();
  if (hashed.length === 0) return;
  await manifestUpdates.run(async () => {
    // The collector may have deleted files meanwhile.
    const present = await dropEntries(hashed, (path) => folders.isMissing(path));
    writeManifest(results.manifest, [...readManifest(results.manifest).blocks, ...present]);
  });
}

/** Takes the covered files that the collector has deleted out of the manifest, so that they are not missed. */
export async function forgetSuperseded({
  coverage,
  ...results
}: Results & { readonly coverage: Coverage }): Promise<void> {
  const folders = new ResultFolders(results);
  const directory = storedPath(join(coverage.root, coverage.directory));
  const onDisk = coverage.files.map(([path]) => join(directory, path));
  // One folder may lie in another, so a file may have several names.
  const covered = results.folders.flatMap(({ name, path }) => {
    const prefix = storedPath(join(path, "/"));
    return onDisk
      .filter((file) => file.startsWith(prefix))
      .map((file) => join(name, file.slice(prefix.length)));
  });
  const mayBeDeleted = new Set(covered);
  await manifestUpdates.run(async () => {
    const { blocks } = readManifest(results.manifest);
    const left = await dropEntries(blocks, (path) => mayBeDeleted.has(path) && folders.isMissing(path));
    writeManifest(results.manifest, left);
  });
}

/** Returns the blocks of a manifest without some of its entries. */
async function dropEntries(
  blocks: readonly Buffer[],
  isDropped: (path: string) => boolean,
): Promise<readonly Buffer[]> {
  const left = new ManifestWriter((block) => block);
  for (const entry of decodeManifest<FileEntry>(blocks)) {
    await shareThread();
    if (!isDropped(entry.path)) left.add(entry);
  }
  return left.end();
}

function snapshotDigests(
  coverage: Coverage | null,
  { folders }: Results,
): (file: FoundFile) => readonly string[] | undefined {
  const directory = coverage && listedDirectory(coverage, folders);
  if (coverage === null || directory === null) return () => undefined;
  const covered = new Map(
    coverage.files.map(([path, size, mtimeMs, , blocks]) => [
      join(storedPath(directory), path),
      { size, mtimeMs, blocks },
    ]),
  );
  return (file) => {
    const known = covered.get(file.path);
    return known?.size === file.size && !isEdited(known, file) ? known.blocks : undefined;
  };
}

async function hashFile(folders: ResultFolders, { path, size }: FoundFile): Promise<string[] | null> {
  using file = folders.openIfThere(path);
  if (file === null) return null;
  const digests = [];
  for (let offset = 0; offset < size; offset += BLOCK_BYTES) {
    const block = await file.readUnchecked(offset, size - offset);
    digests.push(digestBlock(block, "blake3"));
    releaseBuffer(block);
  }
  return digests;
}

/** Gives a page of a user's listing the true sizes, and names its edited files. */
export function compareResults(page: { readonly manifest: string; readonly files: readonly FoundFile[] }) {
  const manifest = readManifest(page.manifest);
  const edited: string[] = [];
  const files = page.files.map((file) => {
    const entry = manifest.get(storedPath(file.path));
    if (entry === undefined) return file;
    if (!isEdited(entry, file)) return { ...file, size: entry.size };
    edited.push(file.path);
    return file;
  });
  return { files, edited };
}

/** The pages that a user's listing of the disk lacks. */
export function listMissingResults(results: Results): Promise<FoundFile[][]> {
  return Array.fromAsync(new ResultFolders(results).listMissing(), (files) =>
    files.filter(isShown).map((file) => ({ ...file, path: shownPath(file.path) })),
  );
}

export async function hasUnreadableResults(results: Results): Promise<boolean> {
  const folders = new ResultFolders(results);
  for await (const files of folders.list())
    for (const { path } of files.filter(({ size }) => size > 0)) {
      await shareThread();
      using file = folders.openIfThere(path);
      if (file === null) return true;
    }
  return false;
}

/** Undefined if the file cannot be checked. Throws if this copy lists it, but lacks it. */
export function findResult({ path, ...results }: Results & { readonly path: string }) {
  const folders = new ResultFolders(results);
  if (results.isCopy && folders.manifest.has(path) && folders.isMissing(path))
    throw new UnreadableResults("it cannot be read on its node, and the copy of the results lacks it");
  using file = folders.manifest.has(path) ? folders.openIfThere(path) : null;
  return file?.entry;
}

/** Up to the end of a block; null if that is damaged. */
export async function readResult({ path, offset, ...results }: Results & Damage): Promise<Buffer | null> {
  using file = new ResultFolders(results).open(path);
  const data = await file.read(offset);
  if (data === null) return null;
  const copy = Buffer.from(data);
  releaseBuffer(data);
  return copy;
}

/** Reads all files, slowly. */
export async function verifyResults(
  results: Results,
  { signal }: { readonly signal: AbortSignal },
): Promise<Damage[]> {
  const folders = new ResultFolders(results);
  const damage: Damage[] = [];
  for (const path of folders.manifest.paths()) {
    await shareThread();
    using file = folders.openIfThere(path);
    if (file?.entry === undefined) continue;
    for (let offset = 0; offset < file.entry.size; offset += BLOCK_BYTES) {
      const block = await file.read(offset);
      if (block === null) damage.push({ path, offset });
      else releaseBuffer(block);
      await pauseAfterVerifying(block?.length ?? 0, signal);
    }
  }
  return damage;
}

export interface Repair extends Results {
  readonly damage: readonly Damage[];
}

/** Overwrites damaged blocks with those of another holder, so no file is ever deleted. Returns the damage that is left. */
export async function repairResults(
  stream: TransferStream,
  { damage, ...results }: Repair,
): Promise<Damage[]> {
  const folders = new ResultFolders(results);
  const left: Damage[] = [];
  for (const { path, offset } of damage) {
    const size = folders.manifest.get(path)?.size ?? offset;
    const block = await stream
      .request({ verb: "read", path, offset, length: Math.min(BLOCK_BYTES, size - offset) })
      .catch((error: unknown) => (error instanceof Interrupted ? Promise.reject(error) : null));
    using file = folders.openIfThere(path);
    if (file?.entry === undefined) continue;
    if (block === null || !file.repair(offset, block)) left.push({ path, offset });
  }
  return left;
}
