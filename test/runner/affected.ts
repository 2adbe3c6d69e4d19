import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { repositoryRoot } from "../machine.ts";
import { program, testSuites } from "../suites.ts";
import { readProject, type SourceFile } from "../tidy/source-file.ts";
import { testFiles, unitsOf } from "./selection.ts";
import type { Unit } from "./suite.ts";

/** No file imports them, and every test depends on them. */
const SETTINGS = ["package.json", "package-lock.json", "vitest.config.ts"];

/** The files that differ from the commit, with deleted and new ones. */
export function listChanges(commit: string): readonly string[] {
  const git = (...words: readonly string[]): readonly string[] =>
    execFileSync("git", words, { cwd: repositoryRoot, encoding: "utf8" }).split("\0").slice(0, -1);
  return [
    ...git("diff", "-z", "--name-only", "--no-renames", commit),
    ...git("ls-files", "-z", "--others", "--exclude-standard"),
  ];
}

/**
 * The units that check the changed files: the static checks, the changed tests of CI, and the unit tests in those files' folders.
 *
 * @param withDependents adds the checks of layers and manual, the affected tests of all stages, and for a change to the daemon the meshes of `npm test`
 */
export function unitsForChange(changed: readonly string[], withDependents: boolean): readonly Unit[] {
  const present = changed.filter((path) => existsSync(join(repositoryRoot, path)));
  const project = withDependents ? readProject(repositoryRoot) : [];
  const dependents = findDependents(project, changed);
  // Through its daemons, a test in test/ depends on all of the product. So only what its own code uses counts, and what it covers.
  const testCode = project.filter(({ path }) => isTestCode(path));
  const affected = [
    ...findDependents(testCode, changed),
    ...[...dependents].filter((path) => !isTestCode(path)),
    ...testCode.filter((file) => coversAny(file, changed)).map(({ path }) => path),
  ];
  const affectsAll = withDependents && changed.some((path) => SETTINGS.includes(path));
  const hasScripts = present.some((path) => !/\.(?:ts|md|json|proto)$/.test(path));
  return [
    ...unitsOf({ ...program("checks", "test", "check:static", present, 10), cores: 1.2 }),
    ...(hasScripts ? unitsOf(program("scripts", "test", "check:scripts", [], 3, ["linters"])) : []),
    ...testSuites.flatMap((suite) => {
      const isUnit = suite.name === "unit" || (suite.name === "slow-unit" && withDependents);
      const isWhole = affectsAll || (withDependents && !isUnit && dependents.has("daemon/main.js"));
      if ((suite.name === "project" && withDependents) || (suite.stage === "test" && isWhole))
        return unitsOf(suite);
      if (suite.stage === "long" && !withDependents) return [];
      const chosen = isUnit ? [...findNeighbours(testFiles(suite), changed), ...dependents] : affected;
      return unitsOf(suite, new Set(chosen));
    }),
  ];
}

/** Those of the files that are in the same folder as a changed one. */
export function findNeighbours(files: readonly string[], changed: readonly string[]): readonly string[] {
  const folders = new Set(changed.map((path) => dirname(path)));
  return files.filter((path) => folders.has(dirname(path)));
}

/** These files, and all modules that import or name one, directly or through others. */
export function findDependents(
  files: readonly SourceFile[],
  changed: readonly string[],
): ReadonlySet<string> {
  const uses = files
    .filter(({ path }) => /\.[cm]?[jt]s$/.test(path))
    .flatMap(({ path, text }) =>
      // The type check covers the imports of types.
      [...text.replaceAll(/^import type [^;]+;/gm, "").matchAll(/["`]([\w./-]+\.\w+)["`]/g)].map(
        ([, name = ""]) => ({
          user: path,
          used: name.startsWith(".") ? join(dirname(path), name) : name,
        }),
      ),
    );
  const users = Map.groupBy(uses, ({ used }) => used);
  const found = new Set(changed);
  for (const path of found)
    for (const name of path.endsWith(".ts") ? [path] : [path, basename(path)])
      for (const { user } of users.get(name) ?? []) found.add(user);
  return found;
}

/** A test names the folders that it is about in a line such as `// Covers: state, model`. */
function coversAny({ text }: SourceFile, changed: readonly string[]): boolean {
  const folders = /^\/\/ Covers: (.+)$/m.exec(text)?.[1]?.split(", ") ?? [];
  return changed.some((path) => folders.some((folder) => path.startsWith(`${folder}/`)));
}

function isTestCode(path: string): boolean {
  return path.startsWith("test/");
}
