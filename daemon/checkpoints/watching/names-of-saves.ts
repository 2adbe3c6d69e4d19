import { dirname } from "node:path";
import { NO_SAVE_BYTES_MAX, type SaveName } from "../../../model/job/checkpoint.ts";
import { BYPRODUCT, RESULT, TABLE, WEIGHTS } from "../../../transfer/save-names.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import { QUIET_MS, SHORT_QUIET_MS } from "../../../transfer/quiet-times.ts";
import { holdsWeights, SHARE_OF_LARGEST_MIN } from "./save-count.ts";
import { DRAFT } from "./since-touch.ts";

/** A file of this first part of the time between two saves follows the earlier one, as the result of a validation does. */
const EARLY_SHARE = 1 / 3;

/** An entry, with the times of its first and last write since the last declared save. */
export interface Write {
  readonly entry: Pick<Scanned, "kind" | "path" | "size">;
  readonly firstAt: number;
  readonly lastAt: number;
}

interface Split<W extends Write> {
  readonly save: readonly W[];
  readonly others: readonly W[];
  /** The names of those others that these writes show to be written again and again. */
  readonly stepNames: readonly string[];
  /** The writes of the save that came so early that the next one may lack them. */
  readonly doubtful: readonly W[];
}

/** The path without its numbers, its hashes, and the prefix or ending of a draft. */
export function toSaveName(path: string): string {
  const final = path.replace(DRAFT, "").replace(/(?<=^|\/)\.?tmp[-_.]/, "");
  return final.replaceAll(/[\da-f-]*(?<!\.h)\d[\da-f-]*/g, "*");
}

export function isWeights(entry: Write["entry"]): boolean {
  return holdsWeights(entry) && !TABLE.test(entry.path);
}

/**
 * Splits what was written between two marks. The save is the weights, and all that was first written from shortly before them. An
 * earlier file belongs to it only if it was written once, and not just after the mark before. Without weights, it is everything.
 *
 * @param since the time of the mark before, or of the start
 * @param knownStepNames beside weights, they belong to no save, however late they were written
 * @param lastNames those of the save before
 */
export function findSave<W extends Write>(
  writes: readonly W[],
  since: number,
  knownStepNames: ReadonlySet<string> = new Set(),
  lastNames: readonly SaveName[] = [],
): Split<W> {
  const isResult = ({ entry }: Write): boolean => RESULT.test(entry.path);
  const isEarly = (at: number, begunAt: number): boolean => at - since <= EARLY_SHARE * (begunAt - since);
  const written = writes.filter(({ entry }) => isWeights(entry));
  const resultsAt = findFirst(written.filter(isResult));
  const comparable = new Set(keepLarge(written, ({ entry }) => entry.size));
  // A scaler is no sign of another kind of save, as long as each save has had the best weights with it.
  const goesWithResults = (write: W): boolean =>
    !comparable.has(write) &&
    write.entry.size < NO_SAVE_BYTES_MAX &&
    !lacksResults(lastNames) &&
    !isEarly(resultsAt, write.lastAt);
  // Nor is a vocabulary from long before them.
  const hasOtherWeights = written.some(
    (write) =>
      !isResult(write) &&
      (resultsAt === Infinity || !(goesWithResults(write) || isEarly(write.lastAt, resultsAt))),
  );
  const candidates = writes.filter(
    (write) => !BYPRODUCT.test(write.entry.path) && !(hasOtherWeights && isResult(write)),
  );
  const allWeights = candidates.filter(({ entry }) => isWeights(entry));
  const large = new Set(keepLarge(allWeights, ({ entry }) => entry.size));
  const largeAt = findFirst([...large]);
  // Small ones that follow the mark before are something else, such as a loss curve.
  const weights = allWeights.filter((write) => large.has(write) || !isEarly(write.firstAt, largeAt));
  if (weights.length === 0) {
    const endedAt = candidates.reduce((at, { lastAt }) => Math.max(at, lastAt), since);
    const late = new Set(
      candidates.flatMap(({ entry, lastAt }) => (isEarly(lastAt, endedAt) ? [] : toSaveName(entry.path))),
    );
    const doubtful = candidates.filter(({ entry }) => late.size > 0 && !late.has(toSaveName(entry.path)));
    return { save: candidates, others: [], stepNames: [], doubtful };
  }
  // A program may create `step-7` long before it has gathered the weights.
  const folders = new Set(weights.map(({ entry }) => dirname(entry.path)).filter((path) => /\d$/.test(path)));
  const begunAt = findFirst([...weights, ...candidates.filter(({ entry }) => folders.has(entry.path))]);
  const classify = ([name, alike]: readonly [string, readonly W[]]): "save" | "step" | "other" => {
    const firstAt = findFirst(alike);
    const isClose = firstAt >= begunAt - QUIET_MS;
    if (!isClose && alike.some(({ lastAt }) => lastAt - firstAt >= SHORT_QUIET_MS)) return "step";
    if (knownStepNames.has(name) && !alike.some(({ entry }) => isWeights(entry))) return "other";
    return isClose || !isEarly(firstAt, begunAt) ? "save" : "other";
  };
  const byName = Map.groupBy(candidates, ({ entry }) => toSaveName(entry.path));
  const { save = [], step = [], other = [] } = Object.groupBy(byName, classify);
  return {
    save: save.flatMap(([, alike]) => alike),
    others: [...step, ...other].flatMap(([, alike]) => alike),
    stepNames: step.map(([name]) => name),
    doubtful: save.flatMap(([, alike]) => alike).filter(({ firstAt }) => firstAt < begunAt - QUIET_MS),
  };
}

/** Whether the save has weights, and none of them is `best` or `final`. */
function lacksResults(names: readonly SaveName[]): boolean {
  const weights = listMainNames(names.filter(([, count]) => count > 0)).filter((name) => WEIGHTS.test(name));
  return weights.length > 0 && !weights.some((name) => RESULT.test(name));
}

function findFirst(writes: readonly Write[]): number {
  return writes.reduce((at, { firstAt }) => Math.min(at, firstAt), Infinity);
}

function keepLarge<T>(all: readonly T[], sizeOf: (one: T) => number): readonly T[] {
  const bytesMin = SHARE_OF_LARGEST_MIN * all.reduce((most, one) => Math.max(most, sizeOf(one)), 0);
  return all.filter((one) => sizeOf(one) >= bytesMin);
}

/** Whether the name is worth knowing after saves that lack it: that of weights, or of a numbered folder. */
export function mayComeAgain([name, , bytes]: SaveName): boolean {
  return WEIGHTS.test(name) || name.endsWith("*") || bytes >= NO_SAVE_BYTES_MAX;
}

export function countByName(entries: readonly Scanned[]): ReadonlyMap<string, SaveName> {
  const names = new Map<string, SaveName>();
  for (const { path, size } of entries) {
    const name = toSaveName(path);
    const [, count = 0, bytes = 0] = names.get(name) ?? [];
    names.set(name, [name, count + 1, bytes + size]);
  }
  return names;
}

/** The names of the weights; without any, that of the largest files that are sure to come again. However they are written, they are no logs. */
export function listMainNames(names: readonly SaveName[]): readonly string[] {
  const allWeights = names.filter(([name]) => WEIGHTS.test(name));
  // A large file of an earlier save, such as a cache, must not hide the present weights.
  const sizeOf = ([, , bytes]: SaveName): number => bytes;
  const present = allWeights.filter(([, count]) => count > 0);
  const weights = [...new Set([...keepLarge(allWeights, sizeOf), ...keepLarge(present, sizeOf)])];
  if (weights.length > 0) return weights.map(([name]) => name);
  const largest = names.toSorted((a, b) => sizeOf(b) - sizeOf(a)).find(([, count]) => count > 0);
  return largest === undefined ? [] : [largest[0]];
}

/** The names of all nodes of a gang, each with the most that a node has. */
export function mergeSaveNames(nodes: readonly (readonly SaveName[])[]): readonly SaveName[] {
  const names = new Map<string, SaveName>();
  for (const [name, count, bytes] of nodes.flat()) {
    const [, mostFiles = 0, mostBytes = 0] = names.get(name) ?? [];
    names.set(name, [name, Math.max(count, mostFiles), Math.max(bytes, mostBytes)]);
  }
  return [...names.values()];
}
