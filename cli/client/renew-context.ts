import { createPrivateKey, X509Certificate } from "node:crypto";
import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { join } from "node:path";
import type { RenewCertificateReply__Output } from "../../proto/gen/gpumesh/v1/RenewCertificateReply.ts";
import { loadMesh } from "../../proto/load.ts";
import { lifeOf } from "../../proto/renewal-due.ts";
import { replaceFile, type ClientContext } from "./context.ts";
import { openDaemonChannel } from "./daemon-channel.ts";

/** A command that has done its work ends this long after it began at the latest. */
const TIMEOUT_MS = 2_000;

/**
 * Renews the certificate of a context after two thirds of its life, beside the calls of the same command. Never rejects:
 * the next command tries again, for four months. Does nothing in a folder that this user may not change.
 *
 * Only the file with the certificate is replaced, so commands that run at the same time do not disturb each other.
 */
export async function renewContext(folder: string, context: ClientContext, now = Date.now()): Promise<void> {
  if (now < lifeOf(context.certificate).dueAt) return;
  try {
    await access(folder, constants.W_OK);
    const deadline = Date.now() + TIMEOUT_MS;
    for (const address of context.addresses) {
      if (Date.now() >= deadline) return;
      const renewed = await ask(address, context, deadline).catch(() => null);
      if (renewed === null) continue;
      if (!new X509Certificate(renewed).checkPrivateKey(createPrivateKey(context.key))) return;
      return await replaceFile(join(folder, "client.pem"), renewed);
    }
  } catch {
    // The certificate is still good, and this command has no use for a new one.
  }
}

function ask(address: string, context: ClientContext, deadline: number): Promise<string | null> {
  const line = openDaemonChannel(address, context);
  const certificates = line.of(loadMesh().Certificates);
  return new Promise<string | null>((resolve, reject) => {
    certificates.renew(
      { certificate: context.certificate },
      { deadline },
      (error, reply?: RenewCertificateReply__Output) =>
        error === null ? resolve(reply?.certificate ?? null) : reject(error),
    );
  }).finally(() => line.close());
}
