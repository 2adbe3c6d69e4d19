import { status } from "@grpc/grpc-js";
import { declarationOf, isCallName } from "../../../proto/api-calls.ts";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import { mayDo, type UserRole } from "../../../scheduler/model/users/user.ts";
import { peerIdentity } from "../../mesh/tls/channels.ts";
import type { Directory } from "../../mesh/members/directory.ts";
import { accessOf, type Access, type Caller } from "../../mesh/members/users.ts";
import { CallError } from "../../mesh/call-error.ts";
import { forwardedUser } from "./forward.ts";
import { guard, type IncomingCall } from "./guard.ts";

/** The least role for a call, and whether it must be for the whole mesh. */
export interface Need {
  readonly role: UserRole;
  readonly wholeMesh: boolean;
}

export function needOf(call: string): Need {
  if (!isCallName(call)) return { role: "owner", wholeMesh: true };
  const { role, scope } = declarationOf(call);
  return { role, wholeMesh: scope === "mesh" };
}

const ANY_USER: Need = { role: "reader", wholeMesh: false };

export const COMMAND_ON_NODE: Need = { role: "operator", wholeMesh: true };

/** Why the role is not enough, to follow the name of the user or token; null if it is. */
export function whyNotEnough({ role, workspace }: Access, need: Need): string | null {
  if (!mayDo(role, need.role)) return `has the role ${role}, but this action needs the role ${need.role}`;
  if (workspace === undefined || !need.wholeMesh) return null;
  return `has the role ${role} only in workspace ${workspace}, but this action needs a role for the whole mesh`;
}

/** Throws a CallError unless the caller has the role or a higher one. */
export function needRole(directory: Directory, call: IncomingCall, need: Need): void {
  const caller = callerOf(call);
  if (caller === null) return;
  const access = accessOf(directory.people(), caller);
  if (access === undefined)
    throw new CallError(
      status.UNAVAILABLE,
      `this daemon does not know user ${caller.name} yet; try again shortly`,
    );
  const why = access === null ? "has no access to this mesh any more" : whyNotEnough(access, need);
  if (why === null) return;
  const change =
    access !== null && mayDo(access.role, need.role) ? "--all-workspaces" : `--role ${need.role}`;
  const next = `an owner can change that: gpumesh user set ${caller.name} ${change}`;
  throw new CallError(status.PERMISSION_DENIED, `${caller.name} ${why}; ${next}`);
}

/** Whether a daemon makes this call itself, not for a user. */
export function isDaemonItself(call: IncomingCall): boolean {
  return peerIdentity(call)?.role === "daemon" && forwardedUser(call.metadata) === null;
}

/** Whether the caller's jobs and commands run only as users without special rights. */
export function isConfinedCaller(directory: Directory, call: IncomingCall): boolean {
  const caller = callerOf(call);
  const access = caller === null ? null : accessOf(directory.people(), caller);
  return caller !== null && (!access || whyNotEnough(access, COMMAND_ON_NODE) !== null);
}

/** The account of the caller's jobs; undefined if each node decides. */
export function accountOfCaller(directory: Directory, call: IncomingCall): string | undefined {
  const caller = callerOf(call);
  return directory.people().find(({ name }) => name === caller?.name)?.account;
}

/** The only workspace for which the caller has a role; undefined for all. */
export function workspaceOfCaller(directory: Directory, call: IncomingCall): string | undefined {
  const caller = callerOf(call);
  return directory.people().find(({ name }) => name === caller?.name)?.workspace;
}

/** Null for a daemon, and for a caller without a certificate, who is refused where its name is read. */
function callerOf(call: IncomingCall): Caller | null {
  const identity = peerIdentity(call);
  const forwarded = forwardedUser(call.metadata);
  if (identity === null || (identity.role === "daemon" && forwarded === null)) return null;
  return forwarded === null || identity.role === "client" ? identity : { name: forwarded };
}

/** The same service for callers who have the role that each call needs. */
export function withRoles(directory: Directory, handlers: ApiHandlers): ApiHandlers {
  return guard(handlers, (call, name) =>
    needRole(directory, call, isCallName(name) && declarationOf(name).selfService ? ANY_USER : needOf(name)),
  );
}
