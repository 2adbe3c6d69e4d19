import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { readDisposable, writeDisposable } from "../../../runtime/node-files.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { SetupTask } from "../../../model/pool/pool.ts";
import { runPoolCommand } from "./pool-command.ts";

const doneSchema = z.object({ bootId: z.string(), version: z.number() });

/**
 * Runs the task, unless it has already succeeded on this boot. The task outlives this daemon. A daemon that is started
 * meanwhile waits for its end, so that it never runs twice at a time. Never rejects.
 *
 * @param folder of the task's own; its output goes to `setup.log` there
 * @returns how it failed, to follow the words "the set-up task"; null if it succeeded
 */
export async function setUp(folder: string, bootId: string, task: SetupTask): Promise<string | null> {
  const { version, environment } = task;
  const done = join(folder, "done.json");
  const log = join(folder, "setup.log");
  try {
    await mkdir(folder, { recursive: true });
    const known = readDisposable(done, (text) => doneSchema.parse(JSON.parse(text)));
    if (known?.bootId === bootId && known.version === version) return null;
    const variables = Object.fromEntries(environment.map(({ name, value }) => [name, value]));
    const failure = await runPoolCommand(task, { lock: join(folder, "lock"), log }, variables);
    if (failure !== null) return `${failure} (its output is in ${log})`;
    writeDisposable(done, JSON.stringify({ bootId, version }));
    return null;
  } catch (error) {
    return `could not be run: ${errorMessage(error)}`;
  }
}
