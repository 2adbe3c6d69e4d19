// Makes one tree of the files that several jobs have left. All of it is in a folder that only the daemon can enter.
import { createReadStream, type PathLike } from "node:fs";
import { lchown, mkdir, open, readFile, rename, unlink } from "node:fs/promises";
import type { JobInput } from "../../../model/job/inputs.ts";
import { pathOnDisk } from "../../../transfer/manifest.ts";
import { isNamedAsSave } from "../../../transfer/save-names.ts";
import { findFiles, TREE_CHANGES_NAME, type FoundFile } from "../../artifacts/results/find-files.ts";
import {
  InputTree,
  type InputFile,
  type InputPart,
  type ListedPart,
  type ReaderFiles,
} from "../../artifacts/results/input-tree.ts";
import type { User } from "../../executor/run-as.ts";

const PIECE_BYTES = 1_048_576;
const SAVES_MAX = 32;

/** One node's downloaded results. */
export interface FetchedPart {
  readonly part: InputPart;
  readonly folder: string;
}

interface Version extends InputFile {
  readonly onDisk: PathLike;
}

/** Carries out the choices of an `InputTree` on downloaded files. Paths are in latin1. */
export class MergedInputs {
  readonly tree: InputTree<Version>;
  /** The files of the present input that are on the disk. */
  readonly #fetched = new Set<Version>();

  constructor(reader: ReaderFiles) {
    this.tree = new InputTree({
      ...reader,
      isEqual,
      read: ({ onDisk }) => createReadStream(onDisk),
      discard: (version) => this.#discard(version),
    });
  }

  /** Takes all nodes of one task or job of the present input. */
  async addTask(input: JobInput, parts: readonly FetchedPart[]): Promise<void> {
    const listed: ListedPart<Version>[] = [];
    for (const part of parts) listed.push(await listPart(part));
    for (const version of listed.flatMap(({ files }) => files)) this.#fetched.add(version);
    await this.tree.addTask(input, listed);
  }

  /** Frees the space of the present input's replaced files. */
  async endInput(input: JobInput): Promise<void> {
    for (const version of await this.tree.endInput(input)) this.#fetched.delete(version);
    for (const version of this.#fetched) await this.#discard(version);
  }

  /** Moves the tree into the empty folder, and returns its files. The tree knows all its entries, so this follows no link. */
  async moveTo(folder: string, owner: User | null): Promise<ReadonlyMap<string, InputFile>> {
    const files = await this.tree.end();
    for (const path of this.tree.folders.values().drop(1)) {
      await mkdir(pathOnDisk(folder, path));
      if (owner !== null) await lchown(pathOnDisk(folder, path), owner.uid, owner.gid);
    }
    for (const [path, { onDisk }] of files) await rename(onDisk, pathOnDisk(folder, path));
    return files;
  }

  async #discard(version: Version): Promise<void> {
    this.#fetched.delete(version);
    await unlink(version.onDisk);
  }
}

/** The newest files that are named like saves, the oldest first. */
export function listSaves(files: ReadonlyMap<string, InputFile>): readonly string[] {
  const saves = [...files].filter(([path]) => isNamedAsSave(path));
  const newest = saves
    .toSorted(([, one], [, other]) => one.changedAtMs - other.changedAtMs)
    .slice(-SAVES_MAX);
  return newest.map(([path]) => path);
}

async function listPart({ part, folder }: FetchedPart): Promise<ListedPart<Version>> {
  const found: FoundFile[] = [];
  for await (const more of findFiles({ path: folder }, undefined, { encoding: "latin1" }))
    found.push(...more);
  const hasList = found.some(({ path, link }) => path === TREE_CHANGES_NAME && link === "");
  return {
    part,
    files: found
      .filter(({ path }) => path !== TREE_CHANGES_NAME)
      .map((file) => ({ ...file, part, onDisk: pathOnDisk(folder, file.path) })),
    list: hasList ? await readFile(`${folder}/${TREE_CHANGES_NAME}`, "latin1") : "",
  };
}

async function isEqual(one: Version, other: Version): Promise<boolean> {
  if (one.link !== other.link || one.size !== other.size) return false;
  if (one.size === 0) return true;
  await using first = await open(one.onDisk);
  await using second = await open(other.onDisk);
  const size = Math.min(PIECE_BYTES, one.size);
  const [left, right] = [Buffer.alloc(size), Buffer.alloc(size)];
  for (let at = 0; at < one.size; at += size) {
    await Promise.all([first.read(left, 0, size, at), second.read(right, 0, size, at)]);
    if (!left.equals(right)) return false;
  }
  return true;
}
