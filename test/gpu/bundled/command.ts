import { spawn } from "node:child_process";
import { once } from "node:events";
import { listTree } from "./processes.ts";
import type { Ended } from "./report.ts";

/** A line of bash that runs beside the checks. */
export class Command {
  /** Never rejects. */
  readonly ended: Promise<Ended>;
  readonly pid: number;
  readonly #output = { stdout: "", stderr: "" };
  #isRunning = true;

  constructor(line: string, cwd: string, env: NodeJS.ProcessEnv) {
    const beganMs = performance.now();
    const child = spawn("bash", ["-c", line], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    if (child.pid === undefined) throw new Error(`cannot start bash in ${cwd}`);
    this.pid = child.pid;
    for (const name of ["stdout", "stderr"] as const)
      child[name].setEncoding("utf8").on("data", (text: string) => (this.#output[name] += text));
    this.ended = once(child, "close").then(() => {
      this.#isRunning = false;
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
    const pids = this.#isRunning ? listTree(this.pid).map(({ pid }) => pid) : [];
    for (const pid of pids)
      try {
        process.kill(pid, "SIGKILL");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
    await this.ended;
  }
}

/** The standard output of a command that had to succeed. */
export function requireSuccess({ line, code, stdout, stderr }: Ended): string {
  if (code !== 0) throw new Error(`${line} exited with ${code}:\n${stdout.slice(-600)}${stderr.slice(-900)}`);
  return stdout.trim();
}
