import { once } from "node:events";
import { checkServerIdentity, connect, type SecureContextOptions, type TLSSocket } from "node:tls";
import { DamagedBlock, type StoredTree } from "../trees/block-store.ts";
import { BLOCK_BYTES } from "../trees/manifest.ts";

/*
 * One mutual TLS stream for each transfer, which the receiver dials. It sends lines: first its grant, then `get DIGEST`, or
 * `check DIGEST` if the block has come damaged before. The sender answers each request in order, with a length of 4 bytes and
 * the block. The length is 0 if it lacks the block.
 */

/** A transfer fails when nothing has moved for this long. */
export const STALL_MS_MAX = 30_000;
const LINE_LENGTH_MAX = 128;
const LENGTH_BYTES = 4;

/** A node that has granted a transfer. */
export interface BlockSource {
  readonly node: string;
  readonly host: string;
  readonly port: number;
  /** Selects the transfer process at the node's port. */
  readonly serverName: string;
  /** The name that its certificate must have. */
  readonly certificateName: string;
  readonly grant: string;
}

/**
 * Answers a receiver's requests until it hangs up.
 *
 * @param redeem gives the tree for a grant; null if the grant is not valid
 */
export async function sendBlocks(
  socket: TLSSocket,
  redeem: (grant: string) => StoredTree | null,
): Promise<void> {
  const buffer = Buffer.allocUnsafe(LENGTH_BYTES + BLOCK_BYTES);
  let tree: StoredTree | null = null;
  let rest = "";
  for await (const text of socket.setEncoding("latin1") as AsyncIterable<string>) {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > LINE_LENGTH_MAX) return;
    for (const line of lines) {
      if (tree === null) {
        tree = redeem(line);
        if (tree === null) return;
        // The receiver may be busy with other sources for long. The kernel notices if it has died.
        socket.setTimeout(0).setKeepAlive(true, STALL_MS_MAX);
        continue;
      }
      const length = readRequested(tree, line, buffer.subarray(LENGTH_BYTES));
      buffer.writeUInt32BE(length);
      await new Promise((resolve) => socket.write(buffer.subarray(0, LENGTH_BYTES + length), resolve));
    }
  }
}

function readRequested(tree: StoredTree, request: string, buffer: Buffer): number {
  const [verb, digest = ""] = request.split(" ");
  try {
    return (verb === "check" ? tree.read(digest, buffer) : tree.readUnchecked(digest, buffer)).length;
  } catch (error) {
    if (error instanceof DamagedBlock) return 0;
    throw error;
  }
}

/** The receiver's end of a stream. */
export class BlockStream {
  readonly node: string;
  readonly #socket: TLSSocket;
  readonly #secure: Promise<unknown>;
  readonly #buffer = Buffer.allocUnsafe(LENGTH_BYTES + BLOCK_BYTES);
  #used = 0;
  readonly #waiting: ((block: Buffer | null) => void)[] = [];
  #fault: string | null = null;

  constructor(source: BlockSource, credentials: SecureContextOptions) {
    this.node = source.node;
    // With `onread`, Node allocates no buffer for each TLS record.
    const piece = Buffer.allocUnsafe(65_536);
    const onread = { buffer: piece, callback: (bytes: number) => this.#take(piece.subarray(0, bytes)) };
    const options = { ...credentials, host: source.host, port: source.port, onread };
    this.#socket = connect({
      ...options,
      servername: source.serverName,
      checkServerIdentity: (_, certificate) => checkServerIdentity(source.certificateName, certificate),
    });
    this.#socket.setNoDelay().setTimeout(STALL_MS_MAX);
    this.#socket.on("timeout", () => {
      if (this.#waiting.length > 0) this.close(`it sent nothing for ${STALL_MS_MAX / 1_000} s`);
    });
    this.#socket.on("error", (error: Error) => this.close(error.message));
    this.#socket.on("close", () => this.close("it closed the connection"));
    this.#secure = once(this.#socket, "secureConnect").catch(() => undefined);
    this.#send(source.grant);
  }

  /** Why the stream has ended; null while it is open. */
  get fault(): string | null {
    return this.#fault;
  }

  /** @param use gets null if the block does not come; its bytes are valid only during the call */
  request<T>(verb: "get" | "check", digest: string, use: (block: Buffer | null) => T): Promise<T> {
    if (this.#fault !== null) return Promise.try(use, null);
    this.#send(`${verb} ${digest}`);
    return new Promise((resolve) => this.#waiting.push((block) => resolve(Promise.try(use, block))));
  }

  close(why: string): void {
    this.#fault ??= why;
    this.#socket.destroy();
    for (const answer of this.#waiting.splice(0)) answer(null);
  }

  #send(line: string): void {
    void this.#secure.then(() => this.#socket.write(`${line}\n`));
  }

  #take(piece: Buffer): boolean {
    const end = (): number => LENGTH_BYTES + (this.#used < LENGTH_BYTES ? 0 : this.#buffer.readUInt32BE());
    for (let at = 0; at < piece.length && this.#fault === null;) {
      const copied = piece.copy(this.#buffer, this.#used, at, at + end() - this.#used);
      at += copied;
      this.#used += copied;
      if (end() > this.#buffer.length) this.close("it sent a block that is too long");
      if (this.#used < end()) continue;
      const block = this.#buffer.subarray(LENGTH_BYTES, this.#used);
      this.#used = 0;
      this.#waiting.shift()?.(block.length === 0 ? null : block);
    }
    return true;
  }
}
