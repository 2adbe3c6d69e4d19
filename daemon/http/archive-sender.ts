import { spawn } from "node:child_process";
import type { ServerResponse } from "node:http";
import { basename, dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";

/** Packing keeps a processor busy for some seconds. Further requests wait for their turn. */
const ARCHIVES_AT_ONCE = 8;
/** 40 MB in this time is 70 kB/s. A slower reader is cut off, because others may wait for its turn. */
const ARCHIVE_TIMEOUT_MS = 600_000;
/** A reader that takes nothing for so long is cut off. */
const IDLE_TIMEOUT_MS = 30_000;
const ERROR_LENGTH_MAX = 500;

/** Sends a folder as tar.gz. It packs the folder for each request, so that no disk holds it twice. */
export class ArchiveSender {
  readonly #folder: string;
  readonly #log: Logger;
  readonly #waiting = new Set<ServerResponse>();
  #running = 0;

  constructor(folder: string, log: Logger) {
    this.#folder = folder;
    this.#log = log;
  }

  /** Answers now or when it is this request's turn. If the archive cannot be sent whole, the connection breaks off. */
  send(response: ServerResponse): void {
    response.setTimeout(0);
    this.#waiting.add(response);
    response.once("close", () => this.#waiting.delete(response));
    this.#next();
  }

  #next(): void {
    const [response] = this.#waiting;
    if (response === undefined || this.#running === ARCHIVES_AT_ONCE) return;
    this.#waiting.delete(response);
    this.#running += 1;
    void this.#pack(response)
      .catch((error: unknown) => {
        response.destroy();
        this.#log(`sending the install archive failed: ${errorMessage(error)}`, "warn");
      })
      .finally(() => {
        this.#running -= 1;
        this.#next();
      });
  }

  async #pack(response: ServerResponse): Promise<void> {
    // The shell ends with a signal if tar fails. Otherwise gzip would end well, and half an archive would look whole.
    // A development mesh that was started inside the folder has its keys there.
    const script = '{ nice tar --exclude "*/.gpumesh-*" -C "$1" -cf - "$2" || kill $$; } | nice gzip -1';
    const folder = [dirname(this.#folder), basename(this.#folder)];
    const packing = spawn("sh", ["-c", script, "sh", ...folder], { stdio: ["ignore", "pipe", "pipe"] });
    let said = "";
    packing.stderr.setEncoding("utf8").on("data", (text: string) => {
      said = (said + text).slice(0, ERROR_LENGTH_MAX);
    });
    const ended = new Promise<number | null>((resolve, reject) => {
      packing.once("error", reject);
      packing.once("close", resolve);
    });
    response.setTimeout(IDLE_TIMEOUT_MS);
    response.writeHead(200, { "content-type": "application/gzip" }).flushHeaders();
    const signal = AbortSignal.timeout(ARCHIVE_TIMEOUT_MS);
    const [code] = await Promise.all([ended, pipeline(packing.stdout, response, { signal, end: false })]);
    if (code !== 0) throw new Error(`cannot pack ${this.#folder}: ${said.trim()}`);
    response.end();
  }
}
