import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { CliError, EXIT } from "../../../exit-code.ts";

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
const SUBMODULE_MODE = "160000";

/** The index and the settings of a git checkout. Paths are absolute, and those of folders end with a slash. */
export interface Checkout {
  /** The tracked files, and the folders on the way to them. */
  readonly tracked: ReadonlySet<string>;
  readonly submodules: ReadonlySet<string>;
  /** The ignore files outside the tree; the first takes precedence. */
  readonly excludeFiles: readonly string[];
  readonly ignoreCase: boolean;
}

/** Null unless the folder is the top of a checkout. Without git, or without its repository, nothing is tracked. */
export function readCheckout(top: string): Checkout | null {
  if (!existsSync(`${top}.git`)) return null;
  const [prefix, exclude = ".git/info/exclude"] = git(
    top,
    "rev-parse --show-prefix --git-path info/exclude",
  ).split("\n");
  if (prefix !== "") return null;
  const tracked = new Set<string>();
  const submodules = new Set<string>();
  for (const entry of git(top, "ls-files -z --stage").split("\0").filter(Boolean)) {
    const path = entry.slice(entry.indexOf("\t") + 1);
    if (entry.startsWith(SUBMODULE_MODE)) submodules.add(`${top}${path}/`);
    else tracked.add(top + path);
    for (let parent = dirname(path); parent !== "."; parent = dirname(parent))
      tracked.add(`${top}${parent}/`);
  }
  const ofUser =
    git(top, "config --path --default= core.excludesFile").trimEnd() ||
    join(process.env["XDG_CONFIG_HOME"] || join(homedir(), ".config"), "git/ignore");
  return {
    tracked,
    submodules,
    excludeFiles: [exclude, ofUser].map((path) => resolve(top, path)).filter((path) => existsSync(path)),
    ignoreCase: git(top, "config --bool --default=false core.ignoreCase") === "true\n",
  };
}

function git(cwd: string, words: string): string {
  const env = { ...process.env, LC_ALL: "C" };
  const { error, status, stdout, stderr } = spawnSync("git", words.split(" "), {
    cwd,
    env,
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (status === 0) return stdout;
  const cause = error?.message ?? stderr.trim().replaceAll("\t", "  ");
  if (/ENOENT$|not a git repository/.test(cause)) return "";
  throw new CliError(`git cannot list the files of ${resolve(cwd)}: ${cause}`, EXIT.failed);
}
