import { spawn } from "node:child_process";
import { killGroup } from "../../runtime/run-command.ts";

export interface FollowOptions {
  /** A command that writes nothing for this long is killed. */
  readonly silenceMaxMs: number;
  /** Called with each line of stdout and stderr, without the line break. */
  readonly onLine: (line: string) => void;
  /** Called once when the command ends, but not after a stop. The reason completes a sentence. */
  readonly onEnd: (reason: string) => void;
  /** Called when the process is gone, also after a stop. */
  readonly onGone: () => void;
  readonly env?: NodeJS.ProcessEnv | undefined;
}

/** In characters. */
const LINE_LENGTH_MAX = 65_536;

/**
 * Runs a program that writes lines until it is stopped. Returns a function that stops it with SIGKILL to its process
 * group. It sends no gentler signal first, because a program that is stuck in the kernel reacts to none.
 */
export function followCommand(program: string, args: readonly string[], options: FollowOptions): () => void {
  const child = spawn(program, args, {
    env: options.env ?? process.env,
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  const { pid } = child;
  let isOver = false;

  const stop = (): void => {
    isOver = true;
    clearTimeout(silence);
    // Without a pid nothing was started. At the limit of open files, even the pipes do not exist.
    if (pid === undefined) return;
    if (child.exitCode === null && child.signalCode === null) killGroup(pid);
    child.stdout.destroy();
    child.stderr.destroy();
    child.unref();
  };
  const end = (reason: string): void => {
    if (isOver) return;
    stop();
    options.onEnd(reason);
  };
  const silence = setTimeout(
    () => end(`it wrote nothing for ${options.silenceMaxMs} ms`),
    options.silenceMaxMs,
  );
  child.once(pid === undefined ? "error" : "exit", options.onGone);
  child.once("error", (error) => end(error.message));
  child.once("close", (code, signal) => end(`it ended with ${signal ?? `exit code ${code}`}`));
  if (pid === undefined) return stop;

  for (const stream of [child.stdout, child.stderr]) {
    let rest = "";
    stream.setEncoding("utf8").on("data", (chunk: string) => {
      const lines = `${rest}${chunk}`.split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        if (isOver) return;
        silence.refresh();
        options.onLine(line);
      }
      if (rest.length > LINE_LENGTH_MAX) end(`it wrote a line of more than ${LINE_LENGTH_MAX} characters`);
    });
  }
  return stop;
}
