import { createPublicKey, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import { certificatesIn, isIssuedBy, leadsTo } from "../../runtime/certificate-chain.ts";
import { replaceFiles } from "../security/atomic-files.ts";

/** Has the mesh's authority sign a certificate for this key and these hosts. Resolves to PEM, rejects if it cannot now. */
export type CertifyPort = (publicKey: Uint8Array, hosts: readonly string[]) => Promise<string>;

const SIGNED_FILE = "signed.pem";
const RENEW_MS = 30 * 86_400_000;

/** The certificate that this folder keeps, if it still fits; null otherwise. */
export async function keptCertificate(
  folder: string,
  { keyPem, authorityPem, hosts, now }: CertificateWish,
): Promise<string | null> {
  const pem = await readFile(join(folder, SIGNED_FILE), "utf8").catch(() => null);
  if (pem === null) return null;
  try {
    const certificate = new X509Certificate(pem);
    const names = (host: string): boolean =>
      (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
    const fits =
      isIssuedBy(certificate, certificatesIn(authorityPem)) &&
      certificate.publicKey.equals(createPublicKey(keyPem)) &&
      certificate.validToDate.getTime() > now + RENEW_MS &&
      hosts.every(names);
    return fits ? pem : null;
  } catch {
    return null;
  }
}

export interface CertificateWish {
  readonly keyPem: string;
  readonly authorityPem: string;
  readonly hosts: readonly string[];
  readonly now: number;
}

/** The kept certificate, or a new one. */
export async function signedCertificate(
  folder: string,
  wish: CertificateWish,
  certify: CertifyPort,
): Promise<string> {
  const kept = await keptCertificate(folder, wish);
  if (kept !== null) return kept;
  const publicKey = createPublicKey(wish.keyPem).export({ type: "spki", format: "der" });
  const made = await certify(publicKey, wish.hosts);
  if (!leadsTo(made, certificatesIn(wish.authorityPem)))
    throw new Error("the certificate was signed by a retired CA key");
  await replaceFiles(folder, { [SIGNED_FILE]: made });
  return made;
}
