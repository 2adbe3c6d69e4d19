import { createPrivateKey, X509Certificate } from "node:crypto";
import { certificatesIn, isIssuedBy, nextTrust } from "../../runtime/certificate-chain.ts";
import type { MeshAuthority } from "../../model/secrets/ca-rotation.ts";
import { CERTIFICATE_DAYS, certifyKey } from "./ca.ts";
import type { Credentials } from "./credentials-store.ts";
import { identityOf, type Identity } from "./identity.ts";

/** A certificate that this mesh has issued. It may have ended. */
export type OwnCertificate = {
  readonly certificate: X509Certificate;
  readonly identity: Identity;
};

/** Longer texts are not read: strangers may send anything. */
const CERTIFICATE_CHARACTERS_MAX = 8192;

/** Reads a certificate in PEM. Null if none of the authorities has issued it. */
export function readIssued(authorityPem: string, certificatePem: string): OwnCertificate | null {
  if (certificatePem.length > CERTIFICATE_CHARACTERS_MAX) return null;
  try {
    const certificate = new X509Certificate(certificatePem);
    const identity = identityOf(certificate);
    const isIssued = isIssuedBy(certificate, certificatesIn(authorityPem));
    return isIssued && identity !== null ? { certificate, identity } : null;
  } catch {
    return null;
  }
}

/** The credentials with the certificate (PEM) that somebody has renewed; null if it does not belong to them. */
export function withRenewed(
  present: Credentials,
  certificatePem: string,
  authorities: string,
): Credentials | null {
  const next = readIssued(authorities, certificatePem);
  const before = readIssued(present.authorityPem, present.certificatePem);
  const fits =
    next?.certificate.checkPrivateKey(createPrivateKey(present.privateKeyPem)) === true &&
    next.certificate.subjectAltName === before?.certificate.subjectAltName;
  const authorityPem = fits
    ? nextTrust(present.authorityPem, { certificate: certificatePem, authorities })
    : null;
  return authorityPem === null ? null : { ...present, authorityPem, certificatePem };
}

/**
 * A new certificate (PEM) for the same key and identity. Nobody has to prove that they have the key, because the
 * certificate is worth nothing without it.
 */
export async function renewed(
  authority: MeshAuthority,
  { certificate, identity }: OwnCertificate,
  now: Date,
): Promise<string> {
  const key = certificate.publicKey.export({ type: "spki", format: "der" });
  const issued = await certifyKey(authority, key, { ...identity, days: CERTIFICATE_DAYS, now });
  return issued.certificatePem;
}
