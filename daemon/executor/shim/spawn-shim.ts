import { mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { startProgram } from "../fork-server/fork-server.ts";
import type { CommandFolder } from "../part-folder.ts";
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
 * @param script is open as file 3 in the shim; `folder` is as in `withNameless`
 */
export function spawnShim(
  shimDir: string,
  command: CommandFolder,
  script: { readonly folder: string; readonly text: string },
): SpawnedShim {
  const spawned: SpawnedShim = { ended: null };
  const argv = ["/bin/sh", join(shimDir, "shim.sh"), command.path];
  const run = () => startProgram({ argv, env: { PATH: systemPath }, detached: script }).ended;
  run()
    // A fork server that has died may have started the shim or not. Of two shims only one goes on.
    .catch((error: unknown) => (command.isTakenUp ? Promise.reject(error) : run()))
    .then(
      ({ code, signal }) => (spawned.ended = `shim.sh ended with ${signal ?? code}`),
      (error: unknown) => (spawned.ended = errorMessage(error)),
    );
  return spawned;
}
