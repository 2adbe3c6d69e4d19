import { createHash, X509Certificate } from "node:crypto";

/** A member's certificate with its chain, and the authorities that it trusts, the newest first. Both are PEM. */
export interface Certified {
  readonly certificate: string;
  readonly authorities: string;
}

/** The header of a reply with the `trustDigest` of its daemon. Only meshes that have rotated their key send it. */
export const TRUST_HEADER = "gpumesh-trust";

/** The start of a daemon's answer to a certificate of a retired key. Clients recognise it. */
export const RETIRED_KEY = "the mesh has replaced its CA key";

/** All certificates of a PEM text. Throws if one is damaged. */
export function certificatesIn(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

export function isIssuedBy(certificate: X509Certificate, authorities: readonly X509Certificate[]): boolean {
  return authorities.some(
    (one) => one.ca && certificate.checkIssued(one) && certificate.verify(one.publicKey),
  );
}

/** The start of a chain, as far as each certificate is issued by the next. */
export function unbroken(chain: readonly X509Certificate[]): readonly X509Certificate[] {
  return chain.slice(0, chain.findIndex((one, at) => !isIssuedBy(one, chain.slice(at + 1, at + 2))) + 1);
}

/** Whether a chain (PEM) leads to one of the authorities. Ignores times. */
export function leadsTo(chain: string, authorities: readonly X509Certificate[]): boolean {
  return unbroken(certificatesIn(chain)).some((link) => isIssuedBy(link, authorities));
}

/** Identifies a list of authorities (PEM). */
export function trustDigest(authorities: string): string {
  return createHash("sha256").update(authorities.replaceAll(/\s/g, "")).digest("base64url");
}

/**
 * The authorities (PEM) that a member trusts once it takes a renewed certificate; null if it must not take it. Trust only
 * moves forward, so a late answer or a deposed leader cannot bring a retired key back.
 */
export function nextTrust(present: string, offered: Certified): string | null {
  const { authorities } = offered;
  const [before, after] = [certificatesIn(present), certificatesIn(authorities)];
  const leaf = new X509Certificate(offered.certificate);
  if (!isIssuedBy(leaf, after.slice(0, 1)) || !leadsTo(offered.certificate, before.slice(0, 1))) return null;
  return isIssuedBy(leaf, before) && after.length > before.length ? present : authorities;
}
