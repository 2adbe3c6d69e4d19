import { basename } from "node:path";
import { NO_SAVE_BYTES_MAX } from "../../../model/job/checkpoint.ts";
import { BYPRODUCT, mayBeSave, RESULT, WEIGHTS, withoutStep } from "../../../transfer/save-names.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";

type Listed = Pick<Scanned, "kind" | "path" | "size">;

/** A smaller file, such as an array of losses, is no save by itself. */
export const SHARE_OF_LARGEST_MIN = 0.1;

/** Some frameworks' weights have no known ending, but settings are much smaller. */
export function holdsWeights({ kind, path, size }: Listed): boolean {
  return (
    kind === "file" &&
    (WEIGHTS.test(path) || (size >= NO_SAVE_BYTES_MAX && mayBeSave(path) && !BYPRODUCT.test(path)))
  );
}

/** Counts a job's saves since its named file last matched. A pause may lie inside a save, but a save writes each of its weights once. */
export class SaveCount {
  #count = 0;
  /** As from `withoutStep`. */
  readonly #ofLastSave = new Set<string>();
  readonly #written = new Set<string>();
  readonly #sinceMatch = new Set<string>();
  /** The weights of the last marked save. Before the first, the whole directory stands for it. */
  #marked: readonly Listed[] = [];

  get count(): number {
    return this.#count;
  }

  /** The entry was created or rewritten. */
  noteWrite(entry: Listed): void {
    if (!holdsWeights(entry)) return;
    this.#sinceMatch.add(entry.path);
    if (!RESULT.test(entry.path)) this.#written.add(entry.path);
  }

  noteMatch(listing: ReadonlyMap<string, Listed>): void {
    this.#marked = [...this.#sinceMatch].flatMap((path) => listing.get(path) ?? []);
    this.#sinceMatch.clear();
    this.#count = 0;
    this.#ofLastSave.clear();
    this.#written.clear();
  }

  /** To be called while the directory is quiet. A file that is still open counts at a later call. */
  notePause(listing: ReadonlyMap<string, Listed>, findOpen: () => { has(name: string): boolean }): void {
    if (this.#written.size === 0) return;
    const open = findOpen();
    const closed = [...this.#written].filter((path) => !open.has(basename(path)));
    if (closed.length === 0) return;
    for (const path of closed) this.#written.delete(path);
    const isLikeSave = resembles(
      this.#marked.length > 0 ? this.#marked : [...listing.values()].filter(holdsWeights),
    );
    const series = closed
      .flatMap((path) => listing.get(path) ?? [])
      .filter(isLikeSave)
      .map(({ path }) => withoutStep(path));
    if (series.length === 0) return;
    if (this.#count === 0 || series.some((one) => this.#ofLastSave.has(one))) {
      this.#count += 1;
      this.#ofLastSave.clear();
    }
    for (const one of series) this.#ofLastSave.add(one);
  }
}

/** Beside weights with a known ending, a large file with another one is a sample. */
function resembles(save: readonly Listed[]): (file: Listed) => boolean {
  const bytesMin = SHARE_OF_LARGEST_MIN * save.reduce((most, { size }) => Math.max(most, size), 0);
  const large = save.filter(({ size }) => size >= bytesMin);
  const periodic = large.filter(({ path }) => !RESULT.test(path));
  const hasEndings = (periodic.length > 0 ? periodic : large).some(({ path }) => WEIGHTS.test(path));
  return ({ path, size }) => size >= bytesMin && (!hasEndings || WEIGHTS.test(path));
}
