import type { ApplyResult } from "../../model/command.ts";
import { defined } from "../../model/defined.ts";
import { replaceSecrets } from "../../model/secrets/former-secrets.ts";
import { nameHolder, splitSecretName } from "../../model/secrets/personal.ts";
import { whyNotForLogin, whyUsedUp } from "../../model/tokens/join-token.ts";
import type { LogIn, RemovePerson, SetPerson } from "../../model/users/user-command.ts";
import { personalName, USERS_MAX, type UserRecord } from "../../model/users/user.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import { addJoinToken } from "./mesh.ts";
import { withUids } from "../uids.ts";

export function setPerson(state: State, command: SetPerson): ApplyResult {
  return once(state, command.requestId, () => {
    const { name, role, workspace, at, by, token } = command;
    if (state.mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const users = state.mesh.people ?? [];
    const known = users.find((user) => user.name === name);
    const isNew = known === undefined || known.removed !== undefined;
    if (known === undefined && users.length >= USERS_MAX)
      return refused("impossible", `the limit of ${USERS_MAX} users is reached (removed users count too)`);
    if (isNew && state.mesh.apiTokens?.some((one) => one.name === name && one.expiresAt > at) === true)
      return refused(
        "already-exists",
        `${name} is already the name of an API token; choose another name, or revoke the token: gpumesh api-token revoke ${name}`,
      );
    const number = isNew
      ? Math.max(state.mesh.restoreEpoch ?? 0, ...users.map((user) => user.number)) + 1
      : known.number;
    const isNameReused = known?.removed !== undefined;
    const before: UserRecord = isNew
      ? { name, number, role: "contributor", at, by, ...(isNameReused && { isNameReused }) }
      : known;
    const user = { ...mapped(within(before, workspace), command.account), role: role ?? before.role };
    if (token !== undefined) {
      const terms = { person: { name, number }, uses: 1, by };
      const added = addJoinToken(state, { kind: "addJoinToken", at, ...token, terms });
      if (added.kind === "refused") return added;
    }
    return put(state, user, at);
  });
}

export function removePerson(state: State, { requestId, name, at, by }: RemovePerson): ApplyResult {
  return once(state, requestId, () => {
    const known = state.mesh?.people?.find((user) => user.name === name);
    if (known === undefined) return refused("not-found", `the mesh has no user named ${name}`);
    if (known.removed !== undefined) return APPLIED;
    endTokensOf(state, name);
    return put(state, { ...known, removed: { at, by } }, at);
  });
}

export function logIn(state: State, { requestId, tokenId, secretHash, at }: LogIn): ApplyResult {
  return once(state, requestId, () => {
    const token = state.tokens.get(tokenId);
    if (token === undefined || token.secretHash !== secretHash)
      return refused("not-permitted", "the mesh does not know this token");
    const known = state.mesh?.people?.find((user) => user.number === token.person?.number);
    const hasAccess = known !== undefined && known.removed === undefined;
    const ended = hasAccess ? null : `${token.person?.name} no longer has access to this mesh`;
    const fault = whyNotForLogin(token, at) ?? whyUsedUp(token) ?? ended;
    if (fault !== null) return refused("not-permitted", fault);
    state.putToken({ ...token, used: (token.used ?? 0) + 1 });
    return APPLIED;
  });
}

/** Personal notifications and secrets end with them. */
function endTokensOf(state: State, name: string): void {
  const { mesh } = state;
  const apiTokens = mesh?.apiTokens?.filter((token) => token.by !== name);
  const subscriptions = mesh?.subscriptions?.filter((one) => one.name !== personalName(name, one.name));
  const holder = nameHolder(mesh, name);
  const secrets = mesh?.secrets?.filter((secret) => splitSecretName(secret.name).holder !== holder);
  if (mesh !== null)
    state.setMesh({
      ...mesh,
      ...defined({ apiTokens, subscriptions }),
      ...(secrets && replaceSecrets(mesh, secrets)),
    });
}

/** The user with a role for this workspace only. Null is for all, undefined for the present one. */
function within(
  { workspace: present, ...user }: UserRecord,
  workspace: SetPerson["workspace"] = present,
): UserRecord {
  return workspace ? { ...user, workspace } : user;
}

/** The user with this account of the nodes. Null is for none, undefined for the present one. */
function mapped(
  { account: present, ...user }: UserRecord,
  account: SetPerson["account"] = present,
): UserRecord {
  return account ? { ...user, account } : user;
}

function put(state: State, user: UserRecord, at: number): ApplyResult {
  const { mesh } = state;
  if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
  const others = (mesh.people ?? []).filter(({ name }) => name !== user.name);
  const users = [...others, user].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  state.setMesh(withUids({ ...mesh, people: users }, at));
  return APPLIED;
}
