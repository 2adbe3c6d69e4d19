import {
  createCipheriv,
  createDecipheriv,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from "node:crypto";
import { createReadStream } from "node:fs";
import { pipeline } from "node:stream";
import { createGunzip, createGzip } from "node:zlib";
import {
  decodePublicKey,
  derivePrivateKey,
  encodePublicKey,
  type PassphraseKey,
} from "../../runtime/passphrase-key.ts";
import { FORMAT } from "../../model/format.ts";

/*
 * A backup file is the line `gpumesh-backup FORMAT SALT EPHEMERAL-KEY CHECK`, then JSON lines in gzip under AES-256-GCM,
 * then the tag, which covers the first line too. The cipher's key is agreed between a key pair made for this file and
 * that of the passphrase. CHECK tells a wrong passphrase from a damaged file.
 */
const MAGIC = "gpumesh-backup ";
const HEADER = /^gpumesh-backup \d+ ([-\w]{22}) ([-\w]{43}) ([-\w]{22})\n/;
const HEADER_BYTES_MAX = 256;
const TAG_BYTES = 16;
/** Each write to gzip is a trip to another thread, so lines are gathered. */
const BATCH_CHARACTERS = 65_536;

/** The file cannot be restored. The message is for the operator. */
export class BackupError extends Error {}

export async function* encryptBackup(
  documents: AsyncIterable<object>,
  { salt, publicKey }: PassphraseKey,
  format: number,
): AsyncGenerator<Buffer> {
  const ephemeral = generateKeyPairSync("x25519");
  const { key, nonce, check } = agree(ephemeral.privateKey, publicKey);
  const header = Buffer.from(`${MAGIC}${format} ${salt} ${encodePublicKey(ephemeral.publicKey)} ${check}\n`);
  const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(header);
  yield header;
  // An error destroys the last stream, which ends the loop with it.
  const packed: AsyncIterable<Buffer> = pipeline(toLines(documents), createGzip(), () => undefined);
  for await (const chunk of packed) yield cipher.update(chunk);
  yield Buffer.concat([cipher.final(), cipher.getAuthTag()]);
}

/** The JSON lines of a backup, once the whole file is verified. It asks for no passphrase for a file that it cannot read. */
export async function* decryptBackup(
  path: string,
  passphrase: () => Promise<string>,
): AsyncGenerator<string> {
  const bytes = await readBackup(path);
  const damaged = new BackupError(`${path} is truncated or damaged: copy it again, or take another backup`);
  const [header, salt = "", ephemeral = "", expected] =
    HEADER.exec(bytes.toString("latin1", 0, HEADER_BYTES_MAX)) ?? [];
  if (header === undefined || bytes.length < header.length + TAG_BYTES) throw damaged;
  const { key, nonce, check } = agree(await derivePrivateKey(await passphrase(), salt), ephemeral);
  if (check !== expected)
    throw new BackupError(
      `wrong passphrase for ${path}: enter the passphrase that the backup was created with`,
    );
  const decipher = createDecipheriv("aes-256-gcm", key, nonce)
    .setAAD(Buffer.from(header))
    .setAuthTag(bytes.subarray(-TAG_BYTES));
  const packed = decipher.update(bytes.subarray(header.length, -TAG_BYTES));
  try {
    decipher.final();
  } catch {
    throw damaged;
  }
  // Not readline, which also splits at the U+2028 that JSON leaves in strings.
  let rest = "";
  for await (const text of createGunzip().end(packed).setEncoding("utf8") as AsyncIterable<string>) {
    const lines = text.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    yield* lines;
  }
}

/** Refuses another kind of file after its first bytes, however large it is. */
async function readBackup(path: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of (path === "-"
    ? process.stdin
    : createReadStream(path)) as AsyncIterable<Buffer>) {
    if (chunks.push(chunk) > 1) continue;
    if (!MAGIC.startsWith(chunk.toString("latin1", 0, MAGIC.length)))
      throw new BackupError(
        `${path} is not a backup: give a file written by gpumesh mesh backup (decompress it first, if needed)`,
      );
    const format = Number.parseInt(chunk.toString("latin1", MAGIC.length, HEADER_BYTES_MAX), 10);
    if (format > FORMAT)
      throw new BackupError(
        `${path} is from a newer gpumesh (format ${format}; this version reads format ${FORMAT}): upgrade this machine first`,
      );
  }
  return Buffer.concat(chunks);
}

function agree(privateKey: KeyObject, publicKey: string): { key: Buffer; nonce: Buffer; check: string } {
  const secret = diffieHellman({ privateKey, publicKey: decodePublicKey(publicKey) });
  const bytes = Buffer.from(hkdfSync("sha256", secret, "", "gpumesh backup", 60));
  return {
    key: bytes.subarray(0, 32),
    nonce: bytes.subarray(32, 44),
    check: bytes.toString("base64url", 44),
  };
}

async function* toLines(documents: AsyncIterable<object>): AsyncGenerator<string> {
  let batch = "";
  for await (const document of documents) {
    batch += `${JSON.stringify(document)}\n`;
    if (batch.length < BATCH_CHARACTERS) continue;
    yield batch;
    batch = "";
  }
  yield batch;
}
