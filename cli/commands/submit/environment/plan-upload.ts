import { existsSync, globSync, readdirSync, realpathSync } from "node:fs";
import { join, relative } from "node:path";
import type { JobSpec } from "../../../../model/job/job.ts";
import { isWithin } from "../../../../launch/layout.ts";
import { findBaseInterpreter } from "./base-interpreter.ts";
import { findImportRoots } from "./editable-installs.ts";

/** In conda's base environment these hold the package cache and the other environments. */
const CONDA_STORES = ["pkgs", "envs", "conda-bld"];

export interface PlannedFolder {
  /** Without links. */
  readonly folder: string;
  /** The job finds it at each of these. */
  readonly paths: readonly string[];
  /** The names directly in it that are left out. */
  readonly except: readonly string[];
}

interface UploadPlan {
  readonly folders: readonly PlannedFolder[];
  /** The import roots that the job finds in its code, relative to it. */
  readonly importPaths: readonly string[];
}

/** The local folder in which a job starts, in place or on a copy. */
export interface JobCode {
  readonly folder: string;
  readonly isCopy: boolean;
}

/** Finds the folders without which the environment would not work on an empty node. */
export function planUpload(
  { kind, prefix }: NonNullable<JobSpec["pythonEnvironment"]>,
  code: JobCode | null,
): UploadPlan {
  const prefixes = [prefix, ...(kind === "venv" ? findBaseInterpreter(prefix) : [])];
  const importPaths = new Set<string>();
  const projects: string[] = [];
  for (const { path, isRenamed } of findImportRoots(prefix)) {
    if ([...prefixes, "/usr"].some((folder) => pathIn(folder, path) !== null)) continue;
    const inCode = code && pathIn(code.folder, path);
    if (inCode !== null && code?.isCopy === false) continue;
    if (inCode === null || isRenamed) projects.push(path);
    else importPaths.add(inCode);
  }
  return {
    folders: [...planFolders(prefixes, () => CONDA_STORES), ...planFolders(projects, listUnimportable)],
    importPaths: [...importPaths],
  };
}

/** The path relative to the folder, with links resolved; null if it is outside. */
function pathIn(folder: string, path: string): string | null {
  if (!existsSync(folder)) return null;
  const [outer, inner] = [realpathSync(folder), realpathSync(path)];
  return isWithin(inner, outer) ? relative(outer, inner) : null;
}

/** An environment may have either a folder's resolved path built in, or one through a link. */
function planFolders(
  paths: readonly string[],
  except: (folder: string) => readonly string[],
): readonly PlannedFolder[] {
  return [...Map.groupBy(paths, (path) => realpathSync(path))].map(([folder, aliases]) => ({
    folder,
    paths: [...new Set([folder, ...aliases])],
    except: except(folder),
  }));
}

/**
 * An import root may be a whole checkout, with data and secrets. Its ignore rules are no guide, because they exclude
 * compiled extensions.
 */
function listUnimportable(root: string): readonly string[] {
  const modules = globSync(["{,*/,*/*/}*.{py,so}", "*.egg-info"], { cwd: root });
  const importable = new Set(modules.map((path) => path.split("/", 1)[0]));
  const isEnvironment = (name: string): boolean =>
    ["pyvenv.cfg", "conda-meta"].some((sign) => existsSync(join(root, name, sign)));
  return readdirSync(root).filter((name) => !importable.has(name) || isEnvironment(name));
}
