import { createPrivateKey, X509Certificate } from "node:crypto";
import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { join } from "node:path";
import { certificatesIn, nextTrust, type Certified } from "../../runtime/certificate-chain.ts";
import type { RenewCertificateReply__Output } from "../../proto/gen/gpumesh/v1/RenewCertificateReply.ts";
import type { RenewCertificateRequest } from "../../proto/gen/gpumesh/v1/RenewCertificateRequest.ts";
import { loadMesh } from "../../proto/load.ts";
import { lifeOf } from "../../proto/renewal-due.ts";
import { readContext, replaceFile, type ClientContext } from "./context.ts";
import { openDaemonChannel } from "./daemon-channel.ts";

/** A command that has done its work ends this long after it began at the latest. */
const TIMEOUT_MS = 2_000;

/**
 * Renews the certificate of a context after two thirds of its life, beside the calls of the same command. Never rejects:
 * the next command tries again, for four months.
 */
export async function renewContext(folder: string, context: ClientContext, now = Date.now()): Promise<void> {
  if (now >= lifeOf(context.certificate).dueAt) await renewNow(folder, context, TIMEOUT_MS);
}

/**
 * Renews the certificate of a context, and updates the authorities that it trusts. Never rejects. Leaves a folder alone that
 * is read-only or another user's, who could not read the new files.
 *
 * The key stays, and the new certificate also works with the old `ca.pem`. So commands that run at the same time do not
 * disturb each other.
 */
export async function renewNow(folder: string, context: ClientContext, timeoutMs: number): Promise<void> {
  try {
    const path = join(folder, "client.pem");
    await access(folder, constants.W_OK);
    if ((await stat(path)).uid !== process.geteuid?.()) return;
    const deadline = Date.now() + timeoutMs;
    for (const address of context.addresses) {
      if (Date.now() >= deadline) return;
      const request = { certificate: context.certificate, willConfirm: true };
      const renewed = await ask(address, context, request, deadline).catch(() => null);
      if (renewed === null) continue;
      // A long-running program may have read the folder before somebody else logged in there.
      const present = await readContext(folder);
      const ca = nextTrust(present.ca, renewed);
      if (
        ca === null ||
        !new X509Certificate(renewed.certificate).checkPrivateKey(createPrivateKey(present.key))
      )
        return;
      await replaceFile(path, renewed.certificate);
      // The confirmation comes before `ca.pem`. If it fails, the old `ca.pem` makes the next command renew again.
      const isRotating = certificatesIn(ca).length > 1;
      if (isRotating)
        await ask(address, context, { certificate: renewed.certificate }, Date.now() + timeoutMs);
      if (ca !== present.ca) await replaceFile(join(folder, "ca.pem"), ca);
      return;
    }
  } catch {
    // The certificate is still good, and a later command tries again.
  }
}

function ask(
  address: string,
  context: ClientContext,
  request: RenewCertificateRequest,
  deadline: number,
): Promise<Certified | null> {
  const line = openDaemonChannel(address, context);
  const certificates = line.of(loadMesh().Certificates);
  return new Promise<Certified | null>((resolve, reject) => {
    certificates.renew(request, { deadline }, (error, reply?: RenewCertificateReply__Output) =>
      error === null ? resolve(reply ?? null) : reject(error),
    );
  }).finally(() => line.close());
}
