import { loadMesh } from "../../../proto/load.ts";
import type { RenewCertificateReply__Output } from "../../../proto/gen/gpumesh/v1/RenewCertificateReply.ts";
import { openJoiningChannel, unusedCredentials } from "./channels.ts";
import { channelErrorOf } from "./channels-faults.ts";
import type { Directory } from "../members/directory.ts";

const CALL_TIMEOUT_MS = 10_000;

export type RenewalAnswer =
  | { readonly kind: "renewed"; readonly certificatePem: string; readonly authorities: string }
  /** One line for each member that was asked. */
  | { readonly kind: "failed"; readonly reasons: readonly string[] };

/**
 * Asks one member after the other to renew a certificate (PEM), the voters first. This goes through the joining endpoint, because
 * the present certificate may have ended.
 */
export async function askForRenewal(
  certificate: string,
  directory: Directory,
  self: { readonly name: string; readonly authorityPem: string },
): Promise<RenewalAnswer> {
  const others = directory.members().filter(({ name, address }) => name !== self.name && address !== "");
  const isVoter = ({ raftRole }: (typeof others)[number]): boolean => raftRole === "voter";
  const reasons: string[] = [];
  for (const { name, address } of [...others.filter(isVoter), ...others.filter((other) => !isVoter(other))]) {
    try {
      return { kind: "renewed", ...(await ask(certificate, address, self.authorityPem)) };
    } catch (error) {
      reasons.push(`${name}: ${reasonOf(error, address)}`);
    }
  }
  return { kind: "failed", reasons };
}

async function ask(certificate: string, address: string, authorityPem: string) {
  const channel = openJoiningChannel(address, authorityPem);
  const certificates = new (loadMesh().Certificates)(address, unusedCredentials, {
    channelOverride: channel,
  });
  try {
    const reply = await new Promise<RenewCertificateReply__Output | undefined>((resolve, reject) => {
      certificates.renew({ certificate }, { deadline: Date.now() + CALL_TIMEOUT_MS }, (error, answer) =>
        error === null ? resolve(answer) : reject(error),
      );
    });
    return { certificatePem: reply?.certificate ?? "", authorities: reply?.authorities ?? "" };
  } finally {
    channel.close();
  }
}

/** Why a connection failed, or else what the daemon answered. */
function reasonOf(error: unknown, address: string): string {
  const fault = channelErrorOf(error, address);
  const isAnswer = fault.code === "failed" && error instanceof Error && "details" in error;
  return isAnswer ? String(error.details) : fault.message;
}
