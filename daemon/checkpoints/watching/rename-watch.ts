import { watch, type FSWatcher } from "node:fs";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { parentPath, pathOnDisk } from "../../../transfer/manifest.ts";
import type { Listing } from "../../artifacts/trees/scan-folder.ts";

const FOLDERS_MAX = 64;
const NAMES_MAX = 256;

/**
 * Remembers the last names that have come or gone in a directory, also between two scans. A rename is two events in a row, the
 * old name first (inotify(7)); Node does not say more about them.
 */
export class RenameWatch {
  readonly #watchers = new Map<number, FSWatcher>();
  /** The present paths of the watched folders, by inode; 0 is the directory itself. */
  #paths = new Map<number, string>();
  /** For each path, that of the event after its last one. */
  readonly #next = new Map<string, string>();
  #last: string | null = null;

  get successors(): ReadonlyMap<string, string> {
    return this.#next;
  }

  /** Watches the directory, and those folders in it that have folders. */
  follow(directory: string, listing: Listing): void {
    const paths = new Map([[0, ""]]);
    for (const { kind, path } of listing.values()) {
      const parent = kind === "folder" ? listing.get(parentPath(path)) : undefined;
      if (parent !== undefined && paths.set(parent.ino, parent.path).size === FOLDERS_MAX) break;
    }
    this.#paths = paths;
    for (const [ino, watcher] of this.#watchers)
      if (!paths.has(ino)) {
        watcher.close();
        this.#watchers.delete(ino);
      }
    for (const [ino, path] of paths)
      if (!this.#watchers.has(ino)) this.#watch(ino, pathOnDisk(directory, path));
  }

  #watch(ino: number, folder: string | Buffer): void {
    try {
      const watcher = watch(folder, { encoding: "latin1", persistent: false }, (event, name) => {
        if (event === "rename") this.#note([this.#paths.get(ino), name].filter(Boolean).join("/"));
      });
      this.#watchers.set(
        ino,
        watcher.on("error", () => this.#watchers.delete(ino)),
      );
    } catch (error) {
      // The next scan tries again.
      if (!hasErrorCode(error, "ENOENT", "ENOTDIR", "EACCES", "ENOSPC", "EMFILE")) throw error;
    }
  }

  #note(path: string): void {
    if (this.#last !== null) this.#next.set(this.#last, path);
    this.#next.delete(path);
    this.#next.set((this.#last = path), "");
    if (this.#next.size > NAMES_MAX) this.#next.delete(this.#next.keys().next().value ?? "");
  }
}
