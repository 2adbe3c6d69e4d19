import { status } from "@grpc/grpc-js";
import type { CallOptions, requestCallback } from "@grpc/grpc-js";
import { LeaderClient, NoLeader } from "../../mesh/leader-client.ts";
import type { PeerConnection } from "../../mesh/peers.ts";
import type { ApiContext } from "../api-context.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";

const TIMEOUT_MS = 10_000;

/** Passes a call on to the leader with this name, under the certificate of this daemon. */
export function askLeader<Reply>(
  { peers }: Pick<ApiContext, "peers">,
  name: string | null,
  send: (leader: PeerConnection, options: CallOptions, done: requestCallback<Reply>) => void,
): Promise<Reply> {
  return new LeaderClient(peers, () => name).call(TIMEOUT_MS, send).catch((error: unknown) => {
    throw error instanceof NoLeader
      ? new CallError(status.UNAVAILABLE, "the mesh has no leader at the moment; try again shortly")
      : callErrorOf(error);
  });
}
