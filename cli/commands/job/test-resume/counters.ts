// Finds the numbers by which a program counts its training, and whether they go on after a restart.
import type { Series } from "./number-series.ts";

/** The first and the last step of a count may differ from the others. */
const EQUAL_SHARE_MIN = 0.6;

/** A counter of the stopped attempt, beside the same one in the next attempt. */
export interface Counter {
  readonly before: Series;
  /** Undefined until the next attempt has printed it. */
  readonly after: Series | undefined;
  readonly counting: "continues" | "restarts" | "unknown";
}

/** The counters of one output stream. A count that began again with each epoch is none: only its epoch is. */
export function findCounters(
  before: ReadonlyMap<string, Series>,
  after: ReadonlyMap<string, Series>,
): readonly Counter[] {
  const all = [...before.values()];
  const rising = all.filter((series) => !wraps(series) && risesEvenly(series));
  const counts = [...rising, ...all.filter((series) => wraps(series) && series.total !== null)];
  const lastBegunAt = counts
    .filter(isPlain)
    .reduce((line, { values }) => Math.max(line, values[0]?.firstLine ?? 0), 0);
  // A program also counts while it starts: layers, shards, files.
  const isOver = (series: Series): boolean =>
    (isComplete(series) && series.name !== "epoch") ||
    (!isPlain(series) && (series.values.at(-1)?.lastLine ?? 0) < lastBegunAt);
  const firstEpochs = all.filter(
    (series) => isFirstEpoch(series, counts) && readFirst(after.get(series.shape)) === readLast(series) + 1,
  );
  return [...rising.filter((series) => !isOver(series)), ...firstEpochs].map((series) => {
    const next = after.get(series.shape);
    return { before: series, after: next, counting: compare(series, next) };
  });
}

/** Returns the counter that decides; undefined if there is none. */
export function chooseCounter(counters: readonly Counter[]): Counter | undefined {
  const best = counters.toSorted(
    (a, b) => rank(b.before) - rank(a.before) || b.before.values.length - a.before.values.length,
  );
  const restarting = best.filter(({ counting }) => counting === "restarts");
  const isContradicted = ({ before }: Counter): boolean =>
    restarting.some((other) => contradicts(other.before, before));
  return best.find((one) => one.counting === "continues" && !isContradicted(one)) ?? restarting[0] ?? best[0];
}

/** Whether a counter that the next attempt has not printed yet could change the choice. */
export function awaitsCounter(counters: readonly Counter[], chosen: Counter | undefined): boolean {
  if (chosen === undefined || chosen.counting === "continues") return false;
  return counters.some(
    ({ before, after }) =>
      after === undefined && (chosen.counting === "unknown" || rank(before) > rank(chosen.before)),
  );
}

export function readFirst(series: Series | undefined): number {
  return series?.values[0]?.value ?? NaN;
}

export function readLast(series: Series): number {
  return series.values.at(-1)?.value ?? NaN;
}

function compare(before: Series, after: Series | undefined): Counter["counting"] {
  const [first, last, next] = [readFirst(before), readLast(before), readFirst(after)];
  // A program may name the step that it has loaded, and then begin at 0.
  if (after !== undefined && readLast(after) <= first) return "restarts";
  if (before.values.length === 1) return "continues";
  if (next <= first) return "restarts";
  // With regular saves, the last lies in the second half. A clock has run on during the restart.
  const isNear = rank(before) > 0 || next <= last + 2 * Math.max(...listSteps(before).slice(-3));
  return next >= (first + last) / 2 && isNear ? "continues" : "unknown";
}

/** Whether a counter that has begun again speaks against one that goes on. A count within an epoch may begin again. */
function contradicts(restarting: Series, continuing: Series): boolean {
  if (restarting.name === "epoch") return true;
  if (continuing.values.length === 1 || rank(continuing) === 3) return false;
  if (rank(continuing) === 0 || restarting.name !== null) return true;
  return restarting.total === null || !continuing.shape.startsWith(toPrefix(restarting));
}

/** The beginning of the shapes of the later numbers in its lines. */
function toPrefix({ shape }: Series): string {
  return shape.replace(/ \[.*/, " #").trimStart();
}

/** How clearly the line says that the number is a count. */
function rank(series: Series): number {
  const isFraction = series.values.slice(0, 3).some(({ value }) => !Number.isInteger(value));
  if (series.name === "step") return 4;
  if (series.name === "epoch") return isFraction ? 1 : 3;
  return series.total === null && !series.isOfBar ? 0 : 2;
}

function isPlain({ name, total }: Series): boolean {
  return name !== null || total !== null;
}

function risesEvenly(series: Series): boolean {
  const steps = listSteps(series);
  if (steps.length === 0) return false;
  if (series.name !== null || series.isOfBar) return true;
  const equal = Math.max(
    ...Map.groupBy(steps, (step) => step)
      .values()
      .map(({ length }) => length),
  );
  return steps.length === 1 ? steps[0] === 1 : equal >= 2 && equal >= EQUAL_SHARE_MIN * steps.length;
}

/** A rank that lags behind the others prints a lower number, which is no step. */
function listSteps({ values }: Series): readonly number[] {
  let highest = values[0]?.value ?? 0;
  return values.flatMap(({ value }) => {
    const step = value - highest;
    highest = Math.max(highest, value);
    return step > 0 ? step : [];
  });
}

/** Whether it ever falls by more than half of its range. */
function wraps({ values }: Series): boolean {
  const numbers = values.map(({ value }) => value);
  const range = numbers.reduce((a, b) => Math.max(a, b)) - numbers.reduce((a, b) => Math.min(a, b));
  return numbers.some((value, nth) => (numbers[nth - 1] ?? 0) - value > range / 2);
}

function isComplete(series: Series): boolean {
  return series.total !== null && readLast(series) >= series.total;
}

/** A program that was stopped right after its first epoch has printed only one value for that. */
function isFirstEpoch(series: Series, counts: readonly Series[]): boolean {
  const [only, other] = series.values;
  if (only === undefined || other !== undefined) return false;
  const prefix = toPrefix(series);
  const hasEnded = (inner: Series): boolean => readLast(inner) + 1 >= (inner.total ?? Infinity);
  return series.name === "epoch"
    ? only.value <= 1
    : counts.some((inner) => inner.shape.startsWith(prefix) && hasEnded(inner));
}
