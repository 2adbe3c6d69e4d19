import { checkServerIdentity, connect, type SecureContextOptions, type TLSSocket } from "node:tls";
import { parseAddress } from "../model/text/address.ts";
import { Interrupted, toError, type Fault } from "./faults.ts";
import { Frames, NO_DATA, type Frame } from "./frames.ts";
import type { Throttles } from "./throttle.ts";

/** Selects the first transfer process at a daemon's port. A grant such as `a0b1.3` is for the one at `lane3.` and this. */
export const TRANSFER_SERVER_NAME = "transfer.gpumesh";
/** A name that ends with this selects the SFTP process there. */
export const FOLDER_DOMAIN = ".folder.gpumesh";
/** A transfer has no deadline but this: it is interrupted when nothing has moved for so long. */
export const STALL_MS_MAX = 30_000;
/** Bytes that are requested and not yet answered: enough for 5 Gbit/s with a round trip of 50 ms. */
export const WINDOW_BYTES = 32 * 1024 * 1024;
const CONNECT_MS_MAX = 4_000;

/** The head of a request. Its grant decides which verbs a stream serves. */
export type Request =
  /** The first of each stream. */
  | { readonly verb: "redeem"; readonly grant: string }
  /** A block of a tree; no data if the node lacks it. `check` verifies it first, and `await` waits while it is on its way. */
  | { readonly verb: "get" | "check" | "await"; readonly digest: string }
  /** The bytes of a `Journal` from this offset on. */
  | { readonly verb: "journal"; readonly journal: string; readonly offset: number }
  /** For an upload. `has` answers with a byte if the node has the block. `put` carries it. */
  | { readonly verb: "has" | "put"; readonly digest: string; readonly isCompressed?: boolean }
  /** Ends an upload. It carries the digests of the manifest's blocks, as JSON. */
  | { readonly verb: "finish" }
  /** The next files as JSON; no data after the last. */
  | { readonly verb: "list" }
  /** The next block of those files' manifest; no data after the last. */
  | { readonly verb: "manifest" }
  /** Bytes of a file, within one block. With `version`, a job's file is refused in any other. */
  | {
      readonly verb: "read";
      readonly path: string;
      readonly offset: number;
      readonly length: number;
      readonly version?: string | undefined;
    };

/** A node's permission to open one stream. */
export interface Grant {
  readonly node: string;
  readonly address: string;
  readonly grant: string;
}

export interface StreamOptions {
  readonly credentials: SecureContextOptions;
  readonly signal: AbortSignal;
  readonly throttles?: Throttles | undefined;
  readonly stallMs?: number;
}

/** The dialling end of a mutual TLS stream to a transfer process, which answers requests in order. */
export class TransferStream {
  readonly node: string;
  readonly #socket: TLSSocket;
  readonly #frames: Frames;
  readonly #waiting: PromiseWithResolvers<Buffer>[] = [];
  #sent: Promise<unknown>;
  #fault: Interrupted | null = null;

  constructor(
    { node, address, grant }: Grant,
    { credentials, signal, throttles, stallMs = STALL_MS_MAX }: StreamOptions,
  ) {
    signal.throwIfAborted();
    this.node = node;
    const [, lane] = grant.split(".");
    const target = { node, address, servername: (lane ? `lane${lane}.` : "") + TRANSFER_SERVER_NAME };
    const socket = dialStream(target, credentials, (bytes) => this.#frames.receive(bytes));
    this.#socket = socket.setTimeout(CONNECT_MS_MAX);
    this.#frames = new Frames(socket, (frame) => this.#answer(frame), throttles);
    const cancel = (): void => this.close();
    signal.addEventListener("abort", cancel);
    socket.on("connect", () => socket.setTimeout(stallMs));
    socket.on("timeout", () => {
      if (this.#waiting.length > 0) this.close(`no data received for ${(socket.timeout ?? 0) / 1_000} s`);
    });
    socket.on("error", (error: Error) => this.close(error.message));
    socket.on("close", () => {
      signal.removeEventListener("abort", cancel);
      this.close("it closed the connection");
    });
    this.#sent = new Promise((resolve) => socket.once("secureConnect", resolve));
    this.request({ verb: "redeem", grant }).catch((error: unknown) => this.close((error as Error).message));
  }

  /**
   * Resolves with a buffer from `takeBuffer`. Rejects with the node's own error, or with `Interrupted`. A caller that gives up
   * may leave its other requests unawaited.
   */
  request(head: Request, data = NO_DATA): Promise<Buffer> {
    const reply = Promise.withResolvers<Buffer>();
    reply.promise.catch(() => undefined);
    if (this.#fault === null) {
      this.#waiting.push(reply);
      this.#sent = this.#sent.then(() => this.#frames.send({ head, data }));
    } else reply.reject(this.#fault);
    return reply.promise;
  }

  /** Grows while the node answers, also within a block. */
  get bytesReceived(): number {
    return this.#socket.bytesRead;
  }

  close(why = "the transfer was cancelled"): void {
    this.#fault ??= new Interrupted(`node ${this.node}: ${why}`);
    this.#socket.destroy();
    for (const { reject } of this.#waiting.splice(0)) reject(this.#fault);
  }

  /** The head of a reply is null, or a fault. */
  #answer({ head, data }: Frame): void {
    const reply = this.#waiting.shift();
    if (head === null) reply?.resolve(data);
    else reply?.reject(toError(head as Fault));
  }
}

/** Opens a mutual TLS stream to a process behind a daemon's port. The bytes of `onBytes` are valid only during that call. */
export function dialStream(
  { node, address, servername }: Omit<Grant, "grant"> & { readonly servername: string },
  credentials: SecureContextOptions,
  onBytes: (bytes: Buffer) => void,
): TLSSocket {
  // With `onread`, Node allocates no buffer for each TLS record.
  const buffer = Buffer.allocUnsafe(65_536);
  const callback = (bytes: number): void => onBytes(buffer.subarray(0, bytes));
  const options = { ...credentials, ...parseAddress(address), onread: { buffer, callback } };
  return connect({
    ...options,
    ciphers: "TLS_AES_128_GCM_SHA256",
    servername,
    checkServerIdentity: (_, certificate) => checkServerIdentity(`${node}.daemon.gpumesh`, certificate),
  }).setNoDelay();
}
