/**
 * Starts programs through one small process. A fork takes longer the more memory a process has, and blocks its event loop
 * meanwhile. The fork server has none of this process's files open, so its children need no `withoutInheritedFiles`.
 *
 * It starts with the first program, and ends with this process. Its children outlive it. If it dies, all who wait for a
 * program get an error, those programs get SIGTERM, and the next program starts another server.
 */
import { spawn } from "node:child_process";
import { getCompileCacheDir } from "node:module";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { withoutInheritedFiles } from "../processes/inherited-files.ts";
import type { Program, ProgramEnd, Reply, Request } from "./protocol.ts";
import { readLines } from "./read-lines.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";

export interface StartedProgram {
  /** The program waits while nobody reads. */
  readonly stdout: Readable;
  /** Resolves once the program runs, or `ended` is settled. */
  readonly started: Promise<void>;
  /** Rejects if the program was not started, or the server has died. Then `stdout` ends early. */
  readonly ended: Promise<ProgramEnd>;
  /** Does not wait for the program, which may be stuck in the kernel: `ended` rejects with `reason` at once. */
  kill(signal: NodeJS.Signals, reason?: unknown): void;
}

export function startProgram(program: Program): StartedProgram {
  return programs.start(program);
}

/** The simulators replace `start`. */
export const programs = {
  start(program: Program): StartedProgram {
    server ??= new ForkServer(() => (server = undefined));
    return server.start(program);
  },
};

const MAIN = fileURLToPath(new URL("./main.js", import.meta.url));
const SMALL_PROCESS = ["--max-semi-space-size=1", "--v8-pool-size=1", "--no-opt", "--no-maglev"];
/** A server that has answered no start for two such times is killed. One may pass while the whole machine is suspended. */
const WATCH_EVERY_MS = 30_000;

let server: ForkServer | undefined;

interface Running extends PromiseWithResolvers<ProgramEnd> {
  readonly stdout: Readable;
  /** Whether the server holds back further output. */
  isPaused: boolean;
  readonly started: PromiseWithResolvers<void>;
  pid?: number;
}

class ForkServer {
  readonly #requests: Socket | undefined;
  readonly #replies: Socket | undefined;
  readonly #running = new Map<number, Running>();
  /** The programs that keep this process alive, as its own children would. */
  readonly #attached = new Set<number>();
  #lastId = 0;
  /** How often the watch has seen a start without an answer, since the last answer of any kind. */
  #silentLooks = 0;

  constructor(onEnd: () => void) {
    const argv = [process.execPath, ...SMALL_PROCESS, MAIN, String(process.pid)];
    const [program, ...words] = withoutInheritedFiles(argv);
    // Not NODE_OPTIONS, whose modules may print among the replies, and none of the daemon's credentials.
    const { PATH, LD_LIBRARY_PATH } = process.env;
    const child = spawn(program, words, {
      cwd: "/",
      env: { PATH, LD_LIBRARY_PATH, NODE_COMPILE_CACHE: getCompileCacheDir() },
      stdio: ["pipe", "pipe", "inherit"],
    });
    const watch = setInterval(() => {
      if (this.#running.values().some(({ pid }) => pid === undefined) && ++this.#silentLooks > 2)
        child.kill("SIGKILL");
    }, WATCH_EVERY_MS).unref();
    const end = (why: string): void => {
      onEnd();
      clearInterval(watch);
      // Their callers take them as ended.
      for (const id of this.#attached) terminate(this.#running.get(id)?.pid);
      for (const id of this.#running.keys()) this.#finish(id)?.reject(new Error(`the fork server ${why}`));
    };
    child.unref();
    if (child.pid === undefined) {
      child.once("error", (error) => end(`cannot start: ${error.message}`));
      return;
    }
    this.#requests = (child.stdin as Socket).on("error", () => undefined).unref();
    this.#replies = (child.stdout as Socket).unref();
    this.#replies.on("error", () => undefined).once("close", () => end("has died"));
    readLines(this.#replies, (line) => this.#receive(JSON.parse(line) as Reply));
  }

  start(program: Program): StartedProgram {
    const id = ++this.#lastId;
    const read = (): void => {
      if (running.isPaused) this.#send({ id, more: true });
      running.isPaused = false;
    };
    const running: Running = {
      ...Promise.withResolvers(),
      started: Promise.withResolvers(),
      stdout: new Readable({ read }),
      isPaused: false,
    };
    // The caller may still be reading `stdout`.
    running.promise.catch(() => undefined);
    this.#running.set(id, running);
    if (program.detached === undefined) {
      this.#attached.add(id);
      this.#replies?.ref();
    }
    this.#send({ id, start: program });
    const kill: StartedProgram["kill"] = (signal, reason) => {
      if (this.#running.has(id)) this.#send({ id, kill: signal });
      this.#finish(id)?.reject(reason);
    };
    return { stdout: running.stdout, started: running.started.promise, ended: running.promise, kill };
  }

  #receive(reply: Reply): void {
    this.#silentLooks = 0;
    const running = this.#running.get(reply.id);
    if (running === undefined) return;
    if ("pid" in reply) {
      running.pid = reply.pid;
      running.started.resolve();
    } else if ("base64" in reply) {
      running.isPaused = true;
      running.stdout.push(Buffer.from(reply.base64, "base64"));
    } else if ("end" in reply) this.#finish(reply.id)?.resolve(reply.end);
    else this.#finish(reply.id)?.reject(new Error(reply.error));
  }

  #finish(id: number): Running | undefined {
    const running = this.#running.get(id);
    running?.started.resolve();
    running?.stdout.push(null);
    this.#running.delete(id);
    this.#attached.delete(id);
    if (this.#attached.size === 0) this.#replies?.unref();
    return running;
  }

  #send(request: Request): void {
    this.#requests?.write(`${JSON.stringify(request)}\n`);
  }
}

function terminate(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(pid, "SIGTERM");
  } catch (error) {
    if (!hasErrorCode(error, "ESRCH", "EPERM")) throw error;
  }
}
