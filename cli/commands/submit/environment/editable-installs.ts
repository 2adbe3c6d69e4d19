import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

/** A folder from which an environment imports modules. */
export interface ImportRoot {
  readonly path: string;
  /** A package there has another name than its folder, so PYTHONPATH would not find it. */
  readonly isRenamed: boolean;
}

/** The existing folders that the environment's editable installs name. */
export function findImportRoots(prefix: string): readonly ImportRoot[] {
  const find = (name: string): string[] =>
    globSync(`lib/py*/site-packages/${name}`, { cwd: prefix })
      .toSorted()
      .map((path) => join(prefix, path));
  const roots = [
    ...find("*.pth").flatMap(readPathFile),
    ...find("__editable__*_finder.py").flatMap(readFinder),
  ];
  return roots.filter(({ path }) => existsSync(`${path}/.`));
}

/** As `addpackage` in Python's site.py. */
function readPathFile(file: string): readonly ImportRoot[] {
  return readFileSync(file, "utf8")
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => !/^(?:$|#|import\s)/.test(line))
    .map((line) => ({ path: resolve(dirname(file), line), isRenamed: false }));
}

/** For a flat layout, setuptools writes a dict from modules to paths (`_FINDER_TEMPLATE` in editable_wheel.py). */
function readFinder(file: string): readonly ImportRoot[] {
  const [mapping = ""] = /^MAPPING\b.*/m.exec(readFileSync(file, "utf8")) ?? [];
  return [...mapping.matchAll(/'([^']+)': (['"])(.+?)\2/g)].map(([, module, , path = ""]) => ({
    path: dirname(path),
    isRenamed: basename(path) !== module,
  }));
}
