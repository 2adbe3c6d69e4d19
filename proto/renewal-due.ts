import { X509Certificate } from "node:crypto";

/** Daemons and clients renew their certificate after this part of its life. */
const DUE_AFTER = 2 / 3;

/** When a certificate (PEM) should be renewed, and when it ends (Unix ms). */
export function lifeOf(certificatePem: string): { readonly dueAt: number; readonly endsAt: number } {
  const { validFromDate, validToDate } = new X509Certificate(certificatePem);
  const [from, endsAt] = [validFromDate.getTime(), validToDate.getTime()];
  return { dueAt: from + (endsAt - from) * DUE_AFTER, endsAt };
}
