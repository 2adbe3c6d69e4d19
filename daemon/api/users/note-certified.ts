import { X509Certificate } from "node:crypto";
import type { MeshKeys } from "../../../model/secrets/ca-rotation.ts";
import { holderDigest, identityOf } from "../../security/identity.ts";
import { resultOf, storeOf, type ApiContext } from "../api-context.ts";

/**
 * During a rotation, records that a user gets this certificate. Each key adds at most two entries to the log, however often it asks.
 *
 * @param keys those that have signed the certificate
 * @param willConfirm see `RenewCertificateRequest`
 */
export async function noteCertified(
  context: ApiContext,
  { rotation }: MeshKeys,
  certificatePem: string,
  willConfirm = false,
): Promise<void> {
  if (rotation?.stage.kind !== "rotating") return;
  const certificate = new X509Certificate(certificatePem);
  const [identity, digest] = [identityOf(certificate), holderDigest(certificate)];
  if (identity?.role !== "client") return;
  const known = rotation.certified.find((holder) => holder.digest === digest);
  const isUnrecorded = known === undefined || ("unconfirmed" in known && !willConfirm);
  if (!isUnrecorded) return;
  const holders = [{ digest, user: identity.name, ...(willConfirm && { unconfirmed: true as const }) }];
  const { number } = rotation;
  await resultOf(
    storeOf(context).propose({
      kind: "noteCertified",
      at: context.now(),
      number,
      stage: "rotating",
      holders,
    }),
  );
}
