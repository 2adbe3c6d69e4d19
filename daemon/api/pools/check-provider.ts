import { status, type ServerWritableStream } from "@grpc/grpc-js";
import type { CheckProviderRequest__Output } from "../../../proto/gen/gpumesh/v1/CheckProviderRequest.ts";
import type { ProviderCheck } from "../../../proto/gen/gpumesh/v1/ProviderCheck.ts";
import { send } from "../../../runtime/streams.ts";
import { CallError } from "../../mesh/call-error.ts";
import { secretsOfProvider } from "../../orders/open-secrets.ts";
import { checkName, freshStore, type ApiContext } from "../api-context.ts";

/** A stream, because a cloud's tool may take longer than a unary call is given. */
export async function checkProvider(
  context: ApiContext,
  call: ServerWritableStream<CheckProviderRequest__Output, ProviderCheck>,
): Promise<void> {
  const { name } = call.request;
  checkName(name);
  const view = (await freshStore(context)).view();
  const record = view.cloud.providers.get(name);
  if (view.mesh === null || record === undefined)
    throw new CallError(
      status.NOT_FOUND,
      `no provider ${name} has been set; all providers: gpumesh provider list`,
    );
  const plans = [...view.cloud.plans.values()].filter(({ provider }) => provider === name);
  const setup = { mesh: view.mesh.id, record, variables: secretsOfProvider(view, record), plans };
  const cancelled = new AbortController();
  call.once("cancelled", () => cancelled.abort());
  if (call.cancelled) return;
  for await (const check of context.checkProvider(setup, cancelled.signal))
    await send<ProviderCheck>(call, check, cancelled.signal);
  call.end();
}
