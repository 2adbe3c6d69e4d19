import { status, type ServiceError } from "@grpc/grpc-js";
import { loadApi } from "../../proto/load.ts";
import { callUnary } from "../../proto/unary.ts";
import { openChannel, unusedCredentials } from "../mesh/tls/channels.ts";
import { readClientContext } from "../security/credentials-store.ts";

const CALL_TIMEOUT_MS = 10_000;

/** Whether the daemon at this address refuses the credentials in the folder. False if it does not answer. */
export async function isContextRevoked(folder: string, address: string): Promise<boolean> {
  const found = await readClientContext(folder);
  if (found.kind !== "found") return false;
  const channel = openChannel({ address, peerName: null, identity: found.context.credentials });
  const api = new (loadApi().Api)(address, unusedCredentials, { channelOverride: channel });
  try {
    // Every role may make this call. It is not forwarded, so a refusal is about the caller and not about the daemon.
    await callUnary(api, "findFolder", {}, { timeoutMs: CALL_TIMEOUT_MS });
    return false;
  } catch (error) {
    return (error as ServiceError).code === status.PERMISSION_DENIED;
  } finally {
    api.close();
  }
}
