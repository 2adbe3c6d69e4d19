import { toSeries } from "../../../transfer/save-names.ts";
import { findSave, type Write } from "./names-of-saves.ts";

/** Learns from each named mark which files a job writes between its saves, such as a history or the answer of each step. */
export class BetweenSaves {
  /** Since the last mark, by series. */
  readonly #writes = new Map<string, Write & { readonly count: number }>();
  readonly #series = new Set<string>();

  /** Whether the job writes such files all the time, so that they neither begin a save nor belong to one. */
  has(path: string): boolean {
    return this.#series.size > 0 && this.#series.has(toSeries(path));
  }

  noteWrite(write: Write): void {
    const series = toSeries(write.entry.path);
    const known = this.#writes.get(series) ?? { ...write, count: 0 };
    this.#writes.set(series, {
      entry: known.entry.size > write.entry.size ? known.entry : write.entry,
      firstAt: Math.min(known.firstAt, write.firstAt),
      lastAt: Math.max(known.lastAt, write.lastAt),
      count: known.count + 1,
    });
  }

  /**
   * Returns the series that were written before the marked save began.
   *
   * @param since the time of the mark before, or of the start
   * @param isAppended whether the job keeps the file open for appending
   */
  noteMark(since: number, isAppended: (path: string) => boolean): readonly string[] {
    const writes = [...this.#writes.values()];
    const logs = writes.filter(({ entry }) => isAppended(entry.path));
    const { save, others } = findSave(
      writes.filter((write) => !logs.includes(write)),
      since,
    );
    const name = ({ entry }: Write): string => toSeries(entry.path);
    for (const write of save) this.#series.delete(name(write));
    // A file that was written once may have followed the mark before, as a part of that save.
    for (const write of [...logs, ...others.filter(({ count }) => count > 1)]) this.#series.add(name(write));
    this.#writes.clear();
    return [...logs, ...others].map(name);
  }
}
