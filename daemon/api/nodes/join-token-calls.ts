import { status } from "@grpc/grpc-js";
import { nodeId, poolId } from "../../../model/ids.ts";
import { whyNotValid, whyUsedUp, type JoinTerms, type JoinToken } from "../../../model/tokens/join-token.ts";
import type { CreateJoinTokenReply } from "../../../proto/gen/gpumesh/v1/CreateJoinTokenReply.ts";
import type { CreateJoinTokenRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateJoinTokenRequest.ts";
import type { KeptJoinToken } from "../../../proto/gen/gpumesh/v1/KeptJoinToken.ts";
import type { ListJoinTokensReply } from "../../../proto/gen/gpumesh/v1/ListJoinTokensReply.ts";
import type { ListJoinTokensRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJoinTokensRequest.ts";
import type { RevokeJoinTokenReply } from "../../../proto/gen/gpumesh/v1/RevokeJoinTokenReply.ts";
import type { RevokeJoinTokenRequest__Output } from "../../../proto/gen/gpumesh/v1/RevokeJoinTokenRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { joinLine } from "../../installer/join-line.ts";
import { nodeNameSchema } from "../../security/ca.ts";
import { hashSecret, tokenOfRequest } from "../../security/join-token.ts";
import type { ApiContext } from "../api-context.ts";
import { authorityKeyOf, checkName, checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

const VALID_DEFAULT_MS = 3_600_000;
export const VALID_MAX_MS = 7 * 24 * 3_600_000;
const USES_MAX = 10_000;

export async function createJoinToken(
  context: ApiContext,
  request: CreateJoinTokenRequest__Output,
  user: Principal,
): Promise<CreateJoinTokenReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const validMs = request.validMs === 0 ? VALID_DEFAULT_MS : request.validMs;
  if (validMs < 0 || validMs > VALID_MAX_MS)
    throw invalid(`valid_ms is ${validMs}; it must be 0 to ${VALID_MAX_MS} (7 days)`);
  const asked = termsOf(request);
  const store = storeOf(context);
  const { id, secret } = tokenOfRequest(authorityKeyOf(store), { user: user.name, requestId });
  const at = context.now();
  const expiresAt = at + validMs;
  const command = {
    kind: "addJoinToken",
    at,
    id,
    secretHash: hashSecret(secret),
    expiresAt,
    terms: { ...asked, by: user.name },
  } as const;
  await resultOf(store.propose(command));
  // An earlier try of this request may have made the token. Then that token's expiry holds.
  const made = store.view().tokens.get(id);
  const token = context.joinToken({ id, secret });
  const installer = context.installer();
  return {
    token,
    expiresAtMs: made?.expiresAt ?? expiresAt,
    joinLine: installer === null ? "" : joinLine(installer, token),
    kept: made === undefined ? null : presentToken(made),
  };
}

export async function listJoinTokens(
  context: ApiContext,
  _request: ListJoinTokensRequest__Output,
): Promise<ListJoinTokensReply> {
  const { tokens } = (await freshStore(context)).view();
  const now = context.now();
  const valid = [...tokens.values()].filter(
    (token) => whyUsedUp(token) === null && whyNotValid(token, token.node ?? nodeId(""), now) === null,
  );
  return { tokens: valid.toSorted((a, b) => a.expiresAt - b.expiresAt).map(presentToken) };
}

export async function revokeJoinToken(
  context: ApiContext,
  { id }: RevokeJoinTokenRequest__Output,
  by: Principal,
): Promise<RevokeJoinTokenReply> {
  const store = await freshStore(context);
  await resultOf(store.propose({ kind: "revokeJoinToken", at: context.now(), id, by: by.name }));
  return {};
}

/** Throws a CallError if a value is not allowed. */
function termsOf({ pool, spot, uses, node }: CreateJoinTokenRequest__Output): JoinTerms {
  if (pool !== "") checkName(pool);
  if (uses < 0 || uses > USES_MAX)
    throw invalid(`uses is ${uses}; it must be 1 to ${USES_MAX}, or 0 for any number`);
  const name = node === "" ? null : nodeNameSchema.safeParse(node);
  if (name?.success === false)
    throw invalid(
      `${JSON.stringify(node.slice(0, 70))} cannot be a node's name: ${name.error.issues[0]?.message}`,
    );
  return {
    ...(pool === "" ? {} : { pool: poolId(pool) }),
    ...(spot ? { spot } : {}),
    ...(uses === 0 ? {} : { uses }),
    ...(node === "" ? {} : { node: nodeId(node) }),
  };
}

function presentToken(token: JoinToken): KeptJoinToken {
  const { id, expiresAt, pool = "", spot = false, uses = 0, node = "", used = 0, by = "" } = token;
  return { id, expiresAtMs: expiresAt, pool, spot, uses, node, used, madeBy: by };
}

function invalid(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}
