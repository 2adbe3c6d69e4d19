import { setTimeout as sleep } from "node:timers/promises";
import type { DataFolder } from "./data-folder.ts";
import { SetupError } from "./data-folder.ts";
import { daemonOf } from "./lock.ts";

const STOP_TIMEOUT_MS = 10_000;
const LOOK_INTERVAL_MS = 50;

/**
 * Stops the daemon of this folder. Resolves to whether one was running, once it has ended.
 *
 * One that does not end within `graceMs` is killed. Node can hang while it exits, and then handles no signal
 * (nodejs/node#54918).
 */
export async function stopDaemon(folder: DataFolder, graceMs = STOP_TIMEOUT_MS): Promise<boolean> {
  const pid = daemonOf(folder);
  if (pid === null) return false;
  const endsAt = async (signal: NodeJS.Signals, withinMs: number): Promise<boolean> => {
    process.kill(pid, signal);
    for (let waited = 0; daemonOf(folder) === pid; waited += LOOK_INTERVAL_MS) {
      if (waited >= withinMs) return false;
      await sleep(LOOK_INTERVAL_MS);
    }
    return true;
  };
  if ((await endsAt("SIGTERM", graceMs)) || (await endsAt("SIGKILL", STOP_TIMEOUT_MS))) return true;
  throw new SetupError(`the daemon of ${folder.path} (pid ${pid}) did not stop`);
}
