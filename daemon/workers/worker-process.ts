import { fork, type ChildProcess } from "node:child_process";
import { readdirSync } from "node:fs";
import { getCompileCacheDir } from "node:module";
import { getPriority, setPriority } from "node:os";
import { fileURLToPath } from "node:url";
import { Interrupted, toError } from "../../transfer/faults.ts";
import {
  HEARTBEAT_EVERY_MS,
  type CallContext,
  type WorkerCalls,
  type WorkerReply,
  type WorkerRequest,
} from "./worker-calls.ts";

const PROGRAM = fileURLToPath(new URL("./worker-main.js", import.meta.url));
export const IDLE_MS_MAX = 30_000;
const MISSED_HEARTBEATS_MAX = 12;
/** With a million files, V8 would let the heap grow to several times what is alive. */
const SMALL_HEAP = ["--max-semi-space-size=2", "--heap-growing-percent=10"];
/** A job waits for the unpack process, which collects less often for that reason. */
const SHORT_LIVED_HEAP = [
  "--min-semi-space-size=16",
  "--max-semi-space-size=16",
  "--heap-growing-percent=50",
];

/** Of workers that move files. Ranks have 0, and the daemon less. A transfer waits for its slowest lane, so none may starve on a busy node. */
export const NICE = 1;

/** The transfers of a node share a few processes, as do its SFTP sessions. Its exports have one. The others have one task each, and may block. */
type Kind = "transfer" | "sftp" | "export" | "checkpoint" | "unpack";

interface Waiting extends PromiseWithResolvers<unknown> {
  readonly onBytes: CallContext["onBytes"] | undefined;
}

/**
 * A child process that scans, hashes and moves files, so that the daemon's event loop stays free for its lease. It starts with
 * the first call, and ends when it is idle. If it dies, its calls fail, and the next call starts another.
 */
export class WorkerProcess<Calls extends WorkerCalls> {
  /** Undefined for the daemon's own. */
  nice: number | undefined;
  #hurries = 0;
  readonly #kind: Kind;
  readonly #words: readonly string[];
  readonly #waiting = new Map<number, Waiting>();
  #child: { readonly process: ChildProcess; readonly ready: Promise<void> } | null = null;
  #lastId = 0;
  #idle: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** @param words show in the list of processes */
  constructor(kind: Kind, ...words: readonly string[]) {
    this.#words = words;
    this.#kind = kind;
  }

  /** An error keeps its name and message. The worker gets a duplicate of the socket. */
  async call<Method extends keyof Calls & string>(
    method: Method,
    input: Parameters<Calls[Method]>[0],
    { signal, onBytes, socket }: Partial<CallContext> = {},
  ): Promise<Awaited<ReturnType<Calls[Method]>>> {
    signal?.throwIfAborted();
    if (this.#isStopped) throw new Error(`the ${this.#kind} process was stopped`);
    clearTimeout(this.#idle);
    const { process: child, ready } = (this.#child ??= this.#start());
    const id = ++this.#lastId;
    const waiting = { ...Promise.withResolvers(), onBytes };
    this.#waiting.set(id, waiting);
    // A message that cannot be sent means that the process has ended. Its `exit` event reports that.
    const send = (request: WorkerRequest, handle?: typeof socket): void =>
      void ready.then(() => child.send(request, handle, { keepOpen: true }, () => undefined));
    const abort = (): void => {
      send({ id, abort: true });
      waiting.reject(signal?.reason);
    };
    signal?.addEventListener("abort", abort);
    send({ id, method, input }, socket);
    try {
      return (await waiting.promise) as Awaited<ReturnType<Calls[Method]>>;
    } finally {
      signal?.removeEventListener("abort", abort);
      this.#waiting.delete(id);
      // A checkpoint worker remembers its scans, and ends with its attempt.
      if (this.#waiting.size === 0 && ["transfer", "sftp", "export"].includes(this.#kind))
        this.#idle = setTimeout(() => this.#end("was idle"), IDLE_MS_MAX).unref();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#end("was stopped");
  }

  /** Gives the process the daemon's priority, until the result is disposed of. */
  hurry(): Disposable {
    const count = (change: number): void => {
      this.#hurries += change;
      this.#setPriority(this.#child?.process.pid);
    };
    count(1);
    return { [Symbol.dispose]: () => count(-1) };
  }

  /** On Linux each thread has its own. */
  #setPriority(pid: number | undefined): void {
    if (pid === undefined || this.nice === undefined) return;
    try {
      for (const thread of readdirSync(`/proc/${pid}/task`))
        setPriority(Number(thread), this.#hurries > 0 ? getPriority() : this.nice);
    } catch {
      // It has ended, or the daemon is not root and cannot raise a priority.
    }
  }

  #end(why: string): void {
    this.#child?.process.kill("SIGKILL");
    this.#child = null;
    for (const { reject } of this.#waiting.values())
      reject(new Interrupted(`the ${this.#kind} process ${why}`));
  }

  #start(): { readonly process: ChildProcess; readonly ready: Promise<void> } {
    const detached = this.#kind === "sftp";
    const child = fork(PROGRAM, [this.#kind, ...this.#words], {
      detached,
      cwd: "/",
      env: { ...process.env, NODE_COMPILE_CACHE: getCompileCacheDir() },
      execArgv: detached ? [] : this.#kind === "unpack" ? SHORT_LIVED_HEAP : SMALL_HEAP,
      serialization: "advanced",
      stdio: ["ignore", "ignore", detached ? "ignore" : "inherit", "ipc"],
    });
    const ready = Promise.withResolvers<void>();
    void ready.promise.then(() => this.#setPriority(child.pid));
    let missed = 0;
    child.on("message", (reply: WorkerReply) => {
      ready.resolve();
      missed = 0;
      const waiting = this.#waiting.get(reply.id);
      if ("bytes" in reply) waiting?.onBytes?.(reply.bytes);
      else if ("error" in reply) waiting?.reject(toError(reply.error));
      else waiting?.resolve(reply.value);
    });
    const ended = (why: string): void => void (this.#child?.process === child && this.#end(why));
    child.on("error", (error) => ended(`failed: ${error.message}`));
    child.on("exit", (code, signal) => ended(`ended with ${signal ?? `code ${code}`}`));
    // For example on a file system that hangs. The other transfers resume in the next process.
    const watchdog = setInterval(() => {
      if (this.#child?.process !== child || this.#kind !== "transfer") clearInterval(watchdog);
      else if (++missed > MISSED_HEARTBEATS_MAX) ended("stopped answering");
    }, HEARTBEAT_EVERY_MS).unref();
    return { process: child, ready: ready.promise };
  }
}
