/** The packets and flags of draft-ietf-secsh-filexfer-02. */
export const TYPE = {
  open: 3,
  close: 4,
  read: 5,
  write: 6,
  lstat: 7,
  fstat: 8,
  opendir: 11,
  readdir: 12,
  mkdir: 14,
  stat: 17,
  status: 101,
  handle: 102,
  data: 103,
  name: 104,
  attributes: 105,
  extended: 200,
};
export const FLAG = { read: 0x01, write: 0x02, append: 0x04, create: 0x08, truncate: 0x10, exclusive: 0x20 };
/**
 * `failure` stands for EIO, ENOSPC, EEXIST and most others (errno_to_portable in OpenSSH's sftp-server.c). sshfs turns
 * `badMessage` into EBADMSG, which no program takes for a missing or forbidden file.
 */
export const STATUS = { ok: 0, noSuchFile: 2, failure: 4, badMessage: 5 };
export const [TYPE_AT, ID_AT, BODY_AT] = [4, 5, 9];
/** OpenSSH's handles are strings of four bytes (handle_to_string). */
export const [HANDLE_AT, OFFSET_AT, LENGTH_AT, WRITTEN_AT] = [13, 17, 25, 29];
export const RENAME = "posix-rename@openssh.com";
/** Each page size of Linux is a multiple of this. */
export const PAGE_BYTES = 4_096;
/** SFTP_MAX_MSG_LENGTH of OpenSSH. */
export const PACKET_BYTES_MAX = 262_144;

/** In the pieces in which it has arrived, so that the contents of files are not copied. */
export type Packet = readonly Buffer[];

/** Takes a stream in any pieces, and throws for an impossible length. */
export function splitPackets(onPacket: (packet: Packet) => void): (bytes: Buffer) => void {
  let pieces: Buffer[] = [];
  let bytesWanted = 0;
  return (bytes) => {
    for (let rest = bytes; rest.length > 0;) {
      if (bytesWanted === 0) {
        if (pieces.length > 0) rest = Buffer.concat([...pieces.splice(0), rest]);
        if (rest.length < TYPE_AT) return void pieces.push(rest);
        const length = rest.readUInt32BE();
        if (length === 0 || length > PACKET_BYTES_MAX) throw new Error("the stream is not SFTP");
        bytesWanted = TYPE_AT + length;
      }
      const piece = rest.subarray(0, bytesWanted);
      rest = rest.subarray(piece.length);
      pieces.push(piece);
      if ((bytesWanted -= piece.length) > 0) continue;
      const packet = pieces;
      pieces = [];
      onPacket(packet);
    }
  };
}

/** At least the fields that come before the data of a write. */
export function readHead(packet: Packet): Buffer {
  const [first] = packet;
  return first !== undefined && first.length >= WRITTEN_AT ? first : Buffer.concat(packet, WRITTEN_AT);
}

export function readString(
  packet: Buffer,
  at: number,
  encoding: BufferEncoding = "utf8",
): { readonly text: string; readonly end: number } {
  const start = at + 4;
  const end = start + packet.readUInt32BE(at);
  return { text: packet.toString(encoding, start, end), end };
}

/** A number takes four bytes. A string has one character for each byte, as in Latin-1. */
export function buildPacket(type: number, ...fields: readonly (number | string | Buffer)[]): Buffer {
  return encodeField(Buffer.concat([Buffer.of(type), ...fields.map(encodeField)]));
}

export function buildStatus(id: number, status: number): Buffer {
  return buildPacket(TYPE.status, id, status, "", "");
}

export function encodeField(value: number | string | Buffer): Buffer {
  if (typeof value === "number") return Buffer.of(value >>> 24, value >>> 16, value >>> 8, value);
  const bytes = typeof value === "string" ? Buffer.from(value, "latin1") : value;
  return Buffer.concat([encodeField(bytes.length), bytes]);
}

/** `ok` for a reply that is no status. */
export function readStatus(reply: Buffer): number {
  return reply[TYPE_AT] === TYPE.status ? reply.readUInt32BE(BODY_AT) : STATUS.ok;
}
