import { createHash } from "node:crypto";
import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { readDisposable, writeDisposable } from "../../../runtime/node-files.ts";
import { ROUNDING_MS, type FileVersion } from "../../../transfer/file-version.ts";
import { decodeManifest, type FileEntry } from "../../../transfer/manifest.ts";

const CACHED_MAX = 4;

/** The manifest of one part's results. It is that of a tree, but the bytes lie in plain files, so no two files share a block. */
export class Manifest {
  readonly blocks: readonly Buffer[];
  /** By their paths as listed, such as `code/model.pt`. As one text, an entry takes half the memory. */
  readonly #packed = new Map<string, string>();

  constructor(blocks: readonly Buffer[] = []) {
    this.blocks = blocks;
    for (const { path, mode, mtimeMs, size, blocks: digests } of decodeManifest<FileEntry>(blocks))
      this.#packed.set(path, [mode, mtimeMs, size, ...digests].join(" "));
  }

  paths(): Iterable<string> {
    return this.#packed.keys();
  }

  has(path: string): boolean {
    return this.#packed.has(path);
  }

  get(path: string): FileEntry | undefined {
    const packed = this.#packed.get(path);
    if (packed === undefined) return undefined;
    const [mode, mtimeMs, size, ...blocks] = packed.split(" ");
    return { path, kind: "file", mode: Number(mode), mtimeMs: Number(mtimeMs), size: Number(size), blocks };
  }

  /** Undefined if the file has no digests, or has been edited. */
  find(path: string, found: FileVersion): FileEntry | undefined {
    const entry = this.get(path);
    return entry === undefined || isEdited(entry, found) ? undefined : entry;
  }
}

/** A write changes a file's time. Damage does not, and makes no file longer. */
export function isEdited(
  { size, mtimeMs }: Pick<FileEntry, "size" | "mtimeMs">,
  found: FileVersion,
): boolean {
  return Math.abs(found.changedAtMs - mtimeMs) > ROUNDING_MS || found.size > size;
}

const cached = new Map<string, Manifest>();

/** Empty if the file is absent or damaged: wrong digests would condemn good results. */
export function readManifest(path: string): Manifest {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return new Manifest();
  const version = `${path} ${found.ino} ${found.size} ${found.ctimeMs}`;
  const manifest = cached.get(version) ?? readDisposable(path, parse) ?? new Manifest();
  cached.set(version, manifest);
  for (const oldest of cached.keys()) if (cached.size > CACHED_MAX) cached.delete(oldest);
  return manifest;
}

/** A copy between two jobs of one node has both ends in this process, and they share one manifest. */
export function toManifest(blocks: readonly Buffer[]): Manifest {
  const hasTheseBlocks = (known: Manifest): boolean =>
    known.blocks.length === blocks.length && blocks.every((block, nth) => known.blocks[nth]?.equals(block));
  return cached.values().find(hasTheseBlocks) ?? new Manifest(blocks);
}

/** The file has the digest of all blocks, and then a line for each. */
export function writeManifest(path: string, blocks: readonly Buffer[]): void {
  if (blocks.length === 0 && !existsSync(path)) return;
  const lines = blocks.map((block) => block.toString("base64"));
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeDisposable(path, [digestAll(blocks), ...lines].join("\n"));
}

function parse(text: string): Manifest | undefined {
  const [digest, ...lines] = text.split("\n");
  const blocks = lines.map((line) => Buffer.from(line, "base64"));
  return digestAll(blocks) === digest ? new Manifest(blocks) : undefined;
}

function digestAll(blocks: readonly Buffer[]): string {
  const hash = createHash("sha256");
  for (const block of blocks) hash.update(block);
  return hash.digest("hex");
}
