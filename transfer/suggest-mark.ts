import { basename, dirname } from "node:path";
import { NO_SAVE_BYTES_MAX } from "../model/job/checkpoint.ts";
import { BYPRODUCT, mayBeSave, RESULT, TABLE, toSeries, WEIGHTS } from "./save-names.ts";

/** Two saves are further apart, and the ranks of one are mostly closer. */
const SAME_SAVE_MS = 3_000;

/** Programs store predictions and samples in the formats of weights too. */
const OUTPUT =
  /(?:^|\/)(?:eval|inference|predictions?|samples?)\/|(?:^|[/_-])(?:evaluation|prediction|sample)s?[-_\d]*\.\w+$/i;
/** Archives hold the saves of some frameworks, however small. */
const ARCHIVE = /\.(?:zip|msgpack)$/;
/** Settings and statistics have the endings of weights too. */
const SETTINGS_BYTES_MAX = 16_000;

interface SavedFile {
  /** Relative to the checkpoint directory. */
  readonly path: string;
  readonly size: number;
  readonly changedAtMs: number;
}

/**
 * A value for `--checkpoint-mark`: the pattern of the weights that were written last; undefined without any. A small file
 * after them would do too, but programs also write those without a save.
 */
export function suggestMark(files: readonly SavedFile[]): string | undefined {
  const weights = files.filter(
    ({ path, size }) =>
      size > 0 &&
      (WEIGHTS.test(path) ||
        ARCHIVE.test(path) ||
        (size >= NO_SAVE_BYTES_MAX && mayBeSave(path) && !BYPRODUCT.test(path) && !TABLE.test(path))),
  );
  const saves = weights.filter(({ path }) => !RESULT.test(path) && !OUTPUT.test(path));
  const large = saves.filter(({ size }) => size > SETTINGS_BYTES_MAX);
  const periodic = large.length > 0 ? large : saves;
  const last = periodic.toSorted((a, b) => a.changedAtMs - b.changedAtMs || compareNames(a, b)).at(-1);
  if (last === undefined) return undefined;
  const [folder, name] = [dirname(last.path), basename(last.path)];
  // Then the numbers in its name are those of a rank or shard, and another one may come first in each save.
  const isOfSameSave = (other: SavedFile): boolean =>
    dirname(other.path) === folder
      ? compareNames(other, last) > 0 || last.changedAtMs - other.changedAtMs < SAME_SAVE_MS
      : basename(other.path) === name;
  const series = toSeries(last.path);
  const isFixed = periodic.some(
    (other) => other !== last && toSeries(other.path) === series && isOfSameSave(other),
  );
  const own = isFixed && /\d/.test(folder) ? withoutWildcards(name) : toSeries(withoutWildcards(name));
  if (folder === ".") return own;
  // A restart may save below a new name, such as a time or a tracker's random id. Only a step's folder keeps its form.
  const isStep = /^(?:\p{L}+[-_=.])*\d+$/u.test(basename(folder));
  const parent = toSeries(withoutWildcards(basename(folder)));
  // No wildcard matches a hidden folder.
  if (/(?:^|\/)\./.test(folder)) return `${toSeries(withoutWildcards(folder))}/${own}`;
  return isStep || own.startsWith("*.") ? `**/${parent}/${own}` : `**/${own}`;
}

function compareNames(one: SavedFile, other: SavedFile): number {
  return one.path.localeCompare(other.path, "en", { numeric: true });
}

function withoutWildcards(path: string): string {
  return path.replaceAll(/[*[\]{}()\\]|^-/g, "?");
}
