import { X509Certificate } from "node:crypto";
import type { MeshKeys } from "../../../scheduler/model/secrets/ca-rotation.ts";
import { holderDigest, identityOf } from "../../security/identity.ts";
import { resultOf, storeOf, type ApiContext } from "../api-context.ts";

/**
 * During a rotation, records that a user gets this certificate. Each key adds one entry to the log, however often it asks.
 *
 * @param keys those that have signed the certificate
 */
export async function noteCertified(
  context: ApiContext,
  { rotation }: MeshKeys,
  certificatePem: string,
): Promise<void> {
  if (rotation?.stage.kind !== "rotating") return;
  const certificate = new X509Certificate(certificatePem);
  const [identity, digest] = [identityOf(certificate), holderDigest(certificate)];
  if (identity?.role !== "client" || rotation.certified.some((holder) => holder.digest === digest)) return;
  const holders = [{ digest, user: identity.name }];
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
