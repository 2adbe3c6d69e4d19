import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { RELEASED_COMMITS, repositoryRoot } from "../machine.ts";

export type Release = keyof typeof RELEASED_COMMITS;
export const releases = Object.keys(RELEASED_COMMITS) as readonly Release[];
/** The only release whose daemons and clients work together with this checkout's. */
export const LAST_RELEASE: Release = "0.8.0";

/** Installs a released version into a new folder. It uses the npm packages of this checkout. */
export function installRelease(folder: string, version: Release): void {
  mkdirSync(folder);
  const archive = execFileSync("git", ["archive", RELEASED_COMMITS[version], ":!test"], {
    cwd: repositoryRoot,
    maxBuffer: 2 ** 28,
  });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  symlinkSync(join(repositoryRoot, "node_modules"), join(folder, "node_modules"));
}
