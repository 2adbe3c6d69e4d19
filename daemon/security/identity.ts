import { createHash, X509Certificate } from "node:crypto";
import { meshIdSchema, nodeNameSchema } from "./names.ts";

export type Role = "daemon" | "client";

/** The identity in a certificate of a mesh. */
export type Identity = {
  readonly meshId: string;
  readonly role: Role;
  readonly name: string;
  /** The number of the node that the certificate was issued to; absent for users, and in the stored certificates of some nodes. */
  readonly member?: number;
  /** The number of the user that the certificate was issued to; absent for clients that were given no role. */
  readonly person?: number;
};

/** The DNS name in every daemon's certificate. A client checks it if it does not know the daemon's name yet. */
export const ANY_DAEMON_SERVER_NAME = "daemon.gpumesh";

/** The DNS name that is only in the certificate of the daemon called `name`. */
export function daemonServerName(name: string): string {
  return `${name}.${ANY_DAEMON_SERVER_NAME}`;
}

/** The DNS name that carries the number of a node. */
export function memberName(member: number): string {
  return `${member}.member.gpumesh`;
}

/** The DNS name that carries the number of a user. */
export function userDnsName(user: number): string {
  return `${user}.person.gpumesh`;
}

/** `gpumesh://<meshId>/<role>/<name>`: the URI in the subject alternative names that carries an identity. */
export function identityUri(identity: Identity): string {
  return `gpumesh://${identity.meshId}/${identity.role}/${identity.name}`;
}

const MEMBER_PATTERN = /(?:^|, )DNS:(\d{1,15})\.member\.gpumesh(?:,|$)/;
const USER_PATTERN = /(?:^|, )DNS:(\d{1,15})\.person\.gpumesh(?:,|$)/;
const URI_PATTERN = /^gpumesh:\/\/([^/]+)\/(daemon|client)\/([^/]+)$/;

/**
 * The identity in a certificate, or null if it has none or is not a certificate.
 *
 * This only reads the certificate. The TLS handshake checks whether the mesh's authority signed it and whether it is
 * valid now. The alternative names must contain exactly one URI, in exactly the form that `identityUri` writes. A
 * quoted (escaped) entry would make the list ambiguous, so such a certificate has no identity.
 */
export function identityOf(certificate: X509Certificate | Uint8Array): Identity | null {
  const parsed = certificate instanceof X509Certificate ? certificate : parseDer(certificate);
  const names = parsed?.subjectAltName;
  if (names === undefined || names.includes('"')) return null;
  const uris = names.split(", ").filter((entry) => entry.startsWith("URI:"));
  if (uris.length !== 1) return null;
  const [, meshId, role, name] = URI_PATTERN.exec(uris[0]?.slice("URI:".length) ?? "") ?? [];
  const mesh = meshIdSchema.safeParse(meshId);
  const named = nodeNameSchema.safeParse(name);
  if (!mesh.success || !named.success || (role !== "daemon" && role !== "client")) return null;
  const [, member] = MEMBER_PATTERN.exec(names) ?? [];
  const [, user] = USER_PATTERN.exec(names) ?? [];
  return {
    meshId: mesh.data,
    role,
    name: named.data,
    ...(member !== undefined && { member: Number(member) }),
    ...(user !== undefined && { person: Number(user) }),
  };
}

/** Identifies a certificate's key together with its identity, in 128 bits. A renewal changes neither. */
export function holderDigest({ publicKey, subjectAltName = "" }: X509Certificate): string {
  const key = publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(key).update(subjectAltName).digest().toString("base64url", 0, 16);
}

function parseDer(der: Uint8Array): X509Certificate | null {
  try {
    return new X509Certificate(der);
  } catch {
    return null;
  }
}
