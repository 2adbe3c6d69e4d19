import { X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { createAuthority, createKeyAndRequest, identityOf, issueCertificate } from "../../security/ca.ts";
import { readIssued, renewed } from "../../security/renewal.ts";
import { whyRemoved } from "./removed.ts";

it("the mesh refuses the certificates of a removed node, and not those of the next one with its name", async () => {
  const authority = await createAuthority("m1");
  const { requestPem } = await createKeyAndRequest("gpu-1");
  const removed = { numbers: [{ first: 3, last: 7, step: 4 }], names: ["gpu-1"] };
  const issue = async (role: "daemon" | "client", member?: number) => {
    const grant = { meshId: "m1", role, name: "gpu-1", days: 1, now: new Date(), ...(member && { member }) };
    const issued = await issueCertificate(authority, { ...grant, requestPem });
    if (issued.kind === "fault") throw new Error(issued.message);
    return issued.certificatePem;
  };
  const isRefused = (pem: string): boolean => {
    const identity = identityOf(new X509Certificate(pem));
    if (identity === null) throw new Error("the certificate has no identity");
    return whyRemoved(removed, identity) !== null;
  };
  for (const role of ["daemon", "client"] as const) {
    const own = await issue(role, 7);
    expect(isRefused(own)).toBe(true);
    expect(isRefused(await issue(role, 8))).toBe(false);
    // A node of an older mesh, whose certificate has no number.
    expect(isRefused(await issue(role))).toBe(true);
    const present = readIssued(authority.certificatePem, own);
    if (present === null) throw new Error("the authority has issued it");
    expect(isRefused(await renewed(authority, present, new Date()))).toBe(true);
  }
});
