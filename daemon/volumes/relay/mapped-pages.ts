import { crc32 } from "node:zlib";
import { JOURNAL, LOG_FILE, READER_TABLE } from "../observers/file-names.ts";
import {
  BODY_AT,
  buildPacket,
  encodeField,
  FLAG,
  ID_AT,
  LENGTH_AT,
  OFFSET_AT,
  PAGE_BYTES,
  readHead,
  TYPE,
  TYPE_AT,
  WRITTEN_AT,
  type Packet,
} from "../sftp/packets.ts";
import type { OpenFile } from "./open-files.ts";
import type { RelayContext } from "./relay-context.ts";

/** A mount's newest pages that are remembered: 256 MiB of files. */
const PAGES_MIN = 65_536;
const WIPED_MAX = 16;
const ACCESS = FLAG.read | FLAG.write | FLAG.append | FLAG.truncate;

/** An inode that the mount has open to read and write, without having truncated it. */
interface Mappable {
  /** Names its pages, until the mount closes it. */
  readonly key: number;
  readonly files: Set<OpenFile>;
  /** The offsets of some bytes that the mount has wiped. */
  readonly wiped: number[];
  /** Its newest write; null before the first. */
  lastWrite: Promise<unknown> | null;
}

/**
 * The mounting kernel writes a mapped page back whole, and so wipes what another machine has written into it since it was read.
 * This reports that only where no intent explains it: both have filled different zeros of one page, and the other's are
 * zeros again when the mount closes the file. So it misses an array that did not begin as zeros, and a last page that is not whole.
 *
 * Each reply has one callback, so those run in the order in which sftp-server has used the disk.
 */
export class MappedPages {
  readonly #context: RelayContext;
  readonly #byInode = new Map<string, Mappable>();
  /** The checksum of each page as the mount has last read or written it. */
  #newer = new Map<string, number>();
  #older = new Map<string, number>();
  #keys = 0;

  constructor(context: RelayContext) {
    this.#context = context;
  }

  read(request: Packet, file: OpenFile): void {
    const { forward, ask, answer } = this.#context;
    const mappable = this.#enter(file);
    if (mappable === undefined) return forward(request);
    const remember = (reply: Buffer): Buffer => {
      for (const [at, page] of splitPages(readOffset(request), readData(reply)))
        this.#remember(mappable, at, page);
      return reply;
    };
    answer(ask(request).then(remember));
  }

  write(request: Packet, file: OpenFile): void {
    const { forward, ask, answer } = this.#context;
    const mappable = this.#byInode.get(file.version?.inode ?? "");
    if (mappable === undefined) return forward(request);
    const offset = readOffset(request);
    const end = offset + readHead(request).readUInt32BE(LENGTH_AT);
    const written = splitPages(offset, Buffer.concat(request).subarray(WRITTEN_AT));
    const isCompared =
      this.#enter(file) !== undefined &&
      written.keys().some((at) => this.#recall(mappable, at) !== undefined);
    const compare = (reply: Buffer): void => {
      for (const [at, present] of splitPages(offset, readData(reply))) {
        const [known, page] = [this.#recall(mappable, at), written.get(at)];
        if (page === undefined || known === undefined || known === crc32(present)) continue;
        const within = findWiped(present, page);
        if (within >= 0 && mappable.wiped.length < WIPED_MAX) mappable.wiped.push(at + within);
      }
    };
    const remember = (reply: Buffer): Buffer => {
      for (let at = offset - (offset % PAGE_BYTES); at < end; at += PAGE_BYTES)
        this.#remember(mappable, at, written.get(at));
      return reply;
    };
    const compared = isCompared
      ? ask([buildRead(request, file, offset, end - offset)]).then(compare)
      : undefined;
    const replied = Promise.all([ask(request).then(remember), compared]).then(([reply]) => reply);
    mappable.lastWrite = replied;
    answer(replied);
  }

  /** The close has to wait for the result, if there is one. */
  close(request: Packet, file: OpenFile): Promise<void> | undefined {
    const inode = file.version?.inode ?? "";
    const mappable = this.#byInode.get(inode);
    if (mappable?.files.delete(file) !== true || mappable.files.size > 0) return undefined;
    this.#byInode.delete(inode);
    return mappable.lastWrite?.then(() => this.#checkWiped(request, file, mappable));
  }

  /** Ranks that write the same rows mend each other's. */
  async #checkWiped(request: Packet, file: OpenFile, { wiped }: Mappable): Promise<void> {
    for (const at of wiped) {
      const [byte] = readData(await this.#context.ask([buildRead(request, file, at, 1)]));
      if (byte === 0) return this.#context.report("wipedBytes", file.name);
    }
  }

  #enter(file: OpenFile): Mappable | undefined {
    const { flags, name, version } = file;
    if (version === null || (flags & ACCESS) !== (FLAG.read | FLAG.write)) return undefined;
    if ([JOURNAL, LOG_FILE, READER_TABLE].some((names) => names.test(name))) return undefined;
    const create = (): Mappable => ({ key: this.#keys++, files: new Set(), wiped: [], lastWrite: null });
    const mappable = this.#byInode.getOrInsertComputed(version.inode, create);
    mappable.files.add(file);
    return mappable;
  }

  #recall({ key }: Mappable, at: number): number | undefined {
    return this.#newer.get(`${key} ${at}`) ?? this.#older.get(`${key} ${at}`);
  }

  /** @param page undefined if the mount has written only a part of it */
  #remember({ key }: Mappable, at: number, page: Buffer | undefined): void {
    const name = `${key} ${at}`;
    this.#older.delete(name);
    if (page === undefined) this.#newer.delete(name);
    else this.#newer.set(name, crc32(page));
    if (this.#newer.size >= PAGES_MIN) [this.#older, this.#newer] = [this.#newer, new Map<string, number>()];
  }
}

/** The first byte that the page turns into a zero. -1 for none, and for a page that is cleared, or has other contents altogether. */
function findWiped(present: Buffer, page: Buffer): number {
  const isFilling =
    page.some(Boolean) && page.every((byte, at) => byte === 0 || present[at] === 0 || byte === present[at]);
  return isFilling ? page.findIndex((byte, at) => byte === 0 && present[at] !== 0) : -1;
}

/** The whole pages among bytes that begin at this offset of a file, by their offsets. */
function splitPages(offset: number, bytes: Buffer): ReadonlyMap<number, Buffer> {
  const pages = new Map<number, Buffer>();
  for (
    let at = (PAGE_BYTES - (offset % PAGE_BYTES)) % PAGE_BYTES;
    at + PAGE_BYTES <= bytes.length;
    at += PAGE_BYTES
  )
    pages.set(offset + at, bytes.subarray(at, at + PAGE_BYTES));
  return pages;
}

function readOffset(request: Packet): number {
  return Number(readHead(request).readBigUInt64BE(OFFSET_AT));
}

/** Empty for an error, and at the end of the file. */
function readData(reply: Buffer): Buffer {
  return reply.subarray(reply[TYPE_AT] === TYPE.data ? BODY_AT + 4 : reply.length);
}

/** A read on the occasion of that request. sshfs counts its ids, so it uses none that is half their range away. */
function buildRead(occasion: Packet, { handle }: OpenFile, offset: number, bytes: number): Buffer {
  const id = readHead(occasion).readUInt32BE(ID_AT) ^ (2 ** 31);
  return buildPacket(
    TYPE.read,
    id,
    encodeField(handle),
    Math.floor(offset / 2 ** 32),
    offset % 2 ** 32,
    bytes,
  );
}
