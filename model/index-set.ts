/** The numbers `first`, `first + step`, ... up to and including `last`. */
export interface IndexRun {
  readonly first: number;
  readonly last: number;
  readonly step: number;
}

/** A set of whole numbers as runs, in ascending order and without overlap. */
export type IndexSet = readonly IndexRun[];

/** @param indexes ascending, each once */
export function indexSet(indexes: Iterable<number>): IndexSet {
  const runs: { first: number; last: number; step: number }[] = [];
  for (const index of indexes) {
    const run = runs.at(-1);
    if (run !== undefined && run.first === run.last) run.step = index - run.first;
    if (run !== undefined && index === run.last + run.step) run.last = index;
    else runs.push({ first: index, last: index, step: 1 });
  }
  return runs;
}

/** Ascending. */
export function* indexesOf(set: IndexSet): Generator<number> {
  for (const { first, last, step } of set) for (let index = first; index <= last; index += step) yield index;
}

export function countIndexes(set: IndexSet): number {
  return set.reduce((sum, run) => sum + lengthOf(run), 0);
}

/** The highest index; -1 for an empty set. */
export function lastOf(set: IndexSet): number {
  return set.at(-1)?.last ?? -1;
}

export function contains(set: IndexSet, index: number): boolean {
  return set.some((run) => isIn(run, index));
}

/** The set without `index`. */
export function without(set: IndexSet, index: number): IndexSet {
  return set.flatMap((run) => {
    if (!isIn(run, index)) return [run];
    const { first, last, step } = run;
    const before = { first, last: index - step, step };
    const after = { first: index + step, last, step };
    return [before, after].filter((part) => part.first <= part.last);
  });
}

/** The indexes of `set` that none of `others` has, ascending. */
export function* indexesOutside(set: IndexSet, others: readonly IndexSet[]): Generator<number> {
  const excluded = new Set(others.flatMap((other) => [...indexesOf(other)]));
  for (const index of indexesOf(set)) if (!excluded.has(index)) yield index;
}

/** The indexes of `set` that `other` has, and the rest. It reads no single index if the sets are alike or one is empty. */
export function partition(set: IndexSet, other: IndexSet): readonly [inside: IndexSet, outside: IndexSet] {
  if (set.length === 0 || other.length === 0) return [[], set];
  if (formatIndexes(set) === formatIndexes(other)) return [set, []];
  const outside = indexSet(indexesOutside(set, [other]));
  return [indexSet(indexesOutside(set, [outside])), outside];
}

/** As users write it, e.g. `0-9,20,30-90:10`. */
export function formatIndexes(set: IndexSet): string {
  return set
    .map((run) => {
      const { first, last, step } = run;
      if (lengthOf(run) <= 2) return [...new Set([first, last])].join(",");
      return `${first}-${last}${step === 1 ? "" : `:${step}`}`;
    })
    .join(",");
}

function isIn({ first, last, step }: IndexRun, index: number): boolean {
  return index >= first && index <= last && (index - first) % step === 0;
}

function lengthOf({ first, last, step }: IndexRun): number {
  return (last - first) / step + 1;
}
