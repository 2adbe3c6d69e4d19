import { createHash, createHmac, randomBytes, timingSafeEqual } from "node:crypto";

/**
 * Everything that a new daemon needs to join: which daemon to call, which authority to trust, and a secret to present.
 */
export type JoinToken = {
  /** `host:port` or `[ipv6]:port` of a daemon of the mesh. */
  readonly address: string;
  /** SHA-256 of the authority's SubjectPublicKeyInfo in base64url. It is checked before anything is sent. */
  readonly digest: string;
  /** Identifies the token within the mesh. It is not secret, and appears in lists and in the audit log. */
  readonly id: string;
  /** 128 random bits in base64url. The mesh keeps only its hash. */
  readonly secret: string;
};

export type JoinTokenResult =
  | { readonly kind: "token"; readonly token: JoinToken }
  | { readonly kind: "fault"; readonly message: string };

const VERSION = "gpumesh1";
const TOKEN_CHARACTERS_MAX = 512;
const SECRET_BYTES = 16;
const DIGEST_PATTERN = /^[A-Za-z0-9_-]{43}$/;
const ID_PATTERN = /^[A-Za-z0-9_-]{1,64}$/;
const SECRET_PATTERN = /^[A-Za-z0-9_-]{22}$/;
const ADDRESS_PATTERN =
  /^(?:\[[0-9A-Fa-f:.]+(?:%[A-Za-z0-9._-]+)?\]|[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?):(\d{1,5})$/;

/** `gpumesh1/<host:port>/<digest>/<id>/<secret>`: one word without quotes or spaces, safe in any shell. */
export function formatJoinToken(token: JoinToken): string {
  return [VERSION, token.address, token.digest, token.id, token.secret].join("/");
}

/** Reads what `formatJoinToken` wrote, and ignores white space around it. A fault never contains the secret. */
export function parseJoinToken(text: string): JoinTokenResult {
  const word = text.trim();
  if (word.length > TOKEN_CHARACTERS_MAX)
    return fault(`it is longer than ${TOKEN_CHARACTERS_MAX} characters`);
  const [head, address, digest, id, secret, ...rest] = word.split("/");
  if (head !== VERSION) return fault(`it does not start with "${VERSION}/"`);
  if (
    address === undefined ||
    digest === undefined ||
    id === undefined ||
    secret === undefined ||
    rest.length > 0
  ) {
    return fault("it does not have five parts between slashes, so it was truncated or has extra text");
  }
  if (!isAddress(address)) return fault(`its address ${JSON.stringify(address)} is not host:port`);
  if (!DIGEST_PATTERN.test(digest)) return fault("its third part is not a digest of 43 characters");
  if (!ID_PATTERN.test(id)) return fault("its fourth part is not a token id");
  if (!SECRET_PATTERN.test(secret)) return fault("its last part is not a secret of 22 characters");
  return { kind: "token", token: { address, digest, id, secret } };
}

/** A new secret of 128 random bits, in base64url (22 characters). */
export function newTokenSecret(): string {
  return randomBytes(SECRET_BYTES).toString("base64url");
}

/**
 * The id and the secret of the token that this request creates. A repeated request gets the same ones, whichever daemon
 * answers. Only a holder of the authority's private key can compute them (HMAC-SHA256 as a pseudo-random function).
 */
export function tokenOfRequest(
  authorityKeyPem: string,
  request: { readonly user: string; readonly requestId: string },
): Pick<JoinToken, "id" | "secret"> {
  const purpose = JSON.stringify(["join token", request.user, request.requestId]);
  const bytes = createHmac("sha256", authorityKeyPem).update(purpose, "utf8").digest();
  return {
    id: bytes.subarray(SECRET_BYTES, SECRET_BYTES + 4).toString("hex"),
    secret: bytes.subarray(0, SECRET_BYTES).toString("base64url"),
  };
}

/**
 * The SHA-256 of a secret in base64url, which is all that the mesh stores of it. A plain hash is enough, because 128
 * random bits cannot be guessed. A slow hash would only let strangers use up the leader's CPU time.
 */
export function hashSecret(secret: string): string {
  return digestOf(secret).toString("base64url");
}

/** Whether `hash` is the hash of `secret`. The time that this takes does not reveal where they differ. */
export function secretMatches(secret: string, hash: string): boolean {
  const kept = Buffer.from(hash, "base64url");
  const shown = digestOf(secret);
  return kept.length === shown.length && timingSafeEqual(kept, shown);
}

function digestOf(secret: string): Buffer {
  return createHash("sha256").update(secret, "utf8").digest();
}

function isAddress(address: string): boolean {
  const port = Number(ADDRESS_PATTERN.exec(address)?.[1] ?? 0);
  return port >= 1 && port <= 65_535;
}

function fault(why: string): JoinTokenResult {
  return {
    kind: "fault",
    message: `this is not a join token: ${why}; copy the whole token again, or create a new token on a node of the mesh`,
  };
}
