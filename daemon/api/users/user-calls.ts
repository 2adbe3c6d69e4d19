import { status } from "@grpc/grpc-js";
import type { ListPeopleReply } from "../../../proto/gen/gpumesh/v1/ListPeopleReply.ts";
import type { ListPeopleRequest__Output } from "../../../proto/gen/gpumesh/v1/ListPeopleRequest.ts";
import type { Person as PresentedUser } from "../../../proto/gen/gpumesh/v1/Person.ts";
import type { RemovePersonReply } from "../../../proto/gen/gpumesh/v1/RemovePersonReply.ts";
import type { RemovePersonRequest__Output } from "../../../proto/gen/gpumesh/v1/RemovePersonRequest.ts";
import type { SetPersonReply } from "../../../proto/gen/gpumesh/v1/SetPersonReply.ts";
import type { SetPersonRequest__Output } from "../../../proto/gen/gpumesh/v1/SetPersonRequest.ts";
import { defined } from "../../../model/defined.ts";
import { USER_ROLES, type UserRecord, type UserRole } from "../../../model/users/user.ts";
import { nodeNameSchema } from "../../security/ca.ts";
import { hashSecret, tokenOfRequest } from "../../security/join-token.ts";
import type { Store } from "../../state-store/store.ts";
import {
  authorityKeyOf,
  checkName,
  checkRequestId,
  freshStore,
  resultOf,
  storeOf,
  type ApiContext,
} from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { isSystemAccount } from "../../../runtime/passwd.ts";
import type { NodeAccount } from "../../../model/users/account.ts";
import { accountOfUser, type Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";

const DAY_MS = 86_400_000;
export const VALID_MAX_MS = 7 * DAY_MS;

export async function setPerson(
  context: ApiContext,
  request: SetPersonRequest__Output,
  by: Principal,
): Promise<SetPersonReply> {
  const { requestId, name, workspace, login, validMs } = request;
  checkRequestId(requestId);
  if (workspace) checkName(workspace);
  const named = nodeNameSchema.safeParse(name);
  if (!named.success)
    throw invalid(
      `${JSON.stringify(name.slice(0, 70))} cannot be a user's name: ${named.error.issues[0]?.message}`,
    );
  if (validMs < 0 || validMs > VALID_MAX_MS)
    throw invalid(`valid_ms is ${validMs}; it must be 0 to ${VALID_MAX_MS} (7 days)`);
  const store = storeOf(context);
  const account = parseAccount(request);
  const at = context.now();
  const made = login ? tokenOfRequest(authorityKeyOf(store), { user: by.name, requestId }) : null;
  const role = roleNamed(request.role);
  await resultOf(
    store.propose({
      kind: "setPerson",
      at,
      requestId,
      name,
      by: by.name,
      ...(role !== undefined && { role }),
      ...(workspace !== undefined && { workspace: workspace || null }),
      ...(account !== undefined && { account }),
      ...(made !== null && {
        token: { id: made.id, secretHash: hashSecret(made.secret), expiresAt: at + (validMs || DAY_MS) },
      }),
    }),
  );
  const user = store.view().mesh?.people?.find((one) => one.name === name);
  return {
    person: user === undefined ? null : presentUser(store, user),
    token: made === null ? "" : context.joinToken(made),
    ...(made !== null && defined({ clientPin: context.installer()?.pin })),
    // An earlier try of this request may have made the token. Then that token's expiry holds.
    expiresAtMs: made === null ? 0 : (store.view().tokens.get(made.id)?.expiresAt ?? 0),
  };
}

export async function listPeople(
  context: ApiContext,
  _request: ListPeopleRequest__Output,
  user: Principal,
): Promise<ListPeopleReply> {
  const store = await freshStore(context);
  const visibility = Visibility.forUser(store.view(), user);
  const users = (store.view().mesh?.people ?? []).filter(({ workspace }) =>
    visibility.showsWorkspace(workspace),
  );
  return {
    people: users.filter(({ removed }) => removed === undefined).map((one) => presentUser(store, one)),
  };
}

export async function removePerson(
  context: ApiContext,
  { requestId, name }: RemovePersonRequest__Output,
  by: Principal,
): Promise<RemovePersonReply> {
  checkRequestId(requestId);
  const store = storeOf(context);
  await resultOf(store.propose({ kind: "removePerson", at: context.now(), requestId, name, by: by.name }));
  return {};
}

/** Null ends the mapping, undefined keeps it. Nodes may have other accounts than the leader, so each checks again. */
function parseAccount({
  account: name,
  allowSystemAccount,
}: SetPersonRequest__Output): NodeAccount | null | undefined {
  if (name === undefined) return undefined;
  if (name === "") return null;
  if (!/^(?!\d+$)\w[-\w.@]{0,63}$/.test(name))
    throw invalid(
      `${JSON.stringify(name.slice(0, 70))} is not a valid Unix account name: give the name that "id -un" prints`,
    );
  if (name === "root")
    throw invalid("no user can be mapped to the system account root: give the role operator instead");
  if (allowSystemAccount === true) return { kind: "node", name, system: true };
  if (isSystemAccount(name))
    throw invalid(
      `${name} is a system account, which services may use: give another account, or add --allow-system-account`,
    );
  return { kind: "node", name };
}

function presentUser(store: Store, user: UserRecord): PresentedUser {
  const { name, role, workspace = "", at, by } = user;
  const account = accountOfUser(store.view().mesh, user);
  const shown = account && (account.kind === "mesh" ? { uid: account.uid } : { account: account.name });
  return { name, role, workspace, sinceMs: at, addedBy: by, ...shown };
}

export function roleNamed(text: string): UserRole | undefined {
  const role = USER_ROLES.find((known) => known === text);
  if (role !== undefined || text === "") return role;
  throw invalid(`there is no role ${JSON.stringify(text.slice(0, 70))}: give ${USER_ROLES.join(", ")}`);
}

function invalid(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}
