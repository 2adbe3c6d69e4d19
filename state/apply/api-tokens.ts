import {
  API_TOKENS_MAX,
  PERSONAL_TOKENS_MAX,
  type CreateApiToken,
  type OpenLink,
  type RevokeApiToken,
} from "../../model/tokens/api-token.ts";
import type { ApplyResult } from "../../model/command.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { withUids } from "../uids.ts";

export function createApiToken(state: State, { requestId, token, at }: CreateApiToken): ApplyResult {
  return once(state, requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const { name } = token;
    const valid = (mesh.apiTokens ?? []).filter(({ expiresAt }) => expiresAt > at);
    if (valid.some((one) => one.name === name))
      return refused(
        "already-exists",
        `token ${name} already exists; choose another name, or revoke it: gpumesh api-token revoke ${name}`,
      );
    if (mesh.people?.some((user) => user.name === name) === true)
      return refused("already-exists", `${name} is a user of this mesh; choose another name for the token`);
    if (token.personal && mesh.people?.some((user) => user.name === token.by && user.removed) === true)
      return refused("not-permitted", `${token.by} has no access to this mesh any more`);
    if (
      token.personal &&
      valid.filter((one) => one.personal && one.by === token.by).length >= PERSONAL_TOKENS_MAX
    )
      return refused(
        "impossible",
        `you have ${PERSONAL_TOKENS_MAX} tokens: revoke one first; see gpumesh api-token list`,
      );
    if (valid.length >= API_TOKENS_MAX)
      return refused(
        "impossible",
        `the limit of ${API_TOKENS_MAX} valid tokens is reached: revoke one first`,
      );
    const apiTokens = [...valid, { ...token, at }].toSorted((a, b) => (a.name < b.name ? -1 : 1));
    state.setMesh(withUids({ ...mesh, apiTokens }, at));
    return APPLIED;
  });
}

export function openLink(state: State, { id, secretHash, at }: OpenLink): ApplyResult {
  const { mesh } = state;
  const before = mesh?.apiTokens ?? [];
  const link = before.find((one) => one.id === id && at < (one.linkUntil ?? 0));
  if (mesh === null || link === undefined) return refused("not-found", "this link was used, or has expired");
  const { linkUntil: _, ...token } = { ...link, secretHash };
  state.setMesh({ ...mesh, apiTokens: before.map((one) => (one === link ? token : one)) });
  return APPLIED;
}

export function revokeApiToken(state: State, { requestId, name }: RevokeApiToken): ApplyResult {
  return once(state, requestId, () => {
    const { mesh } = state;
    const before = mesh?.apiTokens ?? [];
    const apiTokens = before.filter((one) => one.name !== name);
    if (mesh === null || apiTokens.length === before.length)
      return refused("not-found", `there is no token ${name}; see gpumesh api-token list`);
    state.setMesh({ ...mesh, apiTokens });
    return APPLIED;
  });
}
