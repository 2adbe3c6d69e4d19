import { status } from "@grpc/grpc-js";
import type { CallOptions, requestCallback } from "@grpc/grpc-js";
import type { PeerConnection } from "../../mesh/peers.ts";
import type { ApiContext } from "../api-context.ts";
import { callErrorOf, CallError } from "../call-error.ts";

const TIMEOUT_MS = 10_000;

/** Passes a call on to the leader with this name, under the certificate of this daemon. */
export function askLeader<Reply>(
  { peers }: Pick<ApiContext, "peers">,
  name: string | null,
  send: (leader: PeerConnection, options: CallOptions, done: requestCallback<Reply>) => void,
): Promise<Reply> {
  const leader = name === null ? null : peers.connection(name);
  return new Promise((resolve, reject) => {
    if (leader === null)
      return reject(
        new CallError(status.UNAVAILABLE, "the mesh has no leader at the moment; try again shortly"),
      );
    return send(leader, { deadline: Date.now() + TIMEOUT_MS }, (error, reply) => {
      if (error !== null) reject(callErrorOf(error));
      else if (reply === undefined) reject(new CallError(status.INTERNAL, "the leader answered nothing"));
      else resolve(reply);
    });
  });
}
