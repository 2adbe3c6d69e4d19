import {
  buildStatus,
  FLAG,
  HANDLE_AT,
  ID_AT,
  LENGTH_AT,
  OFFSET_AT,
  PAGE_BYTES,
  readHead,
  readStatus,
  TYPE,
  TYPE_AT,
  WRITTEN_AT,
  type Packet,
} from "../sftp/packets.ts";
import type { OpenFile, OpenFiles } from "./open-files.ts";
import type { RelayContext } from "./relay-context.ts";

/** The `max_write` of the mount. */
const WRITE_BYTES_MAX = 65_536;
/** sshfs sends the second part without waiting for a reply to the first. */
const JOIN_MS_MAX = 200;
const NEWLINE = 0x0a;

interface Extent {
  readonly offset: number;
  readonly bytes: number;
}

interface Append extends Extent {
  readonly file: OpenFile;
  readonly request: Packet;
  readonly id: number;
}

/** What one mount has appended to an inode since it opened it. */
interface Appended {
  /** The size that the file has if no other node appends. */
  ownSize: bigint;
  /** The last request, if the program's write may go on after it. */
  part: Extent | null;
  wasCut: boolean;
  readonly files: Set<OpenFile>;
}

/**
 * The mounting kernel cuts a write that begins inside a page where that page ends, and at `max_write` (fuse_fill_write_pages
 * in Linux). Another node's append could land in the cut. This joins the first kind again, and reports a file that has both a cut
 * and another writer. It misses a cut that the kernel makes because the program's buffer is not in memory.
 */
export class Appends {
  readonly #context: RelayContext;
  readonly #files: OpenFiles;
  readonly #next: (request: Packet) => void;
  readonly #byInode = new Map<string, Appended>();
  /** A first part, and the requests that have arrived since. */
  #held: { readonly append: Append; readonly later: Packet[]; readonly timer: NodeJS.Timeout } | null = null;

  /** @param next takes the requests that are no appends, in their order */
  constructor(context: RelayContext, files: OpenFiles, next: (request: Packet) => void) {
    this.#context = context;
    this.#files = files;
    this.#next = next;
  }

  take(request: Packet): void {
    const append = this.#parse(request);
    const first = this.#held?.append;
    if (first !== undefined) {
      const isRest = append?.file === first.file && append.offset === first.offset + first.bytes;
      if (isRest) this.flush(append);
      else this.#held?.later.push(request);
    } else if (append === null) this.#next(request);
    else if (mayGoOn(append) && append.bytes < WRITE_BYTES_MAX - PAGE_BYTES) this.#hold(append);
    else this.#send(append);
  }

  /** Sends the part that waits, if any. */
  flush(rest?: Append): void {
    if (this.#held === null) return;
    const { append, later, timer } = this.#held;
    this.#held = null;
    clearTimeout(timer);
    this.#send(append, rest);
    for (const request of later) this.take(request);
  }

  /** To be called before the file's version is released. */
  close(file: OpenFile): void {
    const inode = file.version?.inode ?? "";
    const appended = this.#byInode.get(inode);
    if (appended?.files.delete(file) !== true) return;
    this.#check(file, appended);
    if (appended.files.size === 0) this.#byInode.delete(inode);
  }

  #parse(request: Packet): Append | null {
    const head = readHead(request);
    const file = head[TYPE_AT] === TYPE.write ? this.#files.get(head.readUInt32BE(HANDLE_AT)) : undefined;
    if (file === undefined || (file.flags & FLAG.append) === 0) return null;
    const [id, bytes] = [head.readUInt32BE(ID_AT), head.readUInt32BE(LENGTH_AT)];
    return { file, request, id, offset: Number(head.readBigUInt64BE(OFFSET_AT)), bytes };
  }

  #hold(append: Append): void {
    const { untilWritable, signal } = this.#context;
    const giveUp = async (): Promise<void> => {
      await untilWritable();
      if (this.#held?.append === append && !signal.aborted) this.flush();
    };
    this.#held = { append, later: [], timer: setTimeout(() => void giveUp(), JOIN_MS_MAX) };
  }

  #send(first: Append, rest?: Append): void {
    const { forward, ask, answer } = this.#context;
    this.#count(first, rest ?? first);
    if (rest === undefined) return forward(first.request);
    const joined = Buffer.concat([...first.request, Buffer.concat(rest.request).subarray(WRITTEN_AT)]);
    joined.writeUInt32BE(joined.length - TYPE_AT);
    joined.writeUInt32BE(first.bytes + rest.bytes, LENGTH_AT);
    const replied = ask([joined]);
    answer(replied);
    answer(replied.then((reply) => buildStatus(rest.id, readStatus(reply))));
  }

  #count({ file, offset, bytes }: Append, last: Append): void {
    if (file.version === null) return;
    const appended = this.#byInode.get(file.version.inode) ?? {
      ownSize: file.version.look().size,
      part: null,
      wasCut: false,
      files: new Set(),
    };
    this.#byInode.set(file.version.inode, appended);
    appended.files.add(file);
    appended.wasCut ||= appended.part !== null && continues(appended.part, { offset, bytes });
    appended.part = mayGoOn(last) ? { offset: last.offset, bytes: last.bytes } : null;
    this.#check(file, appended);
    appended.ownSize += BigInt(last.offset + last.bytes - offset);
  }

  #check({ name, version }: OpenFile, { wasCut, ownSize }: Appended): void {
    if (wasCut && (version?.look().size ?? 0n) > ownSize) this.#context.report("torn", name);
  }
}

/** A cut between two lines does no harm. */
function mayGoOn({ request, offset, bytes }: Append): boolean {
  const endsPage = offset % PAGE_BYTES > 0 && (offset + bytes) % PAGE_BYTES === 0;
  return (endsPage || bytes === WRITE_BYTES_MAX) && request.at(-1)?.at(-1) !== NEWLINE;
}

/** Records of one size end with a page now and then, but no page ends in the exact middle of one. */
function continues(part: Extent, next: Extent): boolean {
  const isNextRecord = next.bytes === part.bytes && part.bytes < WRITE_BYTES_MAX;
  return next.offset === part.offset + part.bytes && !isNextRecord;
}
