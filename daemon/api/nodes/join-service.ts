import { status } from "@grpc/grpc-js";
import type { sendUnaryData, ServerUnaryCall } from "@grpc/grpc-js";
import { defined } from "../../../model/defined.ts";
import { nodeId, type NodeId } from "../../../model/ids.ts";
import { trustedAuthorities } from "../../../model/secrets/ca-rotation.ts";
import { whyNotValid, whyUsedUp } from "../../../model/tokens/join-token.ts";
import { findRequiredNumber } from "../../../model/users/user.ts";
import type { JoinReply } from "../../../proto/gen/gpumesh/v1/JoinReply.ts";
import type { JoinRequest__Output } from "../../../proto/gen/gpumesh/v1/JoinRequest.ts";
import { directoryMessage } from "../../mesh/members/directory-wire.ts";
import { CERTIFICATE_DAYS, certifyKey, nodeNameSchema, verifiedRequest } from "../../security/ca.ts";
import type { Role } from "../../security/ca.ts";
import { hashSecret, secretMatches } from "../../security/join-token.ts";
import type { Store } from "../../state-store/store.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";
import { checkRequestId, freshStore, resultOf } from "../api-context.ts";
import type { ApiContext } from "../api-context.ts";
import { askLeader } from "../middleware/ask-leader.ts";

type StateView = ReturnType<Store["view"]>;

/** A new node is told the raft members and so many others. The leader tells it the rest when it registers. */
const MEMBERS_TOLD_MAX = 32;
/** At most so many characters of an unusable name are quoted in the answer. */
const NAME_QUOTED_MAX = 64;

/**
 * Exchanges a join token for certificates. Anybody can call `Join`, so the whole request is checked before anything is
 * done. A daemon that does not lead forwards the request to the leader with its own certificate.
 */
export async function join(
  context: ApiContext,
  request: JoinRequest__Output,
  leaderName: string | null,
): Promise<JoinReply> {
  const store = context.store();
  if (store?.leadership().leads === true) return admit(context, request);
  return askLeader(context, leaderName, "peer.admit", request);
}

/**
 * Admits the node. A stranger cannot make the log grow: nothing is proposed until the token is valid and the
 * requests prove their keys. Only an admitted node receives certificates.
 */
async function admit(context: ApiContext, request: JoinRequest__Output): Promise<JoinReply> {
  checkRequestId(request.requestId);
  const name = nodeNameSchema.safeParse(request.name);
  if (!name.success)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `the name ${JSON.stringify(request.name.slice(0, NAME_QUOTED_MAX))} cannot be used: ${name.error.issues[0]?.message ?? "it is not a DNS label"}`,
    );
  const store = await freshStore(context);
  if (store.view().tokens.size === 0)
    throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
  checkToken(store.view(), request, nodeId(name.data), context.now());
  const daemonKey = await keyOf(request.certificateRequest);
  const { clientCertificateRequest } = request;
  const clientKey = clientCertificateRequest === "" ? null : await keyOf(clientCertificateRequest);
  const result = await resultOf(
    store.propose({
      kind: "admitNode",
      at: context.now(),
      requestId: request.requestId,
      node: nodeId(name.data),
      tokenId: request.tokenId,
      secretHash: hashSecret(request.tokenSecret),
      numbered: true,
    }),
  );
  if (result.kind !== "node") throw new CallError(status.INTERNAL, `unexpected result ${result.kind}`);
  const { mesh, tokens } = store.view();
  if (mesh === null) throw new Error("a join token was requested before the mesh existed");
  const grant = {
    meshId: mesh.id,
    name: name.data,
    member: result.number,
    days: CERTIFICATE_DAYS,
    now: new Date(),
  };
  const user = defined({ person: findRequiredNumber(mesh.people, name.data) });
  const issue = async (role: Role, key: Uint8Array): Promise<string> =>
    (await certifyKey(mesh.authority, key, { ...grant, ...(role === "client" && user), role }))
      .certificatePem;
  const { pool = "", spot = false } = tokens.get(request.tokenId) ?? {};
  const first = context.directory
    .members()
    .filter(({ raftRole }, at) => raftRole !== "client" || at < MEMBERS_TOLD_MAX);
  return {
    meshId: mesh.id,
    certificate: await issue("daemon", daemonKey),
    clientCertificate: clientKey === null ? "" : await issue("client", clientKey),
    authorities: trustedAuthorities(mesh),
    directory: directoryMessage(context.directory, first),
    pool,
    spot,
  };
}

function checkToken(view: StateView, request: JoinRequest__Output, node: NodeId, now: number): void {
  const token = view.tokens.get(request.tokenId);
  const forbidden = (why: string): CallError => new CallError(status.PERMISSION_DENIED, why);
  const next = "create a new token on a node of the mesh: gpumesh join-token";
  if (token === undefined) throw forbidden(`the mesh does not know this join token; ${next}`);
  if (!secretMatches(request.tokenSecret, token.secretHash))
    throw forbidden(`the secret in this join token is wrong; copy the whole token again, or ${next}`);
  const isRepeat = view.admissions.get(node) === request.requestId;
  const fault = whyNotValid(token, node, now) ?? (isRepeat ? null : whyUsedUp(token));
  if (fault !== null) throw forbidden(fault);
  if (view.nodes.get(node)?.leaving !== undefined)
    throw new CallError(
      status.UNAVAILABLE,
      `node ${node} is still being removed from the mesh; try again in a minute`,
    );
}

async function keyOf(requestPem: string): Promise<Uint8Array> {
  const verified = await verifiedRequest(requestPem);
  if (verified.kind === "fault") throw new CallError(status.INVALID_ARGUMENT, verified.message);
  return verified.publicKey;
}

/** A gRPC handler of `join`. */
export function joinHandler(
  context: ApiContext,
  leaderName: () => string | null,
): (call: ServerUnaryCall<JoinRequest__Output, JoinReply>, callback: sendUnaryData<JoinReply>) => void {
  return (call, callback) => {
    join(context, call.request, leaderName()).then(
      (reply) => callback(null, reply),
      (error: unknown) => callback(callErrorOf(error)),
    );
  };
}
