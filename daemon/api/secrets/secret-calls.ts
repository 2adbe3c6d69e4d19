import { status } from "@grpc/grpc-js";
import type { SetSecret } from "../../../model/command.ts";
import { findHolder, joinSecretName, splitSecretName } from "../../../model/secrets/personal.ts";
import { SECRET_NAME_PATTERN } from "../../../model/secrets/secret.ts";
import type { ListSecretsReply } from "../../../proto/gen/gpumesh/v1/ListSecretsReply.ts";
import type { ListSecretsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListSecretsRequest.ts";
import type { SetPersonalSecretRequest__Output } from "../../../proto/gen/gpumesh/v1/SetPersonalSecretRequest.ts";
import type { SetSecretReply } from "../../../proto/gen/gpumesh/v1/SetSecretReply.ts";
import type { SetSecretRequest__Output } from "../../../proto/gen/gpumesh/v1/SetSecretRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { mayDo } from "../../../model/users/user.ts";
import { isProviderSecret } from "../../../state/secret-access.ts";
import { KEPT_OWNER, seal } from "../../security/sealing.ts";
import type { ApiContext } from "../api-context.ts";
import { authorityKeyOf, checkName, checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { secretValueSchema } from "../jobs/job-secrets.ts";
import { needRole } from "../middleware/roles.ts";

export async function setSecret(
  context: ApiContext,
  request: SetSecretRequest__Output,
  by: Principal,
): Promise<SetSecretReply> {
  const { name, workspace: given } = request;
  if (given === "" && !mayDo(by.role, "operator")) return setPersonalSecret(context, request, by);
  needRole(by, { role: "operator", wholeMesh: false });
  checkRequest(request);
  if (given !== "") checkName(given);
  const view = (await freshStore(context)).view();
  const only = by.workspace;
  const known = view.mesh?.secrets?.find((secret) => secret.name === name);
  const isOthers = (known !== undefined && known.workspace !== only) || (given !== "" && given !== only);
  if (only !== undefined && (isOthers || isProviderSecret(view, name)))
    throw new CallError(
      status.PERMISSION_DENIED,
      `${by.name} has access only to workspace ${only}, but secret ${name} ${isOthers ? "does not belong to that workspace" : "is a cloud provider's key"}`,
    );
  const workspace = given || only;
  await commit(context, request, { name, by: by.name, ...(workspace && { workspace }) });
  return {};
}

export async function setPersonalSecret(
  context: ApiContext,
  request: SetPersonalSecretRequest__Output,
  by: Principal,
): Promise<SetSecretReply> {
  checkRequest(request);
  const { mesh } = (await freshStore(context)).view();
  const holder = findHolder(mesh, by);
  if (holder === undefined)
    throw new CallError(
      status.PERMISSION_DENIED,
      `${by.name} calls as a service, or with a token that has a lower role than its user, and so has no personal secrets; log in as a user, or ask an operator to store secret ${request.name}`,
    );
  await commit(context, request, { name: joinSecretName(holder, request.name), by: by.name });
  return { personal: true };
}

export async function listSecrets(
  context: ApiContext,
  _request: ListSecretsRequest__Output,
  user: Principal,
): Promise<ListSecretsReply> {
  const view = (await freshStore(context)).view();
  const [isSeen, own] = [seenBy(user), findHolder(view.mesh, user)];
  const secrets = (view.mesh?.secrets ?? []).flatMap(({ name: stored, workspace, setBy, setAt }) => {
    const { holder, name } = splitSecretName(stored);
    if (holder === undefined ? !isSeen(workspace) : holder !== own) return [];
    const kind = holder === undefined ? (isProviderSecret(view, name) ? "provider" : "shared") : "personal";
    return { name, kind, workspace: workspace ?? "", setBy, setAtMs: setAt };
  });
  return { secrets: secrets.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name)) };
}

function checkRequest({ requestId, name, value }: SetPersonalSecretRequest__Output): void {
  checkRequestId(requestId);
  const issue = secretValueSchema.safeParse(value ?? "").error?.issues[0];
  const allowed = SECRET_NAME_PATTERN.test(name)
    ? issue?.message
    : "a secret name of 1 to 127 letters, digits, - and _";
  if (allowed !== undefined) throw new CallError(status.INVALID_ARGUMENT, `give ${allowed}`);
}

async function commit(
  context: ApiContext,
  { requestId, value }: SetPersonalSecretRequest__Output,
  secret: Pick<SetSecret, "name" | "workspace" | "by">,
): Promise<void> {
  const store = storeOf(context);
  const label = { owner: KEPT_OWNER, name: secret.name };
  const sealed = value === undefined ? null : seal(authorityKeyOf(store), label, value);
  await resultOf(store.propose({ kind: "setSecret", at: context.now(), requestId, sealed, ...secret }));
}
