/** Points by rising x, in columns, because there may be millions. A y may be NaN or infinite. */
export interface Curve {
  readonly xs: ArrayLike<number>;
  readonly ys: ArrayLike<number>;
}

export type Range = readonly [from: number, to: number];

export const NO_CURVE: Curve = { xs: [], ys: [] };

export function toCurve(points: readonly (readonly [x: number, y: number])[]): Curve {
  return { xs: points.map(([x]) => x), ys: points.map(([, y]) => y) };
}

/** How many of the rising numbers are at most `limit`. */
export function countUpTo(numbers: ArrayLike<number>, limit: number): number {
  let [low, high] = [0, numbers.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((numbers[middle] ?? 0) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The newest value up to this x. */
export function valueAt({ xs, ys }: Curve, x: number): number | undefined {
  return ys[countUpTo(xs, x) - 1];
}

/** The x from which all values are NaN or infinite; undefined if the last is a number. */
export function findDivergence({ xs, ys }: Curve): number | undefined {
  let index = ys.length;
  while (index > 0 && !Number.isFinite(ys[index - 1])) index--;
  return xs[index];
}

/**
 * The points that a plot of this range needs, with a neighbour on each side. Each column of pixels keeps its first, last,
 * lowest and highest point, and one that is not finite, so the picture is that of all points (M4 aggregation).
 */
export function downsample(curve: Curve, [from, to]: Range, columns: number): [number[], number[]] {
  const { xs, ys } = curve;
  const end = Math.min(xs.length, countUpTo(xs, to) + 1);
  const width = (to - from) / columns || 1;
  const kept: number[] = [];
  for (let first = Math.max(0, countUpTo(xs, from) - 1); first < end;) {
    const edge = from + width * (Math.floor(((xs[first] ?? 0) - from) / width) + 1);
    const next = Math.min(end, Math.max(first + 1, countUpTo(xs, edge)));
    kept.push(...new Set([first, ...findExtremes(curve, first, next), next - 1].toSorted((a, b) => a - b)));
    first = next;
  }
  return [kept.map((index) => xs[index] ?? 0), kept.map((index) => ys[index] ?? NaN)];
}

/** Finds the indexes of the lowest and the highest value, and of one that is not finite. */
class Extremes {
  lowest: number;
  highest: number;
  broken: number;
  #least = Infinity;
  #most = -Infinity;

  constructor(first: number) {
    this.lowest = this.highest = this.broken = first;
  }

  add(index: number, y = NaN): void {
    if (!Number.isFinite(y)) this.broken = index;
    if (y < this.#least && y > -Infinity) {
      this.#least = y;
      this.lowest = index;
    }
    if (y > this.#most && y < Infinity) {
      this.#most = y;
      this.highest = index;
    }
  }
}

const BLOCK = 64;
/** The three extremes of each block of a curve, so that a frame of a zoom need not visit every point. */
const summaries = new WeakMap<Curve, { readonly indexes: Int32Array; readonly ys: Float64Array }>();

function findExtremes(curve: Curve, first: number, end: number): readonly number[] {
  const { indexes, ys } = summarize(curve);
  const found = new Extremes(first);
  for (let index = first; index < end;)
    if (index % BLOCK === 0 && index + BLOCK <= end) {
      const start = (3 * index) / BLOCK;
      for (let nth = start; nth < start + 3; nth++) found.add(indexes[nth] ?? first, ys[nth]);
      index += BLOCK;
    } else found.add(index, curve.ys[index++]);
  return [found.lowest, found.highest, found.broken];
}

function summarize(curve: Curve): NonNullable<ReturnType<typeof summaries.get>> {
  let summary = summaries.get(curve);
  if (summary !== undefined) return summary;
  const indexes = new Int32Array(3 * Math.floor(curve.ys.length / BLOCK));
  for (let block = 0; 3 * block < indexes.length; block++) {
    const found = new Extremes(block * BLOCK);
    for (let index = block * BLOCK; index < (block + 1) * BLOCK; index++) found.add(index, curve.ys[index]);
    indexes.set([found.lowest, found.highest, found.broken], 3 * block);
  }
  summaries.set(
    curve,
    (summary = { indexes, ys: Float64Array.from(indexes, (index) => curve.ys[index] ?? NaN) }),
  );
  return summary;
}

/** An exponential moving average, corrected for its start at 0. Values that are not finite stay, and do not count. */
export function smooth({ xs, ys }: Curve, weight: number): Curve {
  const means = new Float64Array(ys.length);
  let [sum, total] = [0, 0];
  for (let index = 0; index < ys.length; index++) {
    const y = ys[index] ?? NaN;
    if (Number.isFinite(y)) {
      sum = sum * weight + y;
      total = total * weight + 1;
      means[index] = sum / total;
    } else means[index] = y;
  }
  return { xs, ys: means };
}
