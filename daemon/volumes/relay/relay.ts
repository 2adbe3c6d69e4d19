import { setMaxListeners } from "node:events";
import { Transform, Writable, type Readable } from "node:stream";
import {
  BODY_AT,
  HANDLE_AT,
  ID_AT,
  readHead,
  readStatus,
  readString,
  RENAME,
  splitPackets,
  STATUS,
  TYPE,
  TYPE_AT,
  type Packet,
} from "../sftp/packets.ts";
import { writeSoon } from "../sftp/session.ts";
import { Appends } from "./appends.ts";
import { Databases } from "./databases.ts";
import { LockFiles } from "./lock-files.ts";
import { MappedPages } from "./mapped-pages.ts";
import { OpenFiles, type OpenFile } from "./open-files.ts";
import type { RelayContext } from "./relay-context.ts";
import { Versions } from "./versions.ts";

export interface RelayOptions extends Pick<RelayContext, "cwd" | "untilWritable" | "report"> {
  /** As for `LockFiles`. */
  readonly asJob: readonly string[];
  /** As for `Databases`. */
  readonly readyMark: string;
  /** Sees the requests as sftp-server gets them. */
  readonly onRequest: (bytes: Buffer) => void;
}

/**
 * Stands in for the sftp-server of a working directory, so that a mount gets right bytes or an error. It speaks plain SFTP on both
 * sides, and needs nothing from the mounting node. A malformed packet is an error of `stdout`.
 */
export class Relay {
  readonly stdin: Writable;
  readonly stdout: Transform;
  readonly #context: RelayContext;
  readonly #over = new AbortController();
  readonly #asked = new Map<number, PromiseWithResolvers<Buffer>>();
  readonly #files = new OpenFiles();
  readonly #versions: Versions;
  readonly #appends: Appends;
  readonly #pages: MappedPages;

  constructor(
    server: { readonly stdin: Writable; readonly stdout: Readable },
    { asJob, readyMark, onRequest, ...options }: RelayOptions,
  ) {
    let isFull = false;
    const forward = (request: Packet): void => {
      for (const piece of request) {
        onRequest(piece);
        isFull = !writeSoon(server.stdin, piece);
      }
    };
    const context: RelayContext = {
      ...options,
      signal: this.#over.signal,
      forward,
      ask: (request) => {
        const reply = Promise.withResolvers<Buffer>();
        if (this.#over.signal.aborted) return Promise.reject(this.#over.signal.reason as Error);
        this.#asked.set(readHead(request).readUInt32BE(ID_AT), reply);
        forward(request);
        return reply.promise;
      },
      answer: (work) => void work.then((reply) => this.#reply([reply]), this.#fail),
    };
    setMaxListeners(0, context.signal);
    this.#context = context;
    const [locks, databases] = [new LockFiles(context, asJob), new Databases(context, readyMark)];
    this.#versions = new Versions(context, this.#files, locks, databases);
    this.#pages = new MappedPages(context);
    this.#appends = new Appends(context, this.#files, this.#guard(this.#takeRequest));
    const takeRequests = this.#guard(splitPackets((request) => this.#appends.take(request)));
    const takeReplies = this.#guard(splitPackets(this.#takeReply));
    server.stdin.on("error", () => undefined);
    this.stdin = new Writable({
      write: (bytes: Buffer, _, done) => {
        takeRequests(bytes);
        if (isFull && server.stdin.writableNeedDrain) server.stdin.once("drain", done);
        else done();
      },
      final: (done) => {
        this.#appends.flush();
        server.stdin.end();
        done();
      },
    });
    this.stdout = server.stdout.pipe(
      new Transform({
        transform: (bytes: Buffer, _, done) => {
          takeReplies(bytes);
          done();
        },
      }),
      { end: false },
    );
  }

  /** Frees the locks and files of a session that is over. */
  close(): void {
    this.#over.abort();
    for (const { reject } of this.#asked.values()) reject(this.#over.signal.reason);
    for (const file of this.#files.list()) {
      this.#forget(file);
      file.release();
    }
  }

  readonly #takeRequest = (request: Packet): void => {
    const { forward, answer } = this.#context;
    const head = readHead(request);
    const type = head[TYPE_AT];
    const hasHandle = type === TYPE.fstat || type === TYPE.close || type === TYPE.read || type === TYPE.write;
    const file = hasHandle ? this.#files.get(head.readUInt32BE(HANDLE_AT)) : undefined;
    if (this.#over.signal.aborted) return;
    if (type === TYPE.open) answer(this.#versions.open(Buffer.concat(request)));
    else if (type === TYPE.lstat) answer(this.#versions.lstat(Buffer.concat(request)));
    else if (type === TYPE.extended) answer(this.#extend(Buffer.concat(request)));
    else if (file === undefined) forward(request);
    else if (type === TYPE.read) this.#pages.read(request, file);
    else if (type === TYPE.write) this.#pages.write(request, file);
    else if (type === TYPE.fstat) answer(this.#versions.fstat(Buffer.concat(request), file));
    else answer(this.#close(request, file));
  };

  readonly #takeReply = (reply: Packet): void => {
    const id = readHead(reply).readUInt32BE(ID_AT);
    const asked = this.#asked.get(id);
    this.#asked.delete(id);
    if (asked === undefined) this.#reply(reply);
    else asked.resolve(Buffer.concat(reply));
  };

  #reply(reply: Packet): void {
    for (const piece of reply) this.stdout.push(piece);
  }

  /** A lock passes on only after the requests before its close have reached the disk. */
  async #close(request: Packet, file: OpenFile): Promise<Buffer> {
    this.#forget(file);
    try {
      const checked = this.#pages.close(request, file);
      if (checked !== undefined) await checked;
      return await this.#context.ask(request);
    } finally {
      file.release();
    }
  }

  #forget(file: OpenFile): void {
    this.#files.remove(file);
    this.#appends.close(file);
  }

  /** A node that replaces its own open file is safe: libfuse first renames that file (hide_node). */
  async #extend(request: Buffer): Promise<Buffer> {
    const reply = await this.#context.ask([request]);
    const extension = readString(request, BODY_AT);
    if (extension.text !== RENAME || readStatus(reply) !== STATUS.ok) return reply;
    const from = readString(request, extension.end, "latin1");
    this.#files.rename(from.text, readString(request, from.end, "latin1").text);
    return reply;
  }

  /** The other sessions of this process go on. */
  #guard<T>(take: (input: T) => void): (input: T) => void {
    return (input) => {
      try {
        take(input);
      } catch (error) {
        this.#fail(error);
      }
    };
  }

  readonly #fail = (error: unknown): void => {
    if (!this.#over.signal.aborted) this.stdout.destroy(new Error("cannot relay SFTP", { cause: error }));
  };
}
