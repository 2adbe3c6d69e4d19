import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { shellWord } from "../../../../model/text/shell-word.ts";
import { FETCHED_MARK } from "./file-names.ts";
import { IGNORE_FILE } from "./ignore-rules.ts";

const NAMED_MAX = 3;
/** Hidden names, caches, builds and the usual outputs of earlier runs. */
const UNNEEDED =
  /^\.|\.egg-info$|^(?:__pycache__|node_modules|build|dist|target|htmlcov|tmp|logs|lightning_logs|mlruns|multirun|outputs|runs|wandb)$/;
const UNNEEDED_MARKS = ["pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", FETCHED_MARK];

/** Whether a job might read this folder, or link to one. */
export function mayHoldInputs(path: string): boolean {
  if (UNNEEDED.test(basename(path))) return false;
  try {
    return (
      statSync(path).isDirectory() &&
      !UNNEEDED_MARKS.some((mark) => existsSync(join(path, mark))) &&
      readdirSync(path).some((name) => !UNNEEDED.test(name))
    );
  } catch {
    // No upload could read it either.
    return false;
  }
}

/** @param folders at least one, relative to the uploaded folder */
export function describeIgnored(folders: readonly string[]): string {
  const [first = ""] = folders;
  const named = folders.slice(0, NAMED_MAX).map((folder) => `${folder}/`);
  const more = folders.length > NAMED_MAX ? ` and ${folders.length - NAMED_MAX} more` : "";
  const ways = `add the line !/${first}/** to ${IGNORE_FILE}, or use run --data ${shellWord(`./${first}`)}`;
  return `the copy lacks what git ignores in ${named.join(", ")}${more}; to send ${folders.length > 1 ? "one" : "it"}, ${ways}`;
}
