import { status } from "@grpc/grpc-js";
import type { LogInReply } from "../../../proto/gen/gpumesh/v1/LogInReply.ts";
import type { LogInRequest__Output } from "../../../proto/gen/gpumesh/v1/LogInRequest.ts";
import { trustedAuthorities } from "../../../model/secrets/ca-rotation.ts";
import { whyNotForLogin } from "../../../model/tokens/join-token.ts";
import { CERTIFICATE_DAYS, issueCertificate } from "../../security/ca.ts";
import { hashSecret, secretMatches } from "../../security/join-token.ts";
import { checkRequestId, freshStore, resultOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import { noteCertified } from "./note-certified.ts";

const ADDRESSES_MAX = 16;

/** Exchanges a user's token for a certificate. Anybody can call this. A daemon that does not lead asks the leader. */
export async function logIn(
  context: ApiContext,
  request: LogInRequest__Output,
  leaderName: string | null,
): Promise<LogInReply> {
  if (context.store()?.leadership().leads === true) return admit(context, request);
  return askLeader(context, leaderName, "certificates.logIn", request);
}

/** A stranger cannot make the log grow: nothing is proposed until the token fits and the certificate could be issued. */
async function admit(context: ApiContext, request: LogInRequest__Output): Promise<LogInReply> {
  const { requestId, tokenId, tokenSecret, certificateRequest: requestPem } = request;
  checkRequestId(requestId);
  const store = await freshStore(context);
  const { mesh, tokens } = store.view();
  const token = tokens.get(tokenId);
  if (mesh === null || token === undefined || !secretMatches(tokenSecret, token.secretHash))
    throw forbidden(
      "the mesh does not know this token; copy the whole token again, or ask an owner for a new one",
    );
  const fault = whyNotForLogin(token, context.now());
  if (fault !== null || token.person === undefined) throw forbidden(fault ?? "");
  const { name, number } = token.person;
  const now = new Date();
  const issued = await issueCertificate(mesh.authority, {
    meshId: mesh.id,
    role: "client",
    name,
    person: number,
    requestPem,
    days: CERTIFICATE_DAYS,
    now,
  });
  if (issued.kind === "fault") throw new CallError(status.INVALID_ARGUMENT, issued.message);
  const secretHash = hashSecret(tokenSecret);
  await resultOf(store.propose({ kind: "logIn", at: context.now(), requestId, tokenId, secretHash }));
  await noteCertified(context, mesh, issued.certificatePem);
  const known = context.directory.members().map(({ address }) => address);
  const addresses = known.filter((address) => address !== "").slice(0, ADDRESSES_MAX);
  return {
    meshId: mesh.id,
    name,
    certificate: issued.certificatePem,
    authorities: trustedAuthorities(mesh),
    addresses,
  };
}

function forbidden(why: string): CallError {
  return new CallError(status.PERMISSION_DENIED, why);
}
