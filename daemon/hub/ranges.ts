import type { HubFile } from "../../model/data/hub-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import {
  explainReply,
  HubOutage,
  HubRefusal,
  locateRepository,
  type HubAccess,
  HubDenial,
} from "./faults.ts";
import { follow } from "./repository.ts";

/** Then the caller waits before it tries again. */
const FRUITLESS_TRIES_MAX = 3;

/** Reads ranges of one file of the hub. */
export class RemoteFile {
  readonly #access: HubAccess;
  readonly #file: HubFile;
  readonly #atHub: URL;
  /** Where the hub has redirected to. Requests to its CDN do not count against the rate limit, but such a link expires. */
  #url: URL;

  constructor(access: HubAccess, file: HubFile) {
    const path = file.path.split("/").map(encodeURIComponent).join("/");
    this.#access = access;
    this.#file = file;
    this.#url = this.#atHub = new URL(`${locateRepository(access)}/resolve/${access.revision}/${path}`);
  }

  /** Yields the bytes from `start` to before `end`. After a cut it goes on with the next byte. */
  async *read(start: number, end: number, signal: AbortSignal): AsyncGenerator<Buffer, void> {
    for (let at = start, fruitless = 1; at < end; fruitless++)
      try {
        for await (const chunk of await this.#open(at, end, signal)) {
          const wanted = chunk.subarray(0, end - at);
          [at, fruitless] = [at + wanted.length, 0];
          yield wanted;
          if (wanted.length < chunk.length) break;
        }
        if (at < end) throw new Error("the answer has ended early");
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof HubRefusal || (error instanceof HubOutage && error.waitMs !== undefined))
          throw error;
        if (fruitless >= FRUITLESS_TRIES_MAX)
          throw error instanceof HubDenial
            ? error
            : new HubOutage(`${this.#file.path}: ${errorMessage(error)}`);
      }
  }

  async #open(start: number, end: number, signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
    // The hub's bridge to its Xet storage fails for very large files without a range.
    const headers = { range: `bytes=${start}-${end - 1}`, "accept-encoding": "identity" };
    const asked = this.#url;
    const { reply, url } = await follow(this.#access, asked, headers, signal).catch((error: unknown) => {
      this.#url = this.#atHub;
      throw error;
    });
    const isWhole = reply.statusCode === 200 && start === 0;
    const isRange = reply.statusCode === 206 && reply.headers["content-range"]?.startsWith(`bytes ${start}-`);
    this.#url = isWhole || isRange ? url : this.#atHub;
    if (isWhole || isRange) return reply;
    reply.destroy();
    if (reply.statusCode === 200 || reply.statusCode === 206)
      throw new HubRefusal(
        `${url.host} does not serve ranges of files: set HF_ENDPOINT to a mirror that does`,
      );
    // A CDN's refusal says nothing about the user's rights.
    if (url.origin === this.#atHub.origin || reply.statusCode === 429)
      throw explainReply(this.#access, reply);
    throw new HubOutage(`${url.host} answers with status ${reply.statusCode}`);
  }
}
