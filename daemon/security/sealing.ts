import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";
import { formerKeys, type MeshKeys } from "../../model/secrets/ca-rotation.ts";

/** The owner and the name of a sealed value. It can only be opened with the same owner and name. */
export interface Label {
  /** The id of the request that brought the value, or `KEPT_OWNER`. */
  readonly owner: string;
  readonly name: string;
}

/** The owner of the secrets that the mesh itself keeps. Every request id is longer. */
export const KEPT_OWNER = "mesh";
/** The owner of the destinations of notifications. */
export const SUBSCRIPTION_OWNER = "events";

/** The owner of a job's secrets. The jobs of an array share those of the request that submitted them all. */
export function ownerOfJob(requestId: string): string {
  return requestId.split("/", 1)[0] ?? "";
}

const ALGORITHM = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * Encrypts a text so that it can be read only with the authority's private key. Returns nonce, tag and ciphertext in
 * base64. The length of the text remains visible.
 */
export function seal(authorityKeyPem: string, label: Label, text: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(ALGORITHM, keyOf(authorityKeyPem), nonce).setAAD(bytesOf(label));
  const sealed = [cipher.update(text, "utf8"), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...sealed]).toString("base64");
}

/** Returns null if the value was not sealed with this key and label, or has been changed since. */
export function unseal(authorityKeyPem: string, label: Label, sealed: string): string | null {
  const bytes = Buffer.from(sealed, "base64");
  if (bytes.length < NONCE_BYTES + TAG_BYTES) return null;
  const decipher = createDecipheriv(ALGORITHM, keyOf(authorityKeyPem), bytes.subarray(0, NONCE_BYTES))
    .setAAD(bytesOf(label))
    .setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
  try {
    const text = decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES));
    return Buffer.concat([text, decipher.final()]).toString("utf8");
  } catch {
    return null;
  }
}

/** As `unseal`, with the mesh's key or a former one. */
export function unsealInMesh(keys: MeshKeys | null, label: Label, sealed: string): string | null {
  if (keys === null) return null;
  for (const key of [keys.authority.privateKeyPem, ...formerKeys(keys)]) {
    const text = unseal(key, label, sealed);
    if (text !== null) return text;
  }
  return null;
}

/** Nearly all values have one of the two newest keys, and a job may have thousands of secrets. */
let derived: readonly { readonly from: string; readonly key: Uint8Array }[] = [];

function keyOf(authorityKeyPem: string): Uint8Array {
  const known = derived.find(({ from }) => from === authorityKeyPem);
  if (known !== undefined) return known.key;
  const key = new Uint8Array(hkdfSync("sha256", authorityKeyPem, "", "gpumesh secrets", 32));
  derived = [{ from: authorityKeyPem, key }, ...derived.slice(0, 1)];
  return key;
}

function bytesOf({ owner, name }: Label): Buffer {
  return Buffer.from(JSON.stringify([owner, name]), "utf8");
}
