import { existsSync, realpathSync, unlinkSync, chmodSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { writeDurably, readDisposable } from "../../../runtime/node-files.ts";
import { listNames } from "../../../runtime/list-names.ts";
import { parentPath, pathOnDisk } from "../../../transfer/manifest.ts";
import { scanFolder } from "../trees/scan-folder.ts";
import type { WrittenFolder } from "./made-results.ts";

/** `path` is as in a manifest. The attempt's snapshots have the file from `generation` on. Only large files have `blocks`. */
export type CoveredFile = readonly [
  path: string,
  size: number,
  mtimeMs: number,
  generation: number,
  blocks?: readonly string[],
];

/** The files in an ended attempt's checkpoint directory that a snapshot has too. A later attempt supersedes only these. */
export interface Coverage {
  /** The attempt's folder, or its copy. */
  readonly root: string;
  /** Below `root`. */
  readonly directory: string;
  /** The account that deletes them; undefined for the daemon's user. */
  readonly user?: string | undefined;
  readonly files: readonly CoveredFile[];
}

/** A copy of results comes with the largest ones only, so that they fit into a message. */
const SENT_BYTES_MAX = 1e6;

/** One file for each attempt with results on this node, by their id. */
export class CoverageRecords {
  /** Rises with each new record. */
  version = 0;
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async ids(): Promise<readonly string[]> {
    const names = (await listNames(this.#folder)).filter((name) => name.endsWith(".json"));
    return names.map((name) => decodeURIComponent(name.slice(0, -".json".length)));
  }

  /** Null also for a damaged record: then none of the files is deleted or reused. */
  async read(id: string): Promise<Coverage | null> {
    return readDisposable(this.#path(id), (text) => JSON.parse(text) as Coverage) ?? null;
  }

  async write(id: string, coverage: Coverage): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await writeDurably(this.#path(id), JSON.stringify(coverage));
    this.version += 1;
  }

  forget(id: string): Promise<void> {
    return rm(this.#path(id), { force: true });
  }

  /** `directory` and `files` as JSON, for a node that copies these folders; empty for none. */
  async forCopy(id: string, folders: readonly WrittenFolder[]): Promise<string> {
    const coverage = await this.read(id);
    if (coverage === null) return "";
    const directory = listedDirectory(coverage, folders);
    if (directory === null) return "";
    let bytes = 0;
    const files = coverage.files
      .toSorted(([, a], [, b]) => b - a)
      .map(([path, size, mtimeMs, generation]) => [path, size, mtimeMs, generation])
      .filter((file) => (bytes += JSON.stringify(file).length) < SENT_BYTES_MAX);
    return JSON.stringify({ directory, files });
  }

  #path(id: string): string {
    return join(this.#folder, `${encodeURIComponent(id)}.json`);
  }
}

/** The checkpoint directory as users see it among these folders, such as `code/out`; null if it is in none. */
export function listedDirectory(coverage: Coverage, folders: readonly WrittenFolder[]): string | null {
  const directory = join(coverage.root, coverage.directory);
  const folder = folders.findLast(({ path }) => `${directory}/`.startsWith(`${path}/`));
  return folder === undefined ? null : join(folder.name, relative(folder.path, directory));
}

/** Deletes the files up to this generation that have not changed, and returns their size. Blocks its thread. */
export function deleteCovered({ root, directory, files }: Coverage, upTo: number): number {
  if (!existsSync(join(root, directory))) return 0;
  const folder = realpathSync(join(root, directory));
  if (!folder.startsWith(`${realpathSync(root)}/`)) return 0;
  const present = scanFolder(folder);
  let bytes = 0;
  for (const [path, size, mtimeMs, generation] of files) {
    const [found, parent] = [present.get(path), present.get(parentPath(path))];
    // A copy's time is rounded.
    if (
      generation > upTo ||
      found?.kind !== "file" ||
      found.size !== size ||
      Math.abs(found.mtimeMs - mtimeMs) > 2
    )
      continue;
    if (parent && !(parent.mode & 0o200)) chmodSync(pathOnDisk(folder, parent.path), parent.mode | 0o200);
    unlinkSync(pathOnDisk(folder, path));
    bytes += size;
  }
  return bytes;
}
