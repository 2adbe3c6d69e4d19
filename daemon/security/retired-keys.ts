import { X509Certificate } from "node:crypto";
import { certificatesIn, isIssuedBy, RETIRED_KEY } from "../../runtime/certificate-chain.ts";
import type { Credentials } from "./credentials-store.ts";
import { identityOf } from "./identity.ts";

/** The earlier authorities in a member's own chain that it no longer trusts. */
export function retiredAuthorities({
  certificatePem,
  authorityPem,
}: Credentials): readonly X509Certificate[] {
  const trusted = certificatesIn(authorityPem);
  return certificatesIn(certificatePem).filter(
    ({ ca, publicKey }) => ca && !trusted.some((one) => one.publicKey.equals(publicKey)),
  );
}

/** The way back for the holder of a certificate of a retired authority; null for any other certificate. */
export function whyRetired(retired: readonly X509Certificate[], certificate: X509Certificate): string | null {
  const identity = isIssuedBy(certificate, retired) ? identityOf(certificate) : null;
  if (identity === null) return null;
  const { role, name } = identity;
  const what = `${RETIRED_KEY}, and certificate ${certificate.serialNumber} of ${name} was signed by the old key`;
  if (role === "daemon")
    return `${what}. Run "gpumesh node remove ${name}", then run "sudo sh /opt/gpumesh/current/install.sh uninstall --purge" on that machine, and join it with a new token`;
  return identity.person === undefined
    ? `${what}. For new credentials, run this on a node of the mesh: sudo gpumesh credentials`
    : `${what}. To log in again, ask an owner for the login command printed by: gpumesh user create ${name}`;
}

/** Whether this text of `whyRetired` is about a certificate that its holder has replaced since it connected. */
export function isAboutReplaced(refusal: string, { certificatePem }: Credentials): boolean {
  return (
    refusal.startsWith(RETIRED_KEY) && !refusal.includes(new X509Certificate(certificatePem).serialNumber)
  );
}
