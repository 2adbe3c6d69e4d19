import type { Series } from "./text-format.ts";

/** Prometheus keeps each series for months, so there must not be one for each of thousands of users. */
export const SERIES_MAX = 500;

/** Adds up values that have the same labels. */
export class Sums<Label extends string> {
  readonly #series = new Map<string, { readonly labels: Readonly<Record<Label, string>>; value: number }>();

  add(labels: Readonly<Record<Label, string>>, value = 1): void {
    const key = JSON.stringify(Object.values(labels));
    const known = this.#series.get(key);
    if (known === undefined) this.#series.set(key, { labels, value });
    else known.value += value;
  }

  /** At most `SERIES_MAX`. What has no place among the largest is added up in one series without labels. */
  series(): readonly Series[] {
    const all = [...this.#series.values()];
    if (all.length <= SERIES_MAX) return all;
    const sorted = all.toSorted((a, b) => b.value - a.value);
    const others = sorted.slice(SERIES_MAX - 1).reduce((sum, { value }) => sum + value, 0);
    return [...sorted.slice(0, SERIES_MAX - 1), { labels: {}, value: others }];
  }
}
