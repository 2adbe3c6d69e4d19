import { existsSync, lstatSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readCheckout, type Checkout } from "./git-checkout.ts";
import { IgnoreFile } from "./ignore-file.ts";

export const IGNORE_FILE = ".gpumeshignore";

export interface Exclusion {
  /** The pattern, with its file and line. */
  readonly rule: string;
  readonly byGit: boolean;
}

/** The rules for the entries of one folder. Paths are absolute, and those of folders end with a slash. */
export interface Rules {
  readonly usesGit: boolean;
  readonly checkout: Checkout | null;
  /** In both lists, the nearest file is first. */
  readonly ownFiles: readonly IgnoreFile[];
  readonly gitFiles: readonly IgnoreFile[];
  /** Why the folder itself is excluded. */
  readonly inherited: Exclusion | null;
}

const NO_RULES: Rules = { usesGit: true, checkout: null, ownFiles: [], gitFiles: [], inherited: null };

/** Code obeys the folders above it too, up to the top of its checkout. */
export function rulesForCode(folder: string): Rules {
  const checkout = readCheckout(folder);
  if (checkout !== null || folder === "/") return withFilesIn(NO_RULES, folder, checkout);
  return enter(rulesForCode(join(dirname(folder), "/")), folder);
}

/** Git and the folders above have no say, since their rules are there to keep data out of the code. */
export function rulesForData(folder: string): Rules {
  return withFilesIn({ ...NO_RULES, usesGit: false }, folder, null);
}

/** A data folder of a project also obeys the project's `.gpumeshignore`. `real` is its resolved path. */
export function rulesForProjectData(folder: string, real: string): Rules {
  const project = join(realpathSync.native(dirname(folder)), "/");
  const named = join(project, basename(folder), "/");
  const ownFiles = rulesForCode(project).ownFiles.map((file) => file.inside(named, real));
  return withFilesIn({ ...NO_RULES, usesGit: false, ownFiles }, real, null);
}

/** The rules of a subfolder. */
export function enter(rules: Rules, folder: string): Rules {
  const checkout = rules.usesGit ? readCheckout(folder) : null;
  return withFilesIn({ ...rules, inherited: findExclusion(rules, folder) }, folder, checkout);
}

/** `.gpumeshignore` decides first, then git's index, then git's ignore files. */
export function findExclusion(
  { checkout, ownFiles, gitFiles, inherited }: Rules,
  path: string,
): Exclusion | null {
  if (inherited?.byGit === false) return inherited;
  const own = firstMatch(ownFiles, path);
  if (own !== undefined) return own === null ? null : { rule: own, byGit: false };
  if ((path.endsWith("/") ? checkout?.submodules : checkout?.tracked)?.has(path) === true) return null;
  const rule = inherited?.rule ?? firstMatch(gitFiles, path) ?? null;
  return rule === null ? null : { rule, byGit: true };
}

/** The pattern that matches only this relative path. */
export function toPattern(path: string): string {
  return `/${path.replaceAll(/[\\*?[]| $/g, String.raw`\$&`)}`;
}

/** Whether the subfolder can hold anything that is included. */
export function mustSearch(rules: Rules, folder: string): boolean {
  const exclusion = findExclusion(rules, folder);
  if (exclusion === null) return true;
  if (!exclusion.byGit) return false;
  return (
    rules.checkout?.tracked.has(folder) === true || rules.ownFiles.some((file) => file.reachesInto(folder))
  );
}

/** Whether these rules of the folder exclude all its entries, whatever their names. */
export function excludesAllIn({ checkout, ownFiles, gitFiles }: Rules, folder: string): boolean {
  const files = checkout?.tracked.has(folder) === true ? ownFiles : [...ownFiles, ...gitFiles];
  return files.map((file) => file.excludesAllIn(folder)).find((all) => all !== undefined) ?? false;
}

function firstMatch(files: readonly IgnoreFile[], path: string): string | null | undefined {
  return files.map((file) => file.match(path)).find((rule) => rule !== undefined);
}

/** @param inner the checkout that begins in the folder, and ends the git rules from above */
function withFilesIn(rules: Rules, folder: string, inner: Checkout | null): Rules {
  const checkout = inner ?? rules.checkout;
  const readForGit = (path: string): IgnoreFile => new IgnoreFile(path, folder, checkout?.ignoreCase);
  const above = inner?.excludeFiles.map(readForGit) ?? rules.gitFiles;
  const [ownPath, gitPath] = [folder + IGNORE_FILE, `${folder}.gitignore`];
  // Git does not follow a link here: gitignore(5), "Notes".
  const hasGitFile = checkout !== null && existsSync(gitPath) && lstatSync(gitPath).isFile();
  return {
    ...rules,
    checkout,
    ownFiles: existsSync(ownPath) ? [new IgnoreFile(ownPath, folder), ...rules.ownFiles] : rules.ownFiles,
    gitFiles: hasGitFile ? [readForGit(gitPath), ...above] : above,
  };
}
