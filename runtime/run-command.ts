import { spawn } from "node:child_process";
import { constants } from "node:os";
import { hasErrorCode } from "./errors.ts";

export interface CommandOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The environment of the command, including its PATH; by default that of this process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
}

/** How a command ended. Only `exited` has output, because incomplete output is never used. */
export type CommandEnd =
  | { readonly kind: "exited"; readonly exitCode: number; readonly stdout: string; readonly stderr: string }
  | { readonly kind: "absent" }
  | { readonly kind: "failed"; readonly reason: string };

export const COMMAND_LIMITS = { outputBytesMax: 8 * 1024 * 1024, abandonedMax: 4 } as const;

/**
 * Runs a program with arguments, without a shell. Always resolves within `timeoutMs`, and never rejects.
 *
 * At the deadline, on abort and at `outputBytesMax`, it sends SIGKILL to the command's process group and stops waiting.
 * A program that is stuck in the kernel (state D) survives that, and its helpers may keep the pipes open. While
 * `abandonedMax` such processes are left, no more commands are started.
 */
export function runCommand(
  program: string,
  args: readonly string[],
  options: CommandOptions,
): Promise<CommandEnd> {
  if (options.signal?.aborted === true) {
    return Promise.resolve({ kind: "failed", reason: "it was cancelled" });
  }
  if (abandoned.size >= COMMAND_LIMITS.abandonedMax) {
    const reason = `${abandoned.size} earlier commands were killed and are still there, stuck in the kernel`;
    return Promise.resolve({ kind: "failed", reason });
  }
  return new Promise((resolve) => {
    // The command gets its own process group, so that one signal also reaches the helpers that it started.
    const child = spawn(program, args, {
      env: options.env ?? process.env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    // Without a pid nothing was started. At the limit of open files, even the pipes do not exist.
    if (child.pid === undefined) {
      child.once("error", (error) => resolve(startFailure(error)));
      return;
    }

    const group = child.pid;
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    let bytes = 0;

    const settle = (end: CommandEnd): void => {
      clearTimeout(deadline);
      options.signal?.removeEventListener("abort", onAbort);
      resolve(end);
    };
    const giveUp = (reason: string): void => {
      if (child.exitCode === null && child.signalCode === null) abandoned.add(group);
      killGroup(group);
      child.stdout.destroy();
      child.stderr.destroy();
      child.unref();
      settle({ kind: "failed", reason });
    };
    const collect = (chunks: Buffer[], chunk: Buffer): void => {
      bytes += chunk.length;
      if (bytes <= COMMAND_LIMITS.outputBytesMax) chunks.push(chunk);
      else giveUp(`it wrote more than ${COMMAND_LIMITS.outputBytesMax} bytes`);
    };
    const onAbort = (): void => giveUp("it was cancelled");
    const deadline = setTimeout(
      () => giveUp(`it did not end within ${options.timeoutMs} ms and was killed`),
      options.timeoutMs,
    );

    options.signal?.addEventListener("abort", onAbort, { once: true });
    child.once("exit", () => abandoned.delete(group));
    child.stdout.on("data", (chunk: Buffer) => collect(stdout, chunk));
    child.stderr.on("data", (chunk: Buffer) => collect(stderr, chunk));
    child.once("error", (error) => settle({ kind: "failed", reason: error.message }));
    child.once("close", (code, signalName) => {
      const exitCode = code ?? 128 + (signalName === null ? 0 : constants.signals[signalName]);
      settle({ kind: "exited", exitCode, stdout: textOf(stdout), stderr: textOf(stderr) });
    });
  });
}

/** Process groups that were killed but have not exited yet, as far as this process knows. */
const abandoned = new Set<number>();

function startFailure(error: NodeJS.ErrnoException): CommandEnd {
  return error.code === "ENOENT" ? { kind: "absent" } : { kind: "failed", reason: error.message };
}

/** Sends SIGKILL to a process group. It is no error if the group has already ended. */
export function killGroup(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch (error) {
    // The group ended between the decision and the signal.
    if (!hasErrorCode(error, "ESRCH")) throw error;
  }
}

function textOf(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString("utf8");
}
