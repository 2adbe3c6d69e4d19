import { constants, readSync } from "node:fs";
import { rm } from "node:fs/promises";
import { Socket } from "node:net";
import { z } from "zod";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { openPipe } from "./named-pipe.ts";
import { openOutput, fileSize } from "../../artifacts/logs/output-file.ts";
import type { ShellExit } from "./run-shell.ts";

const REQUEST_BYTES_MAX = 524_288;

const requestSchema = z.object({
  host: z.string().min(1).max(256),
  commandLine: z.string().min(1).max(REQUEST_BYTES_MAX),
});
type ShellRequest = z.infer<typeof requestSchema>;

/** The daemon's end of one run of gpumesh-rsh.sh. That script explains the files. */
export class ShellCaller {
  readonly #base: string;
  readonly #owner: number | null;
  readonly #signal: AbortSignal;
  readonly #statusPipe: Socket | null;
  #life: Socket | null = null;

  /**
   * @param base the path of its files, without the ending
   * @param owner the uid of its user; null for this process's own
   * @param signal ends the connection to it
   */
  constructor(base: string, owner: number | null, signal: AbortSignal) {
    this.#base = base;
    this.#owner = owner;
    this.#signal = signal;
    const fd = openPipe(`${base}.news`, "writer", owner);
    this.#statusPipe = fd === null ? null : new Socket({ fd, readable: false, writable: true, signal });
    this.#statusPipe?.on("error", () => undefined);
  }

  /**
   * What it asks for; null if it is over.
   * @throws Error for a request that the daemon does not understand
   */
  async request(): Promise<ShellRequest | null> {
    const file = await openOutput(`${this.#base}.request`, this.#owner);
    if (file === null) return null;
    try {
      const { size } = await file.facts();
      if (size > REQUEST_BYTES_MAX)
        throw new Error(`the request exceeds the limit of ${REQUEST_BYTES_MAX} bytes`);
      const text = (await file.read(0, size)).toString("utf8");
      const hostEnd = text.indexOf("\n");
      const words = { host: text.slice(0, hostEnd), commandLine: text.slice(hostEnd + 1, -1) };
      const { data } = requestSchema.safeParse(words);
      if (data === undefined) throw new Error("the daemon does not understand the request");
      return data;
    } finally {
      await file.close();
    }
  }

  /**
   * From now on calls `onStop` when the caller asks the command to end, and `onDeath` when it dies before the command's
   * exit.
   */
  async attend(onStop: () => void, onDeath: () => void): Promise<void> {
    const fd = openPipe(`${this.#base}.caller`, "reader", this.#owner);
    if (fd === null) return onDeath();
    this.#life = new Socket({ fd, readable: true, writable: false, signal: this.#signal });
    this.#life
      .on("error", () => undefined)
      .on("data", onStop)
      .on("end", onDeath);
    // The kernel announces the end of a pipe only to readers that were there before it.
    if (isAtEnd(fd)) onDeath();
  }

  /** How much output the caller has. An earlier daemon may have written some of it without saying so. */
  async offsets(): Promise<{ readonly stdoutOffset: number; readonly stderrOffset: number }> {
    const [stdoutOffset, stderrOffset] = await Promise.all([
      fileSize(`${this.#base}.out`),
      fileSize(`${this.#base}.err`),
    ]);
    if (stdoutOffset + stderrOffset > 0) await this.sayMore();
    return { stdoutOffset, stderrOffset };
  }

  /** Gives the caller a piece of the output. */
  async write(stream: "stdout" | "stderr", data: Buffer): Promise<void> {
    const path = `${this.#base}.${stream === "stdout" ? "out" : "err"}`;
    const file = await openOutput(path, this.#owner, constants.O_WRONLY | constants.O_APPEND);
    if (file === null) return;
    try {
      await file.write(null, data);
    } finally {
      await file.close();
    }
    await this.sayMore();
  }

  /** Tells the caller that there is more output. */
  sayMore(): Promise<void> {
    return this.#say("more");
  }

  async exit({ code, reason }: ShellExit): Promise<void> {
    this.#life?.destroy();
    await this.#say(`exit ${code} ${reason.replaceAll("\n", " ")}`);
    // If the caller is alive, it removes its files itself.
    await rm(`${this.#base}.request`, { force: true });
  }

  /** Resolves when the caller can take more, or is dead. */
  #say(line: string): Promise<void> {
    return new Promise((resolve) => {
      if (this.#statusPipe === null) resolve();
      else this.#statusPipe.write(`${line}\n`, () => resolve());
    });
  }
}

/** True for a named pipe that nobody has open for writing. Takes one byte out of any other pipe that is not empty. */
function isAtEnd(fd: number): boolean {
  try {
    return readSync(fd, Buffer.alloc(1)) === 0;
  } catch (error) {
    if (hasErrorCode(error, "EAGAIN")) return false;
    throw error;
  }
}
