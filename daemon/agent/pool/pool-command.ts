import { spawn } from "node:child_process";
import { once } from "node:events";
import { open } from "node:fs/promises";
import { homedir } from "node:os";
import type { PoolCommand } from "../../../model/pool/job-settings.ts";
import { adminPath, needProgram } from "../../executor/processes/system-programs.ts";
import { lastLineOf } from "./last-line.ts";

interface CommandFiles {
  /** Commands with the same lock run one after the other, also those of an earlier daemon. */
  readonly lock: string;
  readonly log: string;
  /** Keeps the exit code, so that the command runs only once. Without its newline the file is torn, and does not count. */
  readonly exit?: string;
}

/** The exit code of `timeout` for a command that took too long. */
const TIMED_OUT = 124;
const TAIL_BYTES = 4_096;

/** Arguments: log, exit file, timeout, command line. `timeout` exits with 137 if it needed KILL. */
const SCRIPT = `read -r code <"$2" && exit "$code"
timeout -k 10 "$3" bash -c "$4" >"$1" 2>&1
code=$?
((code != 137 || SECONDS < $3)) || code=${TIMED_OUT}
echo "$code" >"$2"
exit "$code"`;

/**
 * Runs a command of the pool. The command, its timeout and its background processes outlive this daemon.
 *
 * @returns how it failed, such as `ended with 3: LAST LINE`; null if it succeeded
 */
export async function runPoolCommand(
  { commandLine, timeoutSeconds }: PoolCommand,
  { lock, log, exit = "/dev/null" }: CommandFiles,
  variables: Readonly<Record<string, string>>,
): Promise<string | null> {
  const words = ["-o", lock, "bash", "-c", SCRIPT, "bash", log, exit, String(timeoutSeconds), commandLine];
  const child = spawn(needProgram("flock", "util-linux"), words, {
    cwd: "/",
    env: { PATH: adminPath, HOME: homedir(), ...variables },
    stdio: "ignore",
    detached: true,
  });
  child.unref();
  const [code] = (await once(child, "exit")) as [number | null];
  if (code === 0) return null;
  const end = code === TIMED_OUT ? `took more than ${timeoutSeconds} s` : `ended with ${code ?? "a signal"}`;
  return `${end}: ${lastLineOf(await tailOf(log))}`;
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
