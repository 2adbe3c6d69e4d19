import { randomUUID } from "node:crypto";
import { status } from "@grpc/grpc-js";
import type { ApiToken as PresentedToken } from "../../../proto/gen/gpumesh/v1/ApiToken.ts";
import type { CreateApiTokenReply } from "../../../proto/gen/gpumesh/v1/CreateApiTokenReply.ts";
import type { CreateApiTokenRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateApiTokenRequest.ts";
import type { ListApiTokensReply } from "../../../proto/gen/gpumesh/v1/ListApiTokensReply.ts";
import type { ListApiTokensRequest__Output } from "../../../proto/gen/gpumesh/v1/ListApiTokensRequest.ts";
import type { OpenLinkReply } from "../../../proto/gen/gpumesh/v1/OpenLinkReply.ts";
import type { OpenLinkRequest__Output } from "../../../proto/gen/gpumesh/v1/OpenLinkRequest.ts";
import type { RevokeApiTokenReply } from "../../../proto/gen/gpumesh/v1/RevokeApiTokenReply.ts";
import type { RevokeApiTokenRequest__Output } from "../../../proto/gen/gpumesh/v1/RevokeApiTokenRequest.ts";
import type { ApiToken } from "../../../model/tokens/api-token.ts";
import { mayDo, personalName, USER_ROLES, type UserRole } from "../../../model/users/user.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import {
  findPrincipal,
  hasMeshRole,
  subjectOfToken,
  type Principal,
} from "../../../model/users/principal.ts";
import { formatHttpsUrl } from "../nodes/https-url.ts";
import { nodeNameSchema } from "../../security/ca.ts";
import { hashSecret, secretMatches, tokenOfRequest } from "../../security/join-token.ts";
import type { Store } from "../../state-store/store.ts";
import {
  authorityKeyOf,
  checkName,
  checkRequestId,
  freshStore,
  resultOf,
  type ApiContext,
} from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { roleNamed } from "./user-calls.ts";

const DAY_MS = 86_400_000;
export const VALID_DEFAULT_MS = 90 * DAY_MS;
export const VALID_MAX_MS = 366 * DAY_MS;
const LOGIN_RENEWAL_MS = 30 * DAY_MS;
const FORM = /^gmt_([0-9a-f]{8})_([A-Za-z0-9_-]{22})$/;

export async function createApiToken(
  context: ApiContext,
  request: CreateApiTokenRequest__Output,
  by: Principal,
): Promise<CreateApiTokenReply> {
  const { requestId, name, validMs, workspace, asLink } = request;
  checkRequestId(requestId);
  if (workspace !== "") checkName(workspace);
  const store = await freshStore(context);
  const personal = request.personal === true || !hasMeshRole(by, "owner");
  const isLogin = personal && name === "";
  const named = nodeNameSchema.safeParse(name);
  if (!named.success && !isLogin)
    throw invalid(`${JSON.stringify(name.slice(0, 70))}: ${named.error.issues[0]?.message}`);
  if (validMs < 0 || validMs > VALID_MAX_MS)
    throw invalid(`valid_ms is ${validMs}; it must be 0 to ${VALID_MAX_MS} (366 days)`);
  const role = personal ? choosePersonalRole(request, by) : roleNamed(request.role);
  if (role === undefined) throw invalid(`give the token a role, one of: ${USER_ROLES.join(", ")}`);
  const url = (await context.httpUrl()) ?? findOtherUrl(store);
  if (url === undefined)
    throw new CallError(
      status.FAILED_PRECONDITION,
      "API tokens need an HTTPS port, but no node has one: set up a node again with --http-port 7481",
    );
  const derive = (purpose: string) =>
    tokenOfRequest(authorityKeyOf(store), { user: by.name, requestId: `api token ${purpose}` });
  const reply = ({ id, secret }: ReturnType<typeof derive>): CreateApiTokenReply => {
    const kept = store.view().mesh?.apiTokens?.find((one) => one.id === id);
    return { kept: kept === undefined ? null : presentToken(kept), token: `gmt_${id}_${secret}`, url };
  };
  const at = context.now();
  // A login token follows from the time at which it was made, so the leader can give it out again.
  const findLogin = () =>
    (store.view().mesh?.apiTokens ?? [])
      .filter((one) => one.by === by.name && one.role === role && one.expiresAt > at + LOGIN_RENEWAL_MS)
      .flatMap((one) =>
        [derive(`login ${one.at}`)].filter(({ secret }) => secretMatches(secret, one.secretHash)),
      )[0];
  const standing = isLogin ? findLogin() : undefined;
  if (standing !== undefined) return reply(standing);
  const made = derive(isLogin ? `login ${at}` : requestId);
  const token = {
    id: made.id,
    name: personal ? personalName(by.name, name || nameLoginToken(store, by)) : name,
    secretHash: hashSecret(made.secret),
    role,
    ...(personal ? { personal } : workspace !== "" && { workspace }),
    expiresAt: at + (validMs || VALID_DEFAULT_MS),
    by: by.name,
    ...(asLink && { linkUntil: at + DAY_MS }),
  };
  const result = await store.propose({ kind: "createApiToken", at, requestId, token });
  // Of several processes that connect at once, one makes the token.
  const winner = isLogin ? findLogin() : undefined;
  if (winner === undefined) await resultOf(Promise.resolve(result));
  return reply(winner ?? made);
}

/** For a leader without an HTTPS port: that of a node which is not lost. */
function findOtherUrl(store: Store): string | undefined {
  const nodes = store.view().nodes.values();
  return nodes
    .filter(({ state }) => state.kind === "ready")
    .map(formatHttpsUrl)
    .find(Boolean);
}

function nameLoginToken(store: Store, user: Principal): string {
  const taken = new Set(store.view().mesh?.apiTokens?.map(({ name }) => name));
  let number = 1;
  while (taken.has(`${user.name}/login-${number}`)) number++;
  return `login-${number}`;
}

function choosePersonalRole(request: CreateApiTokenRequest__Output, user: Principal): UserRole {
  const own = user.role;
  const role = roleNamed(request.role) ?? own;
  if (!mayDo(own, role))
    throw new CallError(
      status.PERMISSION_DENIED,
      `${user.name} has the role ${own}, so a token cannot have the role ${role}: leave out --role`,
    );
  if (request.workspace !== "" && request.workspace !== user.workspace)
    throw new CallError(
      status.PERMISSION_DENIED,
      `a personal token has the workspaces of its user: leave out --workspace`,
    );
  return role;
}

/** Owners manage all tokens, and other users their personal ones. */
function listManaged(store: Store, user: Principal): readonly ApiToken[] {
  const { mesh } = store.view();
  const isOwner = hasMeshRole(user, "owner");
  return mesh?.apiTokens?.filter(({ personal, by }) => isOwner || (personal && by === user.name)) ?? [];
}

export async function openLink(
  context: ApiContext,
  { linkToken }: OpenLinkRequest__Output,
): Promise<OpenLinkReply> {
  const store = await freshStore(context);
  const at = context.now();
  const { id = "", name = "", linkUntil = 0 } = tokenWith(store, linkToken) ?? {};
  if (at >= linkUntil)
    throw unknown("this link was used, or has expired; ask for a new link, or log in with a token");
  const { secret } = tokenOfRequest(authorityKeyOf(store), { user: name, requestId: randomUUID() });
  await resultOf(store.propose({ kind: "openLink", at, id, secretHash: hashSecret(secret) }));
  return { token: `gmt_${id}_${secret}` };
}

/** The token whose secret this text has. */
function tokenWith(store: Store, text: string): ApiToken | undefined {
  const [, id, secret = ""] = FORM.exec(text) ?? [];
  const token = store.view().mesh?.apiTokens?.find((one) => one.id === id);
  return token !== undefined && secretMatches(secret, token.secretHash) ? token : undefined;
}

export async function listApiTokens(
  context: ApiContext,
  _request: ListApiTokensRequest__Output,
  user: Principal,
): Promise<ListApiTokensReply> {
  const tokens = listManaged(await freshStore(context), user);
  return { tokens: tokens.filter(({ expiresAt }) => expiresAt > context.now()).map(presentToken) };
}

export async function revokeApiToken(
  context: ApiContext,
  { requestId, name: typed }: RevokeApiTokenRequest__Output,
  user: Principal,
): Promise<RevokeApiTokenReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  const name = listManaged(store, user).some((one) => one.name === typed)
    ? typed
    : personalName(user.name, typed);
  await resultOf(store.propose({ kind: "revokeApiToken", at: context.now(), requestId, name }));
  return {};
}

/** The holder of the token in an `Authorization` header. Throws a CallError if it is none that is valid. */
export function holderOf(store: Store, authorization: string | undefined, now: number): Principal {
  const how = "send the header Authorization: Bearer TOKEN, with a token from gpumesh api-token create";
  const [scheme = "", text = ""] = authorization?.trim().split(/\s+/, 2) ?? [];
  if (scheme.toLowerCase() !== "bearer") throw unknown(`the request has no token: ${how}`);
  const token = tokenWith(store, text);
  if (token === undefined || token.linkUntil !== undefined)
    throw unknown(`the mesh does not know this token: ${how}`);
  const { name, expiresAt, by } = token;
  const { mesh } = store.view();
  const renew = "create a new token: gpumesh api-token create";
  if (now >= expiresAt)
    throw unknown(`token ${name} has expired (${formatInstant(expiresAt)}); ${renew} ${name}`);
  const holder = findPrincipal(mesh, subjectOfToken(mesh, token), now);
  if (holder !== null) return holder;
  throw unknown(
    `token ${name} is no longer valid, because its creator ${by} has lost access; ${renew} ${name}`,
  );
}

function presentToken({ name, role, workspace = "", at, expiresAt, by }: ApiToken): PresentedToken {
  return { name, role, workspace, sinceMs: at, expiresAtMs: expiresAt, madeBy: by };
}

function invalid(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}

function unknown(message: string): CallError {
  return new CallError(status.UNAUTHENTICATED, message);
}
