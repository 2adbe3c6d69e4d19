import type { ClientUnaryCall, requestCallback } from "@grpc/grpc-js";
import type { PeerConnection, Peers } from "./peers.ts";

/**
 * Makes one unary call to a daemon, and cancels it when the signal aborts. The message of an error names the node.
 */
export function callPeer<Reply>(
  peers: Pick<Peers, "connection">,
  node: string,
  signal: AbortSignal,
  begin: (clients: PeerConnection, done: requestCallback<Reply>) => ClientUnaryCall,
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const clients = peers.connection(node);
    if (clients === null) throw new Error(`the address of node ${node} is not known`);
    const cancel = (): void => call.cancel();
    const call = begin(clients, (error, reply) => {
      signal.removeEventListener("abort", cancel);
      if (error === null && reply !== undefined) resolve(reply);
      else
        reject(new Error(`node ${node}: ${signal.aborted ? "no answer" : error?.details}`, { cause: error }));
    });
    signal.addEventListener("abort", cancel);
  });
}
