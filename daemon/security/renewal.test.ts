import { createPrivateKey, X509Certificate } from "node:crypto";
import { beforeAll, describe, expect, it } from "vitest";
import { createAuthority, createKeyAndRequest, issueCertificate, type Authority } from "./ca.ts";
import { readIssued, renewed } from "./renewal.ts";

const DAY = 86_400_000;
const now = new Date("2026-03-01T12:00:00Z");
let authority: Authority;

beforeAll(async () => {
  authority = await createAuthority("mesh-1", now);
});

async function certify(issuer: Authority) {
  const { requestPem, privateKeyPem } = await createKeyAndRequest("gpu-1");
  const grant = { meshId: "mesh-1", role: "daemon", name: "gpu-1", days: 365, now } as const;
  const issued = await issueCertificate(issuer, { ...grant, requestPem });
  if (issued.kind === "fault") throw new Error(issued.message);
  return { certificatePem: issued.certificatePem, privateKeyPem };
}

describe("the renewal of a certificate", () => {
  it("gives the same key and names another year, even after the certificate has ended", async () => {
    const { certificatePem, privateKeyPem } = await certify(authority);
    const present = readIssued(authority.certificatePem, certificatePem);
    if (present === null) throw new Error("the certificate is not read");
    expect(present.identity).toEqual({ meshId: "mesh-1", role: "daemon", name: "gpu-1" });

    const later = new Date(now.getTime() + 400 * DAY);
    const next = new X509Certificate(await renewed(authority, present, later));
    expect(next.checkPrivateKey(createPrivateKey(privateKeyPem))).toBe(true);
    expect(next.verify(new X509Certificate(authority.certificatePem).publicKey)).toBe(true);
    expect([next.subjectAltName, next.keyUsage]).toEqual([
      present.certificate.subjectAltName,
      present.certificate.keyUsage,
    ]);
    expect(next.validToDate).toEqual(new Date(later.getTime() + 365 * DAY));
    expect(next.serialNumber).not.toBe(present.certificate.serialNumber);
  });

  it("does not take a certificate that this authority did not issue", async () => {
    const foreign = await certify(await createAuthority("mesh-1", now));
    const { certificatePem } = await certify(authority);
    const texts = [foreign.certificatePem, authority.certificatePem, "", certificatePem + " ".repeat(8_192)];
    for (const text of texts) expect(readIssued(authority.certificatePem, text)).toBeNull();
  });
});
