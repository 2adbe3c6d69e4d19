import { dirname } from "node:path";
import type { SaveName } from "../../../model/job/checkpoint.ts";
import { BYPRODUCT, RESULT, TABLE, WEIGHTS } from "../../../transfer/save-names.ts";
import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import { QUIET_MS } from "./quiet-times.ts";
import { holdsWeights } from "./save-count.ts";
import { DRAFT } from "./since-touch.ts";

/** An entry, with the time stamp of its first write since the last declared save. */
export interface Write {
  readonly entry: Pick<Scanned, "kind" | "path" | "size">;
  readonly firstAt: number;
}

/** What a path has in common with its like in other saves: all but numbers, hashes, and what makes it a draft. */
export function toSaveName(path: string): string {
  const final = path.replace(DRAFT, "").replace(/(?<=^|\/)\.?tmp[-_.]/, "");
  return final.replaceAll(/[\da-f-]*(?<!\.h)\d[\da-f-]*/g, "*");
}

export function isWeights(entry: Write["entry"]): boolean {
  return holdsWeights(entry) && !TABLE.test(entry.path);
}

/**
 * Splits what was written between two marks. The save is the weights, and all that was first written from shortly before them.
 * Without weights, it is everything.
 *
 * @param goneWeightsAt the first write of weights that have been deleted since, such as those of a save without a mark
 */
export function findSave<W extends Write>(
  writes: readonly W[],
  goneWeightsAt = Infinity,
): { readonly save: readonly W[]; readonly others: readonly W[] } {
  const isResult = ({ entry }: Write): boolean => RESULT.test(entry.path);
  const hasOtherWeights = writes.some((write) => isWeights(write.entry) && !isResult(write));
  const candidates = writes.filter(
    (write) => !BYPRODUCT.test(write.entry.path) && !(hasOtherWeights && isResult(write)),
  );
  const weights = candidates.filter(({ entry }) => isWeights(entry));
  // A program may create `step-7` long before it has gathered the weights.
  const folders = new Set(weights.map(({ entry }) => dirname(entry.path)).filter((path) => /\d$/.test(path)));
  const leaders = [...weights, ...candidates.filter(({ entry }) => folders.has(entry.path))];
  const begunAt = leaders.reduce((at, { firstAt }) => Math.min(at, firstAt), goneWeightsAt);
  const isEarly = ({ firstAt }: Write): boolean => weights.length > 0 && firstAt < begunAt - QUIET_MS;
  const others = candidates.filter(isEarly);
  const otherNames = new Set(others.map(({ entry }) => toSaveName(entry.path)));
  const isOfSave = ({ entry }: Write): boolean => isWeights(entry) || !otherNames.has(toSaveName(entry.path));
  return { save: candidates.filter(isOfSave), others };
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

/** The names of the weights; without any, that of the largest files. However they are written, they are no logs. */
export function listMainNames(names: readonly SaveName[]): readonly string[] {
  const weights = names.filter(([name]) => WEIGHTS.test(name));
  const main = weights.length > 0 ? weights : names.toSorted(([, , a], [, , b]) => b - a).slice(0, 1);
  return main.map(([name]) => name);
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
