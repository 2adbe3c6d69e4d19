import { existsSync, readdirSync, realpathSync, type Dirent } from "node:fs";
import { join, relative } from "node:path";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import { shellWord } from "../../../../model/text/shell-word.ts";
import { note, type Cli } from "../../../cli.ts";

/** A folder in which a job runs in place may be huge. */
const ENTRIES_MAX = 2_000;
const WARNINGS_MAX = 3;

/** A container gets the folder in which its job runs in place, but not the targets of the links there. */
export function warnOfOutsideLinks(cli: Cli, folder: string): void {
  if (!existsSync(folder)) return;
  const root = realpathSync(folder);
  const outside = findLinks(root)
    .filter((link) => existsSync(link))
    .map((link) => ({ name: relative(root, link), target: realpathSync(link) }))
    .filter(({ target }) => !join(target, "/").startsWith(join(root, "/")));
  if (outside.length === 0) return;
  const shown = outside.slice(0, WARNINGS_MAX);
  for (const { name, target } of shown)
    note(cli, `warning: ${name} is a link to ${target}, which the container gets only if it is mounted`);
  const settings = shown.map(
    ({ target }, index) => `--set inputDirectories.LINK${index + 1}.path=${shellWord(target)}`,
  );
  note(cli, `to mount ${shown.length === 1 ? "it" : "them"}, add ${settings.join(" ")}`);
}

/** The links nearest to the top, outside of hidden folders and venvs. */
function findLinks(root: string): readonly string[] {
  const folders = [root];
  const links: string[] = [];
  let count = 0;
  for (const folder of folders) {
    if (count >= ENTRIES_MAX) break;
    if (existsSync(join(folder, "pyvenv.cfg"))) continue;
    for (const entry of listReadable(folder).slice(0, ENTRIES_MAX)) {
      count += 1;
      if (entry.isSymbolicLink()) links.push(join(folder, entry.name));
      if (entry.isDirectory() && !entry.name.startsWith(".")) folders.push(join(folder, entry.name));
    }
  }
  return links;
}

function listReadable(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    if (hasErrorCode(error, "EACCES", "EPERM", "ENOENT", "ENOTDIR")) return [];
    throw error;
  }
}
