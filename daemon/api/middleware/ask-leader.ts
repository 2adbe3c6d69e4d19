import { status } from "@grpc/grpc-js";
import type { ReplyOf, RequestOf } from "../../../proto/unary.ts";
import type { MemberCalls } from "../../mesh/call-peer.ts";
import { LeaderClient, NoLeader } from "../../mesh/leader-client.ts";
import type { ApiContext } from "../api-context.ts";
import { callErrorOf, CallError } from "../../mesh/call-error.ts";

const TIMEOUT_MS = 10_000;

/** Passes a call on to the leader with this name, under the certificate of this daemon. */
export function askLeader<Name extends keyof MemberCalls>(
  { peers }: Pick<ApiContext, "peers">,
  leader: string | null,
  name: Name,
  request: RequestOf<MemberCalls[Name]>,
  timeoutMs = TIMEOUT_MS,
): Promise<ReplyOf<MemberCalls[Name]>> {
  return new LeaderClient(peers, () => leader).call(timeoutMs, name, request).catch((error: unknown) => {
    throw error instanceof NoLeader
      ? new CallError(status.UNAVAILABLE, "the mesh has no leader at the moment; try again shortly")
      : callErrorOf(error);
  });
}
