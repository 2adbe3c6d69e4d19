import { fork, type ChildProcess } from "node:child_process";
import { getCompileCacheDir } from "node:module";
import { fileURLToPath } from "node:url";
import type { Answer, Outcome, Request } from "./protocol.ts";

const PROGRAM = fileURLToPath(new URL("./main.js", import.meta.url));
/** A child process without work ends after this time. */
const IDLE_MS_MAX = 60_000;

export class FileSystemHangs extends Error {
  override readonly name = "FileSystemHangs";

  constructor(mount: string) {
    super(
      `the file system on ${mount} does not answer: check its server, or unmount it with \`umount -f -l ${mount}\``,
    );
  }
}

interface Waiting {
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * A child process that uses one file system for this daemon. If the file system never answers, the kernel blocks only the
 * child. Each file system has at most one child. While an answer is overdue, all new calls fail at once.
 */
export class FileChild {
  readonly #mount: string;
  readonly #answerMsMax: number;
  readonly #onChange: () => void;
  readonly #waiting = new Map<number, Waiting>();
  #process: ChildProcess | null = null;
  #sent = 0;
  #openFiles = 0;
  #hangs = false;
  #idle: NodeJS.Timeout | undefined;

  /** @param onChange called when the file system stops answering, and when it answers again */
  constructor(mount: string, answerMsMax: number, onChange: () => void) {
    this.#mount = mount;
    this.#answerMsMax = answerMsMax;
    this.#onChange = onChange;
  }

  get hangs(): boolean {
    return this.#hangs;
  }

  /**
   * @throws FileSystemHangs when the time is up, or at once if the file system is known to hang; else the file system's
   * own error
   */
  async run({ method, words }: Omit<Request, "id">): Promise<Outcome> {
    if (this.#hangs) throw new FileSystemHangs(this.#mount);
    clearTimeout(this.#idle);
    const answer = await this.#ask({ id: ++this.#sent, method, words });
    if ("error" in answer) throw Object.assign(new Error(answer.error.message), { code: answer.error.code });
    if (method === "open" && "value" in answer && answer.value !== null) this.#openFiles++;
    if (method === "close") this.#openFiles--;
    if (this.#waiting.size + this.#openFiles === 0)
      this.#idle = setTimeout(() => this.#process?.disconnect(), IDLE_MS_MAX).unref();
    return answer;
  }

  stop(): void {
    this.#process?.kill("SIGKILL");
  }

  #ask(request: Request): Promise<Answer> {
    return new Promise((resolve, reject) => {
      // The child is unreferenced, so only this timer keeps the process alive while it waits for the answer.
      const timer = setTimeout(() => this.#giveUp(), this.#answerMsMax);
      this.#waiting.set(request.id, { resolve, reject, timer });
      this.#process ??= this.#start();
      // An error here means that the process has ended. Its `exit` event reports that.
      this.#process.send(request, () => undefined);
    });
  }

  #start(): ChildProcess {
    const cache = getCompileCacheDir();
    const child = fork(PROGRAM, [this.#mount], {
      cwd: "/",
      env: { ...process.env, ...(cache === undefined ? {} : { NODE_COMPILE_CACHE: cache }) },
      execArgv: [],
      serialization: "advanced",
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    child.on("message", (answer: Answer) => this.#take(answer));
    const ended = (): void => {
      if (this.#process !== child) return;
      this.#process = null;
      this.#openFiles = 0;
      this.#rejectAll(
        new Error(`the daemon's helper process for the file system on ${this.#mount} exited: try again`),
      );
      this.#setHangs(false);
    };
    child.on("error", ended).on("exit", ended);
    child.unref();
    child.channel?.unref();
    return child;
  }

  #take(answer: Answer): void {
    const waiting = this.#waiting.get(answer.id);
    this.#waiting.delete(answer.id);
    clearTimeout(waiting?.timer);
    waiting?.resolve(answer);
    this.#setHangs(false);
  }

  #giveUp(): void {
    this.#setHangs(true);
    this.#rejectAll(new FileSystemHangs(this.#mount));
  }

  #rejectAll(error: Error): void {
    for (const { reject, timer } of this.#waiting.values()) {
      clearTimeout(timer);
      reject(error);
    }
    this.#waiting.clear();
  }

  #setHangs(hangs: boolean): void {
    if (this.#hangs === hangs) return;
    this.#hangs = hangs;
    this.#onChange();
  }
}
