/**
 * Starts programs through one small process. A fork takes longer the more memory a process has, and blocks its event loop
 * meanwhile. The fork server has none of this process's files open, so its children need no `withoutInheritedFiles`.
 *
 * It starts with the first program, and ends with this process. Its children outlive it. If it dies, all who wait for a
 * program get an error, and the next program starts another server.
 */
import { spawn } from "node:child_process";
import { getCompileCacheDir } from "node:module";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { withoutInheritedFiles } from "../processes/inherited-files.ts";
import type { Program, ProgramEnd, Reply, Request } from "./protocol.ts";
import { readLines } from "./read-lines.ts";

export interface StartedProgram {
  /** The program waits while nobody reads. */
  readonly stdout: Readable;
  /** Rejects if the program was not started, or the server has died. Then `stdout` ends early. */
  readonly ended: Promise<ProgramEnd>;
  /** Does not wait for the program, which may be stuck in the kernel: `ended` rejects with `reason` at once. */
  kill(signal: NodeJS.Signals, reason?: unknown): void;
}

export function startProgram(program: Program): StartedProgram {
  server ??= new ForkServer(() => (server = undefined));
  return server.start(program);
}

const MAIN = fileURLToPath(new URL("./main.js", import.meta.url));
const SMALL_PROCESS = ["--max-semi-space-size=1", "--v8-pool-size=1", "--no-opt", "--no-maglev"];

let server: ForkServer | undefined;

interface Running extends PromiseWithResolvers<ProgramEnd> {
  readonly stdout: Readable;
  /** Whether the server holds back further output. */
  isPaused: boolean;
}

class ForkServer {
  readonly #requests: Socket | undefined;
  readonly #replies: Socket | undefined;
  readonly #running = new Map<number, Running>();
  /** The programs that keep this process alive, as its own children would. */
  readonly #attached = new Set<number>();
  #lastId = 0;

  constructor(onEnd: () => void) {
    const argv = [process.execPath, ...SMALL_PROCESS, MAIN, String(process.pid)];
    const [program, ...words] = withoutInheritedFiles(argv);
    const child = spawn(program, words, {
      cwd: "/",
      env: { ...process.env, NODE_COMPILE_CACHE: getCompileCacheDir() },
      stdio: ["pipe", "pipe", "inherit"],
    });
    const end = (why: string): void => {
      onEnd();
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
    const running: Running = { ...Promise.withResolvers(), stdout: new Readable({ read }), isPaused: false };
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
    return { stdout: running.stdout, ended: running.promise, kill };
  }

  #receive(reply: Reply): void {
    const running = this.#running.get(reply.id);
    if (running === undefined) return;
    if ("base64" in reply) {
      running.isPaused = true;
      running.stdout.push(Buffer.from(reply.base64, "base64"));
    } else if ("end" in reply) this.#finish(reply.id)?.resolve(reply.end);
    else this.#finish(reply.id)?.reject(new Error(reply.error));
  }

  #finish(id: number): Running | undefined {
    const running = this.#running.get(id);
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
