import { globSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { mayBeSave, WEIGHTS, withoutStep } from "../../../../transfer/save-names.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import type { FolderFile } from "./files-of-folder.ts";

/** A node cannot check the upload of a resume if the earlier job has not reported its files. So the local folder decides. */
export function requireUploadedSave(folder: string, checkpoint: string, files: readonly FolderFile[]): void {
  const uploaded = new Set(files.filter(({ type }) => type !== "directory").map(({ path }) => path));
  const saves = globSync("**", { cwd: join(folder, checkpoint), withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .filter(mayBeSave)
    .map((path) => ({ path, stats: statSync(join(folder, path)) }));
  const largestBytes = saves.reduce((most, { stats }) => Math.max(most, stats.size), 0);
  // Some frameworks' weights have no known ending, but settings are much smaller.
  const weights = saves.filter(({ path, stats }) => WEIGHTS.test(path) || stats.size >= largestBytes / 2);
  const oldestFirst = weights.toSorted((one, other) => one.stats.mtimeMs - other.stats.mtimeMs);
  const byTime = oldestFirst.map(({ path }) => path);
  // A copy may have lost the files' times.
  const byStep = byTime.toSorted(new Intl.Collator("en", { numeric: true }).compare);
  const needed = [byTime, byStep].flatMap(lastOfEachSeries);
  const missing = needed.find((path) => !uploaded.has(path));
  if (weights.length > 0 && missing === undefined) return;
  const lines = [
    `cannot resume on a copy of ${folder}: the checkpoint is on shared storage, and the upload lacks ${missing ?? `a save in ${checkpoint}`}.`,
    "To continue on shared storage, give that directory's absolute path both to --checkpoint and to your program.",
    `Or put the checkpoint into ${checkpoint}, and remove it from .gitignore and .gpumeshignore.`,
  ];
  throw new CliError(lines.join("\n"), EXIT.failed);
}

function lastOfEachSeries(paths: readonly string[]): readonly string[] {
  return [...new Map(paths.map((path) => [withoutStep(path), path])).values()];
}
