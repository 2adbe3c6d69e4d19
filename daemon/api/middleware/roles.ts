import { status } from "@grpc/grpc-js";
import { declarationOf, isCallName } from "../../../proto/api-calls.ts";
import type { ApiHandlers } from "../../../proto/gen/gpumesh/v1/Api.ts";
import type { Access, Principal } from "../../../model/users/principal.ts";
import { mayDo, type UserRole } from "../../../model/users/user.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { ApiContext } from "../api-context.ts";
import { authenticate } from "./authenticate.ts";
import { guard } from "./guard.ts";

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
export function needRole(caller: Principal, need: Need): void {
  const why = whyNotEnough(caller, need);
  if (why === null) return;
  const change = mayDo(caller.role, need.role) ? "--all-workspaces" : `--role ${need.role}`;
  const next = `an owner can change that: gpumesh user set ${caller.name} ${change}`;
  throw new CallError(status.PERMISSION_DENIED, `${caller.name} ${why}; ${next}`);
}

/** The same service for callers who have the role that each call needs. */
export function withRoles(context: ApiContext, handlers: ApiHandlers): ApiHandlers {
  return guard(handlers, (call, name) =>
    needRole(
      authenticate(context, call),
      isCallName(name) && declarationOf(name).selfService ? ANY_USER : needOf(name),
    ),
  );
}
