import { status } from "@grpc/grpc-js";
import { SECRET_NAME_PATTERN } from "../../../model/secrets/secret.ts";
import type { ListSecretsReply } from "../../../proto/gen/gpumesh/v1/ListSecretsReply.ts";
import type { ListSecretsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListSecretsRequest.ts";
import type { SetSecretReply } from "../../../proto/gen/gpumesh/v1/SetSecretReply.ts";
import type { SetSecretRequest__Output } from "../../../proto/gen/gpumesh/v1/SetSecretRequest.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { KEPT_OWNER, seal } from "../../security/sealing.ts";
import type { ApiContext } from "../api-context.ts";
import { authorityKeyOf, checkName, checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { secretValueSchema } from "../jobs/job-secrets.ts";

export async function setSecret(
  context: ApiContext,
  { requestId, name, value, workspace: given }: SetSecretRequest__Output,
  by: Principal,
): Promise<SetSecretReply> {
  checkRequestId(requestId);
  const issue = secretValueSchema.safeParse(value ?? "").error?.issues[0];
  const allowed = SECRET_NAME_PATTERN.test(name)
    ? issue?.message
    : "a secret name of 1 to 127 letters, digits, - and _";
  if (allowed !== undefined) throw new CallError(status.INVALID_ARGUMENT, `give ${allowed}`);
  if (given !== "") checkName(given);
  const store = storeOf(context);
  const { mesh } = store.view();
  const only = by.workspace;
  const known = mesh?.secrets?.find((secret) => secret.name === name);
  const isOthers = (known !== undefined && known.workspace !== only) || (given !== "" && given !== only);
  if (only !== undefined && isOthers)
    throw new CallError(
      status.PERMISSION_DENIED,
      `${by.name} has access only to workspace ${only}, but secret ${name} does not belong to that workspace`,
    );
  const workspace = given || (only ?? "");
  const label = { owner: KEPT_OWNER, name };
  const sealed = value === undefined ? null : seal(authorityKeyOf(store), label, value);
  const command = {
    kind: "setSecret",
    at: context.now(),
    requestId,
    name,
    sealed,
    ...(workspace !== "" && { workspace }),
    by: by.name,
  } as const;
  await resultOf(store.propose(command));
  return {};
}

export async function listSecrets(
  context: ApiContext,
  _request: ListSecretsRequest__Output,
  user: Principal,
): Promise<ListSecretsReply> {
  const view = (await freshStore(context)).view();
  const isSeen = seenBy(user);
  const secrets = (view.mesh?.secrets ?? []).filter(({ workspace }) => isSeen(workspace));
  return {
    secrets: secrets.map(({ name, workspace = "", setBy, setAt }) => {
      return { name, workspace, setBy, setAtMs: setAt };
    }),
  };
}
