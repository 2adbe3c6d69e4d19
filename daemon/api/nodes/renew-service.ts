import { status } from "@grpc/grpc-js";
import { certificatesIn } from "../../../runtime/certificate-chain.ts";
import type { CertificatesHandlers } from "../../../proto/gen/gpumesh/v1/Certificates.ts";
import type { RenewCertificateReply } from "../../../proto/gen/gpumesh/v1/RenewCertificateReply.ts";
import type { RenewCertificateRequest__Output } from "../../../proto/gen/gpumesh/v1/RenewCertificateRequest.ts";
import { nodeId } from "../../../model/ids.ts";
import { whyLeftBehind } from "../../../model/node/left-behind.ts";
import { trustedAuthorities } from "../../../model/secrets/ca-rotation.ts";
import type { Identity } from "../../security/ca.ts";
import { NOBODY, whyRemoved } from "../../mesh/members/removed.ts";
import { readIssued, renewed } from "../../security/renewal.ts";
import { whyRetired } from "../../security/retired-keys.ts";
import type { Store } from "../../state-store/store.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";
import { askLeader } from "../middleware/ask-leader.ts";
import { logIn } from "../users/log-in.ts";
import { noteCertified } from "../users/note-certified.ts";

type StateView = ReturnType<Store["view"]>;

/**
 * Renews certificates, and gives users theirs. Anybody can call this. A daemon that does not lead forwards the request to the leader.
 */
export function certificatesService(
  context: ApiContext,
  leaderName: () => string | null,
): CertificatesHandlers {
  return {
    Renew: (call, callback) => {
      renew(context, call.request, leaderName()).then(
        (reply) => callback(null, reply),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
    LogIn: (call, callback) => {
      logIn(context, call.request, leaderName()).then(
        (reply) => callback(null, reply),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
  };
}

async function renew(
  context: ApiContext,
  request: RenewCertificateRequest__Output,
  leaderName: string | null,
): Promise<RenewCertificateReply> {
  const known = context.store();
  if (known?.leadership().leads === true) {
    // Checked before the raft round, so that strangers cannot make the voters work.
    issuedCertificate(known.view(), request.certificate);
    const store = await freshStore(context);
    const { mesh } = issuedCertificate(store.view(), request.certificate);
    const certificate = await renewFrom(store.view(), request.certificate, Date.now());
    await noteCertified(context, mesh, certificate, request.willConfirm);
    return { certificate, authorities: trustedAuthorities(mesh) };
  }
  return askLeader(context, leaderName, "certificates.renew", request);
}

/**
 * The new certificate (PEM), signed with the authority's key in this state. Throws a CallError if the member gets none.
 */
export async function renewFrom(view: StateView, certificatePem: string, now: number): Promise<string> {
  const { present, mesh } = issuedCertificate(view, certificatePem);
  const { identity } = present;
  const refusal =
    whyRemoved(view.mesh?.removed ?? NOBODY, identity) ??
    (identity.role === "client"
      ? refusalOfClient(present.certificate.validToDate, now)
      : refusalOfNode(view, identity));
  if (refusal !== null) throw new CallError(status.PERMISSION_DENIED, refusal);
  return renewed(mesh.authority, present, new Date(now));
}

function issuedCertificate(view: StateView, certificatePem: string) {
  if (view.mesh === null)
    throw new CallError(status.UNAVAILABLE, "the mesh is still being created; try again shortly");
  const { mesh } = view;
  const present = readIssued(trustedAuthorities(mesh), certificatePem);
  if (present !== null) return { present, mesh };
  const { chainPem = "" } = mesh.authority;
  const earlier = readIssued(chainPem, certificatePem);
  const why = earlier && whyRetired(certificatesIn(chainPem), earlier.certificate);
  throw new CallError(status.PERMISSION_DENIED, why ?? "this mesh has not issued that certificate");
}

/** A forgotten copy of a context, such as one in a backup, is worth nothing after a year. */
function refusalOfClient(endedAt: Date, now: number): string | null {
  if (now < endedAt.getTime()) return null;
  return `these credentials expired at ${endedAt.toISOString()}; the mesh's clock shows ${new Date(now).toISOString()}`;
}

function refusalOfNode(view: StateView, { name }: Identity): string | null {
  const node = view.nodes.get(nodeId(name));
  if (node === undefined) return `${name} is not a node of this mesh; join it again with a token`;
  return node.leftBehindAt === null ? null : whyLeftBehind(node.id, node.leftBehindAt);
}
