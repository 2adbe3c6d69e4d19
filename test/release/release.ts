import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as Bundle from "../../package/bundle.ts";
import { cliProgram, daemonProgram } from "../../package/programs.fixture.ts";
import { Versions } from "../harness/versions.ts";
import { RELEASED_COMMITS, repositoryRoot } from "../machine.ts";

export type Release = keyof typeof RELEASED_COMMITS;
export const releases = Object.keys(RELEASED_COMMITS) as readonly Release[];
/** The only release whose daemons and clients work together with this checkout's. */
export const LAST_RELEASE: Release = "0.9.0";

/** The release that the environment variable names; undefined for this checkout. */
export function chooseRelease(variable: string): Release | undefined {
  const wanted = process.env[variable];
  const release = releases.find((version) => version === wanted);
  if (release !== wanted) throw new Error(`${variable} must be one of ${releases.join(", ")}`);
  return release;
}

/** The sources and programs of this checkout, or of a release, which stays installed until `cleanup` is disposed. */
export function providePrograms(
  release: Release | undefined,
  cleanup: AsyncDisposableStack,
): { readonly checkout: string; readonly daemon: string; readonly cli: string } {
  if (release === undefined) return { checkout: repositoryRoot, daemon: daemonProgram, cli: cliProgram };
  const checkout = cleanup.adopt(new Versions(), (versions) => versions.remove()).folder(release);
  installRelease(checkout, release);
  return { checkout, daemon: join(checkout, "daemon/main.js"), cli: join(checkout, "cli/main.ts") };
}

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

/** Bundles the last release with this checkout's npm packages. From its sources, each start takes several seconds more. */
export async function bundleLastRelease(folder: string): Promise<void> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "gm-release-"));
  const sources = join(scratch.path, LAST_RELEASE);
  installRelease(sources, LAST_RELEASE);
  const { writeBundle } = (await import(join(sources, "package/bundle.ts"))) as typeof Bundle;
  await writeBundle(folder);
}
