import { spawn } from "node:child_process";
import { mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { withoutInheritedFiles } from "../processes/inherited-files.ts";
import { systemPath } from "../processes/system-programs.ts";

/**
 * Makes a link to the folder of these scripts. Shims start through it, so a shim that needs a new watcher finds the
 * scripts of the newest daemon, even if the folder of the daemon that started it has been removed.
 *
 * @returns the link, or the folder itself if no link can be made, as on a full disk
 */
export function linkToShims(stateDir: string): string {
  const link = join(stateDir, "shim");
  const next = `${link}.next`;
  try {
    mkdirSync(stateDir, { recursive: true });
    rmSync(next, { force: true });
    symlinkSync(import.meta.dirname, next);
    renameSync(next, link);
    return link;
  } catch {
    return import.meta.dirname;
  }
}

/** What became of a shim that was spawned: null while it runs. */
export interface SpawnedShim {
  ended: string | null;
}

/**
 * Runs the shim of a command in its own session. It shares nothing with the daemon: no open file, variable,
 * folder or group.
 *
 * @param scriptFile is open as file 3 in the shim
 */
export function spawnShim(shimDir: string, commandFolder: string, scriptFile: number): SpawnedShim {
  const spawned: SpawnedShim = { ended: null };
  const [program, ...words] = withoutInheritedFiles(["/bin/sh", join(shimDir, "shim.sh"), commandFolder]);
  const child = spawn(program, words, {
    detached: true,
    stdio: ["ignore", "ignore", "ignore", scriptFile],
    cwd: "/",
    env: { PATH: systemPath },
  });
  child.once("error", (error) => (spawned.ended = String(error)));
  child.once("exit", (code, signal) => (spawned.ended = `shim.sh ended with ${signal ?? code}`));
  child.unref();
  return spawned;
}
