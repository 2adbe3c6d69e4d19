import type { Process } from "../process.ts";
import type { Random } from "../random.ts";

export interface FileDiskRates {
  /** The mean time in ms that a sync takes. */
  readonly fsyncMs: number;
  /** The fraction of syncs that take a thousand times as long, up to two seconds. */
  readonly slowFsync: number;
  /** The fraction of syncs that fail. */
  readonly fsyncErrors: number;
}

interface File {
  content: string;
  /** What certainly survives a power failure. */
  synced: string;
}

/** A name that now belongs to another file, or was deleted, in a folder that has not been synced since. */
interface Renaming {
  readonly path: string;
  readonly file: File | null;
}

type Open =
  | { readonly kind: "file"; readonly file: File }
  | { readonly kind: "folder"; readonly path: string };

const SLOW_FSYNC_MS_MAX = 2_000;

/**
 * The files of one machine, as far as a ledger needs them. A power failure may lose everything that was not synced: the
 * contents of a file until the file is synced, and its name until its folder is. Folders always exist.
 */
export class FileDisk {
  readonly #random: Random;
  readonly #rates: FileDiskRates;
  /** The process that uses the disk now. Answers to an ended process are lost. */
  readonly #process: () => Process | null;
  #names = new Map<string, File>();
  readonly #durableNames = new Map<string, File>();
  #renamings: Renaming[] = [];
  readonly #open = new Map<number, Open>();
  #healed = false;

  constructor(random: Random, rates: FileDiskRates, process: () => Process | null) {
    this.#random = random;
    this.#rates = rates;
    this.#process = process;
  }

  /** From now on every sync succeeds quickly. */
  heal(): void {
    this.#healed = true;
  }

  open(descriptor: number, path: string, flags: string): void {
    if (flags === "w") {
      const file = this.#names.get(path) ?? { content: "", synced: "" };
      file.content = "";
      this.#name(path, file);
      this.#open.set(descriptor, { kind: "file", file });
    } else {
      this.#open.set(descriptor, { kind: "folder", path });
    }
  }

  close(descriptor: number): void {
    this.#open.delete(descriptor);
  }

  write(descriptor: number, content: string): void {
    const open = this.#open.get(descriptor);
    if (open?.kind === "file") open.file.content = content;
  }

  /** Writes and syncs a whole file, without other events in between. */
  writeThrough(path: string, content: string): void {
    this.#name(path, { content, synced: content });
  }

  fsync(descriptor: number, done: (error: Error | null) => void): void {
    const open = this.#open.get(descriptor);
    const process = this.#process();
    const slow = !this.#healed && this.#random.chance(this.#rates.slowFsync);
    const meanMs = this.#rates.fsyncMs * (slow ? 1_000 : 1);
    process?.device(Math.min(SLOW_FSYNC_MS_MAX, this.#random.around(meanMs)), () => {
      const fails = !this.#healed && this.#random.chance(this.#rates.fsyncErrors);
      if (!fails && open !== undefined) this.#sync(open);
      process.take("io", () => done(fails ? new Error("EIO: i/o error, fsync") : null));
    });
  }

  /** Syncs without other events in between. */
  fsyncNow(descriptor: number): void {
    const open = this.#open.get(descriptor);
    if (open !== undefined) this.#sync(open);
  }

  rename(from: string, to: string): void {
    const file = this.#names.get(from);
    if (file === undefined) throw new Error(`ENOENT: no such file or directory, rename '${from}'`);
    this.#name(to, file);
    this.#name(from, null);
  }

  remove(path: string): void {
    if (this.#names.has(path)) this.#name(path, null);
  }

  read(path: string): string {
    const file = this.#names.get(path);
    if (file !== undefined) return file.content;
    const error = new Error(`ENOENT: no such file or directory, open '${path}'`);
    throw Object.assign(error, { code: "ENOENT" });
  }

  list(folder: string): readonly string[] {
    const names = [...this.#names.keys()].filter((path) => folderOf(path) === folder);
    return names.map((path) => path.slice(folder.length + 1));
  }

  /** Unsynced changes survive in part: the older ones of the names, and all or nothing of the contents of a file. */
  losePower(): void {
    const kept = this.#random.below(this.#renamings.length + 1);
    for (const renaming of this.#renamings.slice(0, kept)) renamed(this.#durableNames, renaming);
    this.#renamings = [];
    this.#open.clear();
    for (const file of new Set(this.#durableNames.values())) {
      if (file.content !== file.synced) file.content = this.#random.pick([file.content, file.synced, ""]);
      file.synced = file.content;
    }
    this.#names = new Map(this.#durableNames);
  }

  #sync(open: Open): void {
    if (open.kind === "file") {
      open.file.synced = open.file.content;
      return;
    }
    const inFolder = ({ path }: Renaming): boolean => folderOf(path) === open.path;
    for (const renaming of this.#renamings.filter(inFolder)) renamed(this.#durableNames, renaming);
    this.#renamings = this.#renamings.filter((renaming) => !inFolder(renaming));
  }

  #name(path: string, file: File | null): void {
    const renaming = { path, file };
    renamed(this.#names, renaming);
    this.#renamings.push(renaming);
  }
}

function renamed(names: Map<string, File>, { path, file }: Renaming): void {
  if (file === null) names.delete(path);
  else names.set(path, file);
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
