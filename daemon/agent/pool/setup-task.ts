import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { errorMessage } from "../../../runtime/errors.ts";
import type { SetupTask } from "../../../scheduler/model/pool/pool.ts";
import { needProgram } from "../../executor/processes/system-programs.ts";
import { lastLineOf } from "./last-line.ts";

/** The exit code of `timeout` for a command that took too long. */
const TIMED_OUT = 124;
const KILL_AFTER_SECONDS = 10;
const TAIL_BYTES = 4_096;
/** Starts the command with its output in a file. */
const INTO_FILE = 'exec >"$0" 2>&1 </dev/null; exec bash -c "$1"';

const doneSchema = z.object({ bootId: z.string(), version: z.number() });

/**
 * Runs the task, unless it has already succeeded on this boot. The task outlives this daemon. A daemon that is started
 * meanwhile waits for its end, so that it never runs twice at a time. Never rejects.
 *
 * @param folder of the task's own; its output goes to `setup.log` there
 * @returns how it failed, to follow the words "the set-up task"; null if it succeeded
 */
export async function setUp(
  folder: string,
  bootId: string,
  task: SetupTask,
  env: NodeJS.ProcessEnv,
): Promise<string | null> {
  const { version, commandLine, timeoutSeconds, environment } = task;
  const done = join(folder, "done.json");
  const log = join(folder, "setup.log");
  try {
    await mkdir(folder, { recursive: true });
    const known = await readFile(done, "utf8").then(
      (text) => doneSchema.safeParse(JSON.parse(text)).data,
      () => undefined,
    );
    if (known?.bootId === bootId && known.version === version) return null;
    const limit = ["timeout", "-k", `${KILL_AFTER_SECONDS}`, `${timeoutSeconds}`];
    const words = ["-o", join(folder, "lock"), ...limit, "bash", "-c", INTO_FILE, log, commandLine];
    const own = Object.fromEntries(environment.map(({ name, value }) => [name, value]));
    const child = spawn(needProgram("flock", "util-linux"), words, {
      cwd: "/",
      env: { ...env, ...own },
      stdio: "ignore",
      detached: true,
    });
    child.unref();
    const [exitCode] = (await once(child, "exit")) as [number | null];
    if (exitCode !== 0) {
      const end =
        exitCode === TIMED_OUT
          ? `took more than ${timeoutSeconds} s`
          : `ended with ${exitCode ?? "a signal"}`;
      return `${end}: ${lastLineOf(await tailOf(log))} (its output is in ${log})`;
    }
    await writeFile(`${done}.tmp`, JSON.stringify({ bootId, version }));
    await rename(`${done}.tmp`, done);
    return null;
  } catch (error) {
    return `could not be run: ${errorMessage(error)}`;
  }
}

async function tailOf(path: string): Promise<string> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    const buffer = Buffer.alloc(Math.min(size, TAIL_BYTES));
    await file.read(buffer, 0, buffer.length, size - buffer.length);
    return buffer.toString("utf8");
  } finally {
    await file.close();
  }
}
