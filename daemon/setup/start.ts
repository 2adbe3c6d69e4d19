import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { DataFolder } from "./data-folder.ts";
import { SetupError } from "./data-folder.ts";
import { daemonOf, readBootId } from "./lock.ts";

/** If all processors of the machine are busy, loading the program alone takes half a minute. */
const START_TIMEOUT_MS = 120_000;
const WELCOME_MS_MAX = 60_000;
const LOOK_INTERVAL_MS = 25;
const LOG_TAIL_LINES = 5;

/**
 * Starts the daemon of this folder in the background unless it already runs. Its output goes to the folder's log file.
 * Resolves to its pid once it serves. If it does not, rejects with a SetupError that has the end of the log.
 */
export async function startInBackground(program: string, folder: DataFolder): Promise<number> {
  const whyEnded = daemonOf(folder) === null ? spawnDaemon(program, folder) : () => "it has ended";
  for (let waited = 0; waited < START_TIMEOUT_MS; waited += LOOK_INTERVAL_MS) {
    // An earlier, interrupted call may have started this daemon. Then the one started here ends by itself.
    const pid = daemonOf(folder);
    if (pid !== null && existsSync(folder.readyFile)) return pid;
    const why = pid === null ? whyEnded() : null;
    if (why !== null) throw new SetupError(`the daemon did not start: ${why}\n${logTail(folder)}`);
    await sleep(LOOK_INTERVAL_MS);
  }
  throw new SetupError(
    `the daemon is still not ready after ${START_TIMEOUT_MS / 1_000} s; its log is ${folder.logFile}\n${logTail(folder)}`,
  );
}

/**
 * Whether a leader accepts the running daemon within a minute. Only this boot counts: the folder may be a copy of one
 * that a leader has accepted on another machine. Rejects with a SetupError if the daemon ends, as a refused one does.
 */
export async function awaitWelcome(
  folder: DataFolder,
  endOfLog = (): Promise<string> => Promise.resolve(logTail(folder)),
): Promise<boolean> {
  for (let waited = 0; waited < WELCOME_MS_MAX; waited += LOOK_INTERVAL_MS) {
    if (folder.readWelcomedBoot() === readBootId()) return true;
    if (daemonOf(folder) === null)
      throw new SetupError(
        `the daemon ended before a leader had accepted it. The end of its log:\n${await endOfLog()}`,
      );
    await sleep(LOOK_INTERVAL_MS);
  }
  return false;
}

/** Starts the process. Returns a function that says why it has ended; null while it runs. */
function spawnDaemon(program: string, folder: DataFolder): () => string | null {
  rmSync(folder.readyFile, { force: true });
  const log = openSync(folder.logFile, "a", 0o600);
  const child = spawn(process.execPath, [program, "run", "--data", folder.path], {
    detached: true,
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  child.unref();
  let ended: string | null = null;
  child.once("error", (error) => (ended = String(error)));
  child.once("exit", (code, signal) => (ended = `it ended with ${signal ?? `code ${code}`}`));
  return () => ended;
}

function logTail(folder: DataFolder): string {
  try {
    return readFileSync(folder.logFile, "utf8").trimEnd().split("\n").slice(-LOG_TAIL_LINES).join("\n");
  } catch {
    return "";
  }
}
