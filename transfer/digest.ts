import { hash } from "node:crypto";
import { createRequire } from "node:module";
import { hasErrorCode } from "../runtime/errors.ts";

/** New blocks of files have BLAKE3, and stored ones may have SHA-256. Manifests, and so the ids of trees, always have SHA-256. */
export type HashName = "sha256" | "blake3";

/** In hexadecimal, with this before one of BLAKE3. */
const BLAKE3_PREFIX = "b3";
const HEX_LENGTH = 64;

let blake3: ((data: Uint8Array) => string) | undefined;

/** Comes before the first use of BLAKE3. Without the native build, as on a laptop, it loads one in WebAssembly. */
export async function loadBlake3(): Promise<void> {
  if (blake3 !== undefined) return;
  try {
    const name = `@napi-rs/blake-hash-${process.platform}-${process.arch}-gnu`;
    const native = createRequire(import.meta.url)(name) as { blake3(data: Uint8Array): Buffer };
    blake3 = (data) => native.blake3(data).toString("hex");
  } catch (error) {
    if (!hasErrorCode(error, "MODULE_NOT_FOUND", "ERR_DLOPEN_FAILED")) throw error;
    const { createBLAKE3 } = await import("hash-wasm");
    const hasher = await createBLAKE3();
    blake3 = (data) => hasher.init().update(data).digest();
  }
}

export function digestBlock(data: Uint8Array, name: HashName = "sha256"): string {
  if (name === "sha256") return hash(name, data);
  if (blake3 === undefined) throw new Error("BLAKE3 is not loaded");
  return BLAKE3_PREFIX + blake3(data);
}

export function hasDigest(data: Uint8Array, digest: string): boolean {
  return digestBlock(data, digest.length > HEX_LENGTH ? "blake3" : "sha256") === digest;
}

export function isBlockDigest(text: string): boolean {
  return /^(?:b3)?[0-9a-f]{64}$/.test(text);
}
