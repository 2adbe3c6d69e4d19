import { execFile } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Cli } from "../../../cli.ts";
import type { SubmitOptions } from "../../../client/client.ts";

const GIT_MS_MAX = 5_000;
const STATUS_BYTES_MAX = 64 * 1024 * 1024;

/**
 * The commit that is checked out in the folder; nothing if git cannot tell. As for `git describe --dirty`, only changes
 * to tracked files count. The format is in git-status(1), "Porcelain Format Version 2".
 */
export async function readGitCommit(
  { cwd, environment }: Cli,
  path: string,
): Promise<Pick<SubmitOptions, "git">> {
  const folder = resolve(cwd, path);
  // In the agent, starting git costs as much as the rest of a submit.
  if (!existsSync(folder) || !("GIT_DIR" in environment || isInCheckout(realpathSync(folder)))) return {};
  const words = [
    "--no-optional-locks",
    "-C",
    folder,
    "status",
    "--porcelain=v2",
    "--branch",
    "--untracked-files=no",
  ];
  const options = { cwd, env: environment, timeout: GIT_MS_MAX, maxBuffer: STATUS_BYTES_MAX };
  const { stdout } = await promisify(execFile)("git", words, options).catch(() => ({ stdout: "" }));
  const commit = /^# branch\.oid ([\da-f]+)$/m.exec(stdout)?.[1];
  return commit === undefined ? {} : { git: { commit, dirty: /^[12u] /m.test(stdout) } };
}

function isInCheckout(folder: string): boolean {
  return existsSync(join(folder, ".git")) || (folder !== "/" && isInCheckout(dirname(folder)));
}
