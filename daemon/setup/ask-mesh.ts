import * as grpc from "@grpc/grpc-js";
import { callUnary, type ReplyOf, type RequestOf } from "../../proto/unary.ts";
import { channelErrorOf } from "../mesh/tls/channels.ts";
import { SetupError } from "./data-folder.ts";

const CALL_TIMEOUT_MS = 10_000;
const TRIES_MAX = 10;
const RETRY_DELAY_MS = 500;

const MAY_BE_REPEATED: ReadonlySet<grpc.status> = new Set([
  grpc.status.UNAVAILABLE,
  grpc.status.DEADLINE_EXCEEDED,
]);

/** The mesh has answered, and the answer is no. */
export class RefusedError extends SetupError {}

/**
 * Makes one call on a channel and closes the channel. While the mesh has no leader, the call is repeated, so the request
 * needs an id that makes a repeat safe. Rejects with a RefusedError that has the mesh's answer, or with another SetupError if
 * there was none.
 *
 * @param retryForMs the call is repeated for at least this long
 */
export async function askMesh<Client extends grpc.Client, Name extends keyof Client>(
  address: string,
  client: Client,
  name: Name,
  request: RequestOf<Client[Name]>,
  retryForMs = 0,
): Promise<ReplyOf<Client[Name]>> {
  const retryUntil = performance.now() + retryForMs;
  try {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await callUnary(client, name, request, { timeoutMs: CALL_TIMEOUT_MS });
      } catch (error) {
        if (!isServiceError(error)) throw error;
        if (!MAY_BE_REPEATED.has(error.code)) throw new RefusedError(error.details);
        if (attempt >= TRIES_MAX && performance.now() >= retryUntil)
          throw new SetupError(channelErrorOf(error, address).message);
        await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
      }
    }
  } finally {
    client.close();
  }
}

function isServiceError(error: unknown): error is grpc.ServiceError {
  return error instanceof Error && "details" in error && "code" in error;
}
