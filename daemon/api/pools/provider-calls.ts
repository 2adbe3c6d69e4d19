import { status } from "@grpc/grpc-js";
import { azureAccountOf } from "../../../model/pool/azure-account.ts";
import {
  AZURE_SECRET,
  LOCAL_PROVIDER,
  PROVIDER_TASKS,
  type ProviderRecord,
} from "../../../model/pool/provider.ts";
import type { Provider__Output } from "../../../proto/gen/gpumesh/v1/Provider.ts";
import type { ListProvidersReply } from "../../../proto/gen/gpumesh/v1/ListProvidersReply.ts";
import type { ListProvidersRequest__Output } from "../../../proto/gen/gpumesh/v1/ListProvidersRequest.ts";
import type { SetProviderReply } from "../../../proto/gen/gpumesh/v1/SetProviderReply.ts";
import type { SetProviderRequest__Output } from "../../../proto/gen/gpumesh/v1/SetProviderRequest.ts";
import type { ApiContext } from "../api-context.ts";
import { checkName, checkRequestId, freshStore, resultOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

const PROGRAM_LENGTH_MAX = 100_000;

export async function setProvider(
  context: ApiContext,
  { requestId, name, provider: given }: SetProviderRequest__Output,
): Promise<SetProviderReply> {
  checkRequestId(requestId);
  checkName(name);
  if (name === LOCAL_PROVIDER)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `the provider name ${name} is reserved for development meshes: choose another name`,
    );
  const store = await freshStore(context);
  const provider = given === null ? null : recordOf(name, given);
  await resultOf(store.propose({ kind: "setProvider", at: context.now(), requestId, name, provider }));
  return {};
}

function recordOf(name: string, given: Provider__Output): ProviderRecord {
  const secrets = Object.entries(given.secrets).map(([variable, kept]) => ({ name: variable, kept }));
  if (given.azure !== null) {
    const azure = azureAccountOf(given.azure);
    if ("fault" in azure) throw new CallError(status.INVALID_ARGUMENT, azure.fault);
    if (azure.managedIdentity === true && secrets.length > 0)
      throw new CallError(
        status.INVALID_ARGUMENT,
        "secret: a managed identity does not use a secret; leave it out",
      );
    if (azure.managedIdentity !== true && !(AZURE_SECRET in given.secrets))
      throw new CallError(
        status.INVALID_ARGUMENT,
        `the service principal's secret is missing: give it as a secret named ${AZURE_SECRET}`,
      );
    return { name, azure, secrets };
  }
  const { create, delete: remove, list } = given;
  const programs = { create, delete: remove, list };
  for (const task of PROVIDER_TASKS) {
    const { length } = programs[task];
    if (!programs[task].startsWith("#!") || length > PROGRAM_LENGTH_MAX)
      throw new CallError(
        status.INVALID_ARGUMENT,
        `program ${task} must be a script of at most ${PROGRAM_LENGTH_MAX} characters that starts with a shebang line, such as #!/bin/sh`,
      );
  }
  return { name, programs, secrets };
}

export async function listProviders(
  context: ApiContext,
  _request: ListProvidersRequest__Output,
): Promise<ListProvidersReply> {
  const { providers } = (await freshStore(context)).view().cloud;
  return {
    providers: [
      ...context.ownProviders.map((name) => ({ name })),
      ...[...providers.values()].map(({ name, secrets, ...how }) => ({
        name,
        ...("programs" in how ? how.programs : how),
        secrets: Object.fromEntries(secrets.map((secret) => [secret.name, secret.kept])),
      })),
    ],
  };
}
