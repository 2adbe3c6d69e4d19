import { X509Certificate } from "node:crypto";

/** Daemons and clients renew their certificate after this part of its life. */
const DUE_AFTER = 2 / 3;

/** When a certificate (PEM) begins, should be renewed, and ends (Unix ms). */
export function lifeOf(certificatePem: string): Readonly<Record<"beginsAt" | "dueAt" | "endsAt", number>> {
  const { validFromDate, validToDate } = new X509Certificate(certificatePem);
  const [from, endsAt] = [validFromDate.getTime(), validToDate.getTime()];
  return { beginsAt: from, dueAt: from + (endsAt - from) * DUE_AFTER, endsAt };
}
