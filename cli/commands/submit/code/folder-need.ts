import { existsSync, realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { filePath, shownPath } from "../file-path.ts";
import { namedPaths } from "../folder-of-files.ts";

/** One of these makes a folder, and all below it, a project. */
const PROJECT_FILES =
  `.git .hg .gpumeshignore pyproject.toml setup.py setup.cfg requirements.txt environment.yml
  environment.yaml Pipfile pixi.toml Makefile makefile GNUmakefile CMakeLists.txt Snakefile justfile package.json
  Cargo.toml go.mod Project.toml`.split(/\s+/);

export interface FolderNeed {
  /** The folder whose files the job needs, as from `filePath`; undefined if it needs none. */
  readonly workdir: string | undefined;
  /** The job names no file of the folder, so it may well run without it. */
  readonly isGuess: boolean;
  /** The job imports or installs code by name, so without the folder it may run an installed version. */
  readonly loadsCode?: boolean;
  readonly named: readonly string[];
  /** Its setup and its command, in the order in which they run. */
  readonly commandLines: readonly string[];
}

interface JobCommands {
  /** Undefined for a job that gets no folder on a guess. */
  readonly command: string | undefined;
  readonly setup: string | undefined;
  /** The folder that the user chose, as from `filePath`. */
  readonly workdir: string | undefined;
}

/** Decides whether a job needs the caller's working directory. */
export function findFolderNeed(cwd: string, { command, setup, workdir }: JobCommands): FolderNeed {
  const folder = workdir === undefined ? cwd : shownPath(workdir);
  const named = [command, setup].flatMap((line = "") => namedPaths(line, folder));
  const commandLines = [setup, command].filter((line) => line !== undefined);
  if (workdir !== undefined || named.some((path) => !path.startsWith("/")))
    return { workdir: workdir ?? filePath(".", folder), isGuess: false, named, commandLines };
  const mayGuess = command !== undefined && !isCatchAll(folder);
  const loadsCode =
    mayGuess && (setup !== undefined || /\bpython[\d.]* (?:-\w+ )*-m|\bpytest\b/.test(command));
  const isGuess = loadsCode || (mayGuess && isInProject(folder));
  return { workdir: isGuess ? filePath(".", folder) : undefined, isGuess, loadsCode, named, commandLines };
}

/** The need of several programs that run in one folder. */
export function joinFolderNeeds(needs: readonly FolderNeed[]): FolderNeed {
  const sure = needs.find(({ workdir, isGuess }) => workdir !== undefined && !isGuess);
  const { workdir, isGuess = false } = sure ?? needs.find((need) => need.isGuess) ?? {};
  const named = needs.flatMap((need) => need.named);
  const loadsCode = isGuess && needs.some((need) => need.loadsCode);
  return { workdir, isGuess, loadsCode, named, commandLines: needs.flatMap((need) => need.commandLines) };
}

function isInProject(folder: string): boolean {
  if (isCatchAll(folder)) return false;
  return PROJECT_FILES.some((name) => existsSync(join(folder, name))) || isInProject(dirname(folder));
}

/** The home folder, the temporary folder and those above them are no projects, whatever lies in them. */
export function isCatchAll(folder: string): boolean {
  return [homedir(), tmpdir(), "/"].some(
    (path) => existsSync(path) && `${realpathSync(path)}/`.startsWith(join(folder, "/")),
  );
}
