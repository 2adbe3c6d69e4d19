import { dirname } from "node:path";
import { toSeries } from "../../../transfer/save-names.ts";

/**
 * Tells a file that follows the named file of a save, such as `best.pt`, from one that begins the next save. Pauses cannot: the
 * one inside a save may be the longer. The attempt's first save shows which files lead, and a save writes each of them once.
 */
export class SaveOrder {
  /** As from `toSeries`. */
  readonly #leaders = new Set<string>();
  /** The paths and series of the leaders that the marked save has written, and that the next one has. */
  #marked = new Set<string>();
  #next = new Set<string>();
  /** Of the newest named file; null before the first. */
  #numbers: readonly string[] | null = null;

  /** @param isCertain false if the entry has the very time stamp of the named file */
  noteBeforeMark(path: string, isCertain: boolean): void {
    if (this.#numbers === null && isCertain) this.#leaders.add(toSeries(path));
    if (this.#leaders.has(toSeries(path))) this.#next.add(path).add(toSeries(path));
  }

  /** It was written too long before a save to lead one. */
  forget(series: string): void {
    this.#leaders.delete(series);
    for (const name of this.#next) if (toSeries(name) === series) this.#next.delete(name);
  }

  /** @param mayBeIncomplete some writes of this save may have gone unseen, or have been counted for the mark before */
  noteMark(path: string, mayBeIncomplete: boolean): void {
    const known = mayBeIncomplete && this.#next.size === 0 ? this.#marked : this.#next;
    this.#marked = known;
    this.#next = new Set();
    this.#numbers = listNumbers(path);
  }

  /**
   * Returns whether this write begins the next save.
   *
   * @param isLate it came too long after the mark to be that of a slower rank
   */
  noteAfterMark(path: string, { isNew, isLate }: { isNew: boolean; isLate: boolean }): boolean {
    const series = toSeries(path);
    if (!this.#leaders.has(series)) return false;
    const isRepeated = this.#marked.has(path);
    if (!isRepeated && isNew && this.#hasNumberOfMark(path)) return false;
    if (isRepeated || isLate) this.#next.add(path);
    else if (!isNew || !this.#marked.has(series)) return false;
    this.#next.add(series);
    return true;
  }

  leadsMarkedSave(path: string): boolean {
    return this.#marked.has(path);
  }

  leadsNextSave(path: string): boolean {
    return this.#next.has(path);
  }

  /** Such as `step-7/rng-1.pt` after `step-7/state.json`, or after `step-7/rng-0.pt` and `latest`. */
  #hasNumberOfMark(path: string): boolean {
    const ofMark = this.#numbers ?? [];
    if (ofMark.length === 0) return /\d$/.test(dirname(path)) && this.#marked.has(dirname(path));
    const own = listNumbers(path);
    return ofMark.every((number, index) => own[index] === number);
  }
}

function listNumbers(path: string): readonly string[] {
  return path.match(/(?<!\.h)\d+/g) ?? [];
}
