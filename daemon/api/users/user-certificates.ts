import { status } from "@grpc/grpc-js";
import type { IssueToUserReply } from "../../../proto/gen/gpumesh/v1/IssueToUserReply.ts";
import type { IssueToUserRequest__Output } from "../../../proto/gen/gpumesh/v1/IssueToUserRequest.ts";
import type { UserCertificatesHandlers } from "../../../proto/gen/gpumesh/v1/UserCertificates.ts";
import { defined } from "../../../model/defined.ts";
import { trustedAuthorities } from "../../../model/secrets/ca-rotation.ts";
import { findRequiredNumber } from "../../../model/users/user.ts";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import { CERTIFICATE_DAYS, issueCertificate } from "../../security/ca.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";
import { noteCertified } from "./note-certified.ts";

/**
 * Issues certificates to users. Only daemons may ask: who controls a machine of the mesh may use the mesh. A daemon that
 * does not lead forwards the request to the leader.
 */
export function userCertificates(
  context: ApiContext,
  leaderName: () => string | null,
): UserCertificatesHandlers {
  const answer = (request: IssueToUserRequest__Output): Promise<IssueToUserReply> =>
    context.store()?.leadership().leads === true
      ? issue(context, request)
      : askLeader(context, leaderName(), "userCertificates.issue", request);
  return {
    Issue: (call, callback) => {
      if (peerIdentity(call)?.role !== "daemon")
        return callback(
          new CallError(status.PERMISSION_DENIED, "only daemons of this mesh may ask for this"),
        );
      return void answer(call.request).then(
        (reply) => callback(null, reply),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
  };
}

async function issue(context: ApiContext, request: IssueToUserRequest__Output): Promise<IssueToUserReply> {
  const { mesh } = (await freshStore(context)).view();
  if (mesh === null)
    throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
  if (mesh.people?.some(({ name, removed }) => name === request.name && removed !== undefined))
    throw new CallError(
      status.FAILED_PRECONDITION,
      `the user ${request.name} was removed; give another name with --name, or ask an owner to run: gpumesh user create ${request.name}`,
    );
  const issued = await issueCertificate(mesh.authority, {
    meshId: mesh.id,
    role: "client",
    name: request.name,
    ...defined({ person: findRequiredNumber(mesh.people, request.name) }),
    requestPem: request.certificateRequest,
    days: CERTIFICATE_DAYS,
    now: new Date(),
  });
  if (issued.kind === "fault") throw new CallError(status.INVALID_ARGUMENT, issued.message);
  await noteCertified(context, mesh, issued.certificatePem);
  return { certificate: issued.certificatePem, authorities: trustedAuthorities(mesh) };
}
