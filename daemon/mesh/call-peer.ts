import type { ServiceError } from "@grpc/grpc-js";
import { callUnary, type ReplyOf, type RequestOf, type UnaryOptions } from "../../proto/unary.ts";
import type { PeerConnection, Peers } from "./peers.ts";

type CallsOf<Service extends keyof PeerConnection> = {
  readonly [
    Name in keyof PeerConnection[Service] & string as `${Service}.${Name}`
  ]: PeerConnection[Service][Name];
};
/** The methods of a daemon, by names such as `peer.dial`. */
export type MemberCalls = CallsOf<"peer"> &
  CallsOf<"api"> &
  CallsOf<"certificates"> &
  CallsOf<"nodeCertificate"> &
  CallsOf<"userCertificates">;

export function callMember<Name extends keyof MemberCalls>(
  clients: PeerConnection,
  name: Name,
  request: RequestOf<MemberCalls[Name]>,
  options: UnaryOptions,
): Promise<ReplyOf<MemberCalls[Name]>> {
  const [service, method] = name.split(".") as [keyof PeerConnection, Name];
  return callUnary(clients[service] as unknown as MemberCalls, method, request, options);
}

/** Makes one unary call to a daemon, and cancels it when the signal aborts. The message of an error names the node. */
export async function callPeer<Name extends keyof MemberCalls>(
  peers: Pick<Peers, "connection">,
  node: string,
  signal: AbortSignal,
  name: Name,
  request: RequestOf<MemberCalls[Name]>,
): Promise<ReplyOf<MemberCalls[Name]>> {
  signal.throwIfAborted();
  const clients = peers.connection(node);
  if (clients === null) throw new Error(`the address of node ${node} is not known`);
  return callMember(clients, name, request, { signal }).catch((error: unknown) => {
    throw new Error(`node ${node}: ${signal.aborted ? "no answer" : (error as ServiceError).details}`, {
      cause: error,
    });
  });
}
