import * as fs from "node:fs";
import { join } from "node:path";
import { isWithin } from "../../../launch/layout.ts";
import { fileTime, parentPath, pathOnDisk } from "../../../transfer/manifest.ts";
import { replayInOrder } from "../../artifacts/trees/replay-in-order.ts";
import { unlessGone } from "../../artifacts/trees/scan-folder.ts";
import type { MergedEntry } from "../gang/merge.ts";
import { isBeside, parseBeside } from "./beside-paths.ts";

/**
 * Brings a checkpoint's files beside its directory into a fresh copy. They are restored inside the directory, as the tree has them,
 * and then wait in a folder of their own: a setup must find the copy as it was in the first attempt.
 */
export class BesideRestore {
  readonly #copy: string;
  readonly #waiting: string;
  readonly #node: number;
  readonly #directory: string;

  /** @param directory the checkpoint directory's path in the copy, as in a manifest; empty for the copy itself */
  constructor(copy: string, directory: string, node: number) {
    this.#copy = copy;
    this.#waiting = `${copy}.restored`;
    this.#node = node;
    this.#directory = directory;
  }

  /** Whether `takeOut` has left files for `layOver`. */
  get isPending(): boolean {
    return fs.existsSync(this.#waiting);
  }

  /**
   * Takes them out of the restored directory, and returns those that wait. A job that resumes with another directory gets the
   * files that belong into that one at once, unless the saved directory has the same name.
   */
  takeOut(folder: string, restored: ReadonlyMap<string, MergedEntry>): readonly MergedEntry[] {
    const entries = [...restored.values()].filter(({ path }) => isBeside(path));
    remove(this.#waiting);
    if (entries.length === 0) return [];
    fs.mkdirSync(this.#waiting);
    for (const { path } of entries.filter((one) => parentPath(one.path) === ""))
      fs.renameSync(join(folder, path), join(this.#waiting, path));
    const start = this.#directory === "" ? "" : `${this.#directory}/`;
    const chosen = this.#choose(entries, (entry, path) => {
      if (isWithin(this.#directory, path)) return isLiveFolder(entry);
      const saved = path.startsWith(start) ? restored.get(path.slice(start.length)) : undefined;
      return saved === undefined || saved.shipped === true || (isLiveFolder(entry) && isLiveFolder(saved));
    });
    const isInside = (entry: MergedEntry): boolean => pathInCopy(entry).startsWith(start);
    this.#move(chosen.filter(isInside));
    return chosen.filter((entry) => !isInside(entry));
  }

  /** Safe to repeat until `end`. */
  layOver(waiting: readonly MergedEntry[]): void {
    this.#move(waiting);
  }

  end(): void {
    remove(this.#waiting);
  }

  /** One entry for each path, the node's own before that of a node which the job no longer has. Each follows its folder. */
  #choose(
    entries: readonly MergedEntry[],
    fits: (entry: MergedEntry, path: string) => boolean,
  ): readonly MergedEntry[] {
    const isOther = ({ path }: MergedEntry): number => Number(parseBeside(path)?.node !== this.#node);
    const chosen = new Map<string, MergedEntry>();
    for (const entry of entries.toSorted((a, b) => isOther(a) - isOther(b))) {
      const path = pathInCopy(entry);
      const hasFolder = parentPath(path) === "" || isLiveFolder(chosen.get(parentPath(path)));
      if (path !== "" && hasFolder && !chosen.has(path) && fits(entry, path)) chosen.set(path, entry);
    }
    return [...chosen.values()];
  }

  /** Folders come first, and replace what is in their place. So no link of the copy is followed. */
  #move(entries: readonly MergedEntry[]): void {
    const locate = (entry: MergedEntry): string | Buffer => pathOnDisk(this.#copy, pathInCopy(entry));
    const folders = entries.filter((entry) => entry.kind === "folder");
    for (const folder of folders) {
      if (folder.isRemoved || !isFolder(locate(folder))) remove(locate(folder));
      if (folder.isRemoved) continue;
      fs.mkdirSync(locate(folder), { recursive: true });
      for (const path of [locate(folder), pathOnDisk(this.#waiting, folder.path)]) fs.chmodSync(path, 0o700);
    }
    const others = entries.filter(({ kind }) => kind !== "folder");
    for (const entry of replayInOrder(this.#waiting, others, ({ times }) => times?.[1] ?? 0)) {
      const from = pathOnDisk(this.#waiting, entry.path);
      if (unlessGone(() => fs.lstatSync(from)) === null) continue;
      if (isFolder(locate(entry))) remove(locate(entry));
      fs.renameSync(from, locate(entry));
    }
    for (const folder of folders.filter(isLiveFolder).toReversed()) {
      fs.utimesSync(locate(folder), fileTime(folder.mtimeMs), fileTime(folder.mtimeMs));
      fs.chmodSync(locate(folder), folder.mode & 0o777);
      const mayGo = folder.goesIfEmpty && !isWithin(this.#directory, pathInCopy(folder));
      if (mayGo && fs.readdirSync(locate(folder)).length === 0) fs.rmdirSync(locate(folder));
    }
  }
}

function pathInCopy({ path }: MergedEntry): string {
  return parseBeside(path)?.path ?? "";
}

function isLiveFolder(entry: MergedEntry | undefined): boolean {
  return entry?.kind === "folder" && !entry.isRemoved;
}

function isFolder(path: string | Buffer): boolean {
  return unlessGone(() => fs.lstatSync(path))?.isDirectory() === true;
}

/** Unlike `rmSync`, it removes read-only folders too. */
function remove(path: string | Buffer): void {
  if (!isFolder(path)) return void unlessGone(() => fs.unlinkSync(path));
  fs.chmodSync(path, 0o700);
  for (const name of fs.readdirSync(path, "buffer"))
    remove(Buffer.concat([Buffer.from(path), Buffer.from("/"), name]));
  fs.rmdirSync(path);
}
