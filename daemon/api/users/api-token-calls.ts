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
import type { ApiToken } from "../../../scheduler/model/tokens/api-token.ts";
import { workspaceOf } from "../../../scheduler/model/users/confinement.ts";
import { mayDo, USER_ROLES } from "../../../scheduler/model/users/user.ts";
import { formatInstant } from "../../../scheduler/model/text/instant.ts";
import { accessOf, type Access } from "../../mesh/members/users.ts";
import { nodeNameSchema } from "../../security/ca.ts";
import { hashSecret, secretMatches, tokenOfRequest } from "../../security/join-token.ts";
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
import { requireUserSupport, roleNamed } from "./user-calls.ts";

const DAY_MS = 86_400_000;
const VALID_DEFAULT_MS = 90 * DAY_MS;
const VALID_MAX_MS = 366 * DAY_MS;
const FORM = /^gmt_([0-9a-f]{8})_([A-Za-z0-9_-]{22})$/;

export async function createApiToken(
  context: ApiContext,
  request: CreateApiTokenRequest__Output,
  by: string,
): Promise<CreateApiTokenReply> {
  const { requestId, name, validMs, workspace, asLink } = request;
  checkRequestId(requestId);
  if (workspace !== "") checkName(workspace);
  const named = nodeNameSchema.safeParse(name);
  if (!named.success)
    throw invalid(`${JSON.stringify(name.slice(0, 70))}: ${named.error.issues[0]?.message}`);
  if (validMs < 0 || validMs > VALID_MAX_MS)
    throw invalid(`valid_ms is ${validMs}; it must be 0 to ${VALID_MAX_MS} (366 days)`);
  const role = roleNamed(request.role);
  if (role === undefined) throw invalid(`give the token a role, one of: ${USER_ROLES.join(", ")}`);
  const store = storeOf(context);
  requireUserSupport(store);
  const url = await context.httpUrl();
  if (url === null)
    throw new CallError(
      status.FAILED_PRECONDITION,
      "API tokens need an HTTPS port, but the leader has none: set up the leader node again with --http-port 7481",
    );
  const purpose = `api token ${requestId}`;
  const { id, secret } = tokenOfRequest(authorityKeyOf(store), { user: by, requestId: purpose });
  const at = context.now();
  const token = {
    id,
    name,
    secretHash: hashSecret(secret),
    role,
    ...(workspace !== "" && { workspace }),
    expiresAt: at + (validMs || VALID_DEFAULT_MS),
    by,
    ...(asLink && { linkUntil: at + DAY_MS }),
  };
  await resultOf(store.propose({ kind: "createApiToken", at, requestId, token }));
  const kept = store.view().mesh?.apiTokens?.find((one) => one.id === id);
  return { kept: kept === undefined ? null : presentToken(kept), token: `gmt_${id}_${secret}`, url };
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
): Promise<ListApiTokensReply> {
  const tokens = (await freshStore(context)).view().mesh?.apiTokens ?? [];
  return { tokens: tokens.filter(({ expiresAt }) => expiresAt > context.now()).map(presentToken) };
}

export async function revokeApiToken(
  context: ApiContext,
  { requestId, name }: RevokeApiTokenRequest__Output,
): Promise<RevokeApiTokenReply> {
  checkRequestId(requestId);
  const store = storeOf(context);
  requireUserSupport(store);
  await resultOf(store.propose({ kind: "revokeApiToken", at: context.now(), requestId, name }));
  return {};
}

/** The user or script behind a request of the HTTPS port. */
export interface TokenHolder extends Access {
  readonly name: string;
}

/** The holder of the token in an `Authorization` header. Throws a CallError if it is none that is valid. */
export function holderOf(store: Store, authorization: string | undefined, now: number): TokenHolder {
  const how = "send the header Authorization: Bearer TOKEN, with a token from gpumesh api-token create";
  const [scheme = "", text = ""] = authorization?.trim().split(/\s+/, 2) ?? [];
  if (scheme.toLowerCase() !== "bearer") throw unknown(`the request has no token: ${how}`);
  const token = tokenWith(store, text);
  if (token === undefined || token.linkUntil !== undefined)
    throw unknown(`the mesh does not know this token: ${how}`);
  const { name, role, expiresAt, by } = token;
  const { mesh } = store.view();
  const renew = "create a new token: gpumesh api-token create";
  if (now >= expiresAt)
    throw unknown(`token ${name} has expired (${formatInstant(expiresAt)}); ${renew} ${name}`);
  const users = (mesh?.people ?? []).map((user) => ({
    ...user,
    role: user.removed === undefined ? user.role : null,
  }));
  // A token never allows more than the user who made it may do today.
  const maker = accessOf(users, { name: by }) ?? null;
  if (maker === null)
    throw unknown(
      `token ${name} is no longer valid, because its creator ${by} has lost access; ${renew} ${name}`,
    );
  const lesser = mayDo(maker.role, role) ? role : maker.role;
  const workspace = workspaceOf(mesh, name);
  return { name, role: lesser, ...(workspace !== null && { workspace }) };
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
