import { status } from "@grpc/grpc-js";
import { defined, given } from "../../../model/defined.ts";
import { nodeId } from "../../../model/ids.ts";
import { whyLeftBehind } from "../../../model/node/left-behind.ts";
import { parseAccount } from "../../../model/users/account.ts";
import { findPrincipal, type Principal, type Subject } from "../../../model/users/principal.ts";
import { CallError } from "../../mesh/call-error.ts";
import { accessOf } from "../../mesh/members/users.ts";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import type { Identity } from "../../security/identity.ts";
import type { Store } from "../../state-store/store.ts";
import type { ApiContext } from "../api-context.ts";
import { forwardedCredential, forwardedUser } from "./forward.ts";
import type { IncomingCall } from "./guard.ts";

type Sources = Pick<ApiContext, "store" | "directory" | "now">;

/**
 * The caller of a gRPC call with its present rights. Throws a CallError if it has none. The leader goes by the state, and
 * other daemons by the directory that the leader sends them.
 */
export function authenticate({ store, directory, now }: Sources, call: IncomingCall): Principal {
  const identity = peerIdentity(call);
  if (identity === null)
    throw new CallError(status.UNAUTHENTICATED, "the caller has no certificate of this mesh");
  const replica = store();
  const subject = identify(identity, call, replica);
  if (subject.credential.kind === "daemon") return { ...subject, role: "owner" };
  // The number in a certificate tells its user from an earlier one of the same name.
  const access = accessOf(directory.people(), identity.role === "client" ? identity : subject);
  if (access === undefined)
    throw new CallError(
      status.UNAVAILABLE,
      `this daemon does not know user ${subject.name} yet; try again shortly`,
    );
  if (access === null) return refuse(subject);
  if (replica?.leadership().leads === true)
    return findPrincipal(replica.view().mesh, subject, now()) ?? refuse(subject);
  const listed = directory.people().find(({ name }) => name === subject.name);
  return { ...subject, ...access, ...defined({ account: given(listed?.account, parseAccount) }) };
}

/** The holder of the certificate, or the caller whose call a daemon forwards. */
function identify(
  { name, role, person: userNumber }: Identity,
  { metadata }: IncomingCall,
  replica: Store | null,
): Subject {
  const forwarded = forwardedUser(metadata);
  if (forwarded === null) {
    if (role === "daemon") return { name, credential: { kind: "daemon" } };
    return { name, credential: { kind: userNumber === undefined ? "admin" : "user" } };
  }
  if (role !== "daemon")
    throw new CallError(status.PERMISSION_DENIED, "only a daemon may make a call on behalf of another user");
  const node = nodeId(name);
  const leftBehindAt = replica?.view().nodes.get(node)?.leftBehindAt ?? null;
  if (leftBehindAt !== null) throw new CallError(status.PERMISSION_DENIED, whyLeftBehind(node, leftBehindAt));
  return { name: forwarded, credential: forwardedCredential(metadata) };
}

function refuse({ name }: Subject): never {
  throw new CallError(
    status.PERMISSION_DENIED,
    `${name} has no access to this mesh any more; an owner can restore it: gpumesh user create ${name}`,
  );
}
