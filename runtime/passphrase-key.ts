import { createPrivateKey, createPublicKey, randomBytes, scrypt, type KeyObject } from "node:crypto";

/** Encrypts for the holder of a passphrase, and decrypts nothing. Both fields are base64url. */
export interface PassphraseKey {
  readonly salt: string;
  /** X25519. */
  readonly publicKey: string;
}

/** A guess takes 128 MiB of memory. Existing backups depend on these values. */
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 2 ** 28 };
/** The DER before the 32 bytes of an X25519 private key (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b656e04220420", "hex");

export async function newPassphraseKey(passphrase: string): Promise<PassphraseKey> {
  const salt = randomBytes(16).toString("base64url");
  return { salt, publicKey: encodePublicKey(createPublicKey(await derivePrivateKey(passphrase, salt))) };
}

export async function derivePrivateKey(passphrase: string, salt: string): Promise<KeyObject> {
  const seed = await new Promise<Buffer>((resolve, reject) => {
    // Systems differ in whether they store an accented letter as one character or two.
    scrypt(passphrase.normalize("NFKC"), salt, 32, SCRYPT, (error, key) =>
      error ? reject(error) : resolve(key),
    );
  });
  return createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: "der", type: "pkcs8" });
}

export function encodePublicKey(key: KeyObject): string {
  return key.export({ format: "jwk" }).x ?? "";
}

export function decodePublicKey(x: string): KeyObject {
  return createPublicKey({ key: { kty: "OKP", crv: "X25519", x }, format: "jwk" });
}
