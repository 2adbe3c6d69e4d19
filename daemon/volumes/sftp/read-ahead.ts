import type { FileEvent } from "../observers/file-events.ts";

/*
 * Linux has one setting for how far it reads ahead of a sequential reader, and how much it reads around a page fault
 * (`do_sync_mmap_readahead`). The first needs much, and samples from a mapping need little. A file takes the setting once the file
 * system has opened it (`do_dentry_open`), so each open can get what suits the earlier reads of its path.
 */

export const SEQUENTIAL_KIB = 1_024;
/** One request of sshfs. */
const SCATTERED_KIB = 64;
/** Fewer may be the header and the index of an archive. */
const RUNS_MIN = 4;
const RUNS_MAX = 256;
const PATHS_MAX = 1_024;

/** Takes each event of a mount before sshfs gets its reply. Files that are opened at the same moment may get each other's setting. */
export function fitReadAhead(setKiB: (kiB: number) => void): (event: FileEvent) => void {
  const byPath = new Map<string, ReadPattern>();
  const byHandle = new Map<number, ReadPattern>();
  let presentKiB = SEQUENTIAL_KIB;
  const open = (handle: number, path: string): void => {
    const pattern = byPath.get(path) ?? new ReadPattern();
    if (byPath.size >= PATHS_MAX) byPath.clear();
    byPath.set(path, pattern);
    byHandle.set(handle, pattern);
    const kiB = pattern.choose();
    if (kiB !== presentKiB) setKiB(kiB);
    presentKiB = kiB;
  };
  return (event) => {
    if (event.kind === "opened") open(event.handle, event.path);
    else if (event.kind === "read") byHandle.get(event.handle)?.read(event.offset, event.bytes);
    else if (event.kind === "closed") byHandle.delete(event.handle);
  };
}

/** How one path is read. */
class ReadPattern {
  /** Where runs of adjacent reads begin and end, in whatever order those have come. */
  readonly #edges = new Set<number>();
  #bytes = 0;
  #kiB = SEQUENTIAL_KIB;

  read(offset: number, bytes: number): void {
    if (this.#edges.size >= 2 * RUNS_MAX) return;
    this.#bytes += bytes;
    for (const edge of [offset, offset + bytes]) if (!this.#edges.delete(edge)) this.#edges.add(edge);
  }

  /** The read-ahead for a new open. Reads are scattered if their runs are little longer than the read-ahead has made them. */
  choose(): number {
    const runs = this.#edges.size / 2;
    const shortRunBytes = 2 * this.#kiB * 1_024;
    const isSequential = this.#bytes > Math.max(runs, RUNS_MIN) * shortRunBytes;
    if (!isSequential && runs < RUNS_MIN) return this.#kiB;
    this.#kiB = isSequential ? SEQUENTIAL_KIB : SCATTERED_KIB;
    this.#edges.clear();
    this.#bytes = 0;
    return this.#kiB;
  }
}
