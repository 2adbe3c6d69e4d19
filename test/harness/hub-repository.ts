import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join, relative } from "node:path";

/** Everyone can list a gated repository, but only its readers get its files. A private one exists only for its readers. */
export type HubAccess = "public" | "gated" | "private";

export interface HubFile {
  readonly size: number;
  /** Git's id of the blob. The blob of a large file is its LFS pointer. */
  readonly oid: string;
  /** Only for large files, which the CDN serves. */
  readonly lfs?: { readonly oid: string; readonly size: number; readonly pointerSize: number };
  /** The bytes from `start` up to, but without, `end`. */
  readonly read: (start: number, end: number) => Iterable<Buffer> | AsyncIterable<Buffer>;
}

/** The hub keeps files of these kinds in LFS whatever their size, and all others from 10 MB. */
const LFS_NAME = /\.(safetensors|bin|pt|gguf|parquet)$/;
const LFS_BYTES = 10_000_000;

/** A model or data set of the stand-in hub: commits, and the branches and tags that name them. */
export class HubRepository {
  readonly #commits = new Map<string, ReadonlyMap<string, HubFile>>();
  /** The commit of each branch and tag. Set an entry to make or move one. */
  readonly refs = new Map<string, string>();
  /** The tokens that may read it, unless it is public. */
  readonly readers: Set<string>;
  /** `org/model` or `datasets/org/name`. */
  readonly name: string;
  access: HubAccess;

  constructor(name: string, access: HubAccess, readers: readonly string[]) {
    this.name = name;
    this.access = access;
    this.readers = new Set(readers);
  }

  /** Makes a commit of exactly these files, moves the branch to it, and returns its id. */
  commit(files: Readonly<Record<string, string | Buffer>>, branch = "main"): string {
    return this.#add(
      new Map(
        Object.entries(files).map(([path, content]) => [path, describeBuffer(path, Buffer.from(content))]),
      ),
      branch,
    );
  }

  /** Like `commit`, for the files below a folder. They stay on disk, and must not change. */
  async commitFolder(folder: string, branch = "main"): Promise<string> {
    const files = new Map<string, HubFile>();
    for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isFile()) files.set(relative(folder, path), await describeFile(path));
    }
    return this.#add(files, branch);
  }

  /** The commit that a branch, a tag, or the first seven or more digits of an id name. */
  find(
    revision: string,
  ): { readonly commit: string; readonly files: ReadonlyMap<string, HubFile> } | undefined {
    const start = this.refs.get(revision) ?? revision;
    const found = this.#commits.entries().find(([id]) => start.length >= 7 && id.startsWith(start));
    return found && { commit: found[0], files: found[1] };
  }

  #add(files: ReadonlyMap<string, HubFile>, branch: string): string {
    const listing = [...files].map(([path, { oid }]) => [path, oid]);
    const id = createHash("sha1")
      .update(JSON.stringify([this.name, this.#commits.size, listing]))
      .digest("hex");
    this.#commits.set(id, files);
    this.refs.set(branch, id);
    return id;
  }
}

function describeBuffer(path: string, content: Buffer): HubFile {
  const digest = startDigest(path, content.length);
  digest.update(content);
  return digest.finish((start, end) => [content.subarray(start, end)]);
}

async function describeFile(path: string): Promise<HubFile> {
  const { size } = await stat(path);
  const read: HubFile["read"] = (start, end) =>
    start < end ? createReadStream(path, { start, end: end - 1, highWaterMark: 1 << 20 }) : [];
  const digest = startDigest(path, size);
  for await (const chunk of read(0, size)) digest.update(chunk);
  return digest.finish(read);
}

function startDigest(path: string, size: number) {
  const isLarge = LFS_NAME.test(path) || size >= LFS_BYTES;
  const hash = isLarge ? createHash("sha256") : startBlobHash(size);
  return {
    update: (chunk: Buffer) => void hash.update(chunk),
    finish(read: HubFile["read"]): HubFile {
      const oid = hash.digest("hex");
      if (!isLarge) return { size, oid, read };
      const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${oid}\nsize ${size}\n`;
      const pointerSize = pointer.length;
      return {
        size,
        oid: startBlobHash(pointerSize).update(pointer).digest("hex"),
        lfs: { oid, size, pointerSize },
        read,
      };
    },
  };
}

function startBlobHash(size: number) {
  return createHash("sha1").update(`blob ${size}\0`);
}
