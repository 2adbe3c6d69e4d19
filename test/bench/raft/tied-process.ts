import { spawn, type ChildProcess } from "node:child_process";
import { openSync } from "node:fs";

/** A process that is killed when this one ends for any reason. */
export interface TiedProcess {
  readonly pid: number;
  readonly child: ChildProcess;
  /** Sends SIGTERM and waits until the process has ended. After `END_MS_MAX` it sends SIGKILL. */
  stop(): Promise<void>;
}

const END_MS_MAX = 10_000;

/** Starts a command that writes its output to `logFile`. A Node program can use IPC with this process. */
export function startTied(
  command: readonly string[],
  options: { readonly logFile: string; readonly ipc: boolean },
): TiedProcess {
  const log = openSync(options.logFile, "a");
  const child = spawn("setpriv", ["--pdeathsig", "KILL", "--", ...command], {
    stdio: ["ignore", log, log, ...(options.ipc ? (["ipc"] as const) : [])],
  });
  const ended = new Promise<void>((resolve) => {
    child.once("exit", () => resolve());
    child.once("error", () => resolve());
  });
  return {
    pid: child.pid ?? 0,
    child,
    async stop() {
      child.kill("SIGTERM");
      const cut = setTimeout(() => child.kill("SIGKILL"), END_MS_MAX);
      await ended;
      clearTimeout(cut);
    },
  };
}

/** The next message from the process. Rejects if the process ends first. */
export function nextMessage(process: TiedProcess, what: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onMessage = (message: unknown): void => {
      process.child.off("exit", onExit);
      resolve(message);
    };
    const onExit = (): void => {
      process.child.off("message", onMessage);
      reject(new Error(`${what} ended`));
    };
    process.child.once("message", onMessage);
    process.child.once("exit", onExit);
  });
}
