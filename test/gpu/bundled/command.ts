import { spawn } from "node:child_process";
import { once } from "node:events";
import { listTree } from "./processes.ts";
import type { Ended } from "./report.ts";

/** A process that is stuck in the driver outlives its SIGKILL, and one that has escaped keeps the pipes open. */
const KILL_WAIT_MS = 10_000;

/** A line of bash in a session of its own, so that the terminal's signals reach only the checks. */
export class Command {
  /** Never rejects. */
  readonly ended: Promise<Ended>;
  readonly pid: number;
  readonly #output = { stdout: "", stderr: "" };
  readonly #abandoned = Promise.withResolvers<void>();
  #isRunning = true;

  constructor(line: string, cwd: string, env: NodeJS.ProcessEnv) {
    const beganMs = performance.now();
    const child = spawn("bash", ["-c", line], {
      cwd,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    if (child.pid === undefined) throw new Error(`cannot start bash in ${cwd}`);
    this.pid = child.pid;
    for (const name of ["stdout", "stderr"] as const)
      child[name].setEncoding("utf8").on("data", (text: string) => (this.#output[name] += text));
    this.ended = Promise.race([once(child, "close"), this.#abandoned.promise]).then(() => {
      this.#isRunning = false;
      child.stdout.destroy();
      child.stderr.destroy();
      child.unref();
      const seconds = Math.round(performance.now() - beganMs) / 1_000;
      return { line, code: child.exitCode, seconds, ...this.#output };
    });
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Its standard output so far. */
  get stdout(): string {
    return this.#output.stdout;
  }

  async kill(): Promise<void> {
    // The ranks of torchrun have sessions of their own.
    const targets = this.#isRunning ? [-this.pid, ...listTree(this.pid).map(({ pid }) => pid)] : [];
    for (const target of targets)
      try {
        process.kill(target, "SIGKILL");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
    using _ = setTimeout(this.#abandoned.resolve, KILL_WAIT_MS);
    await this.ended;
  }
}

/** The standard output of a command that had to succeed. */
export function requireSuccess({ line, code, stdout, stderr }: Ended): string {
  if (code !== 0) throw new Error(`${line} exited with ${code}:\n${stdout.slice(-600)}${stderr.slice(-900)}`);
  return stdout.trim();
}
