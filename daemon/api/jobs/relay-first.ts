import { status, type ClientReadableStream, type ServerWritableStream } from "@grpc/grpc-js";
import type { PeerClient } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { Peers } from "../../mesh/peers.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { waitForDrain } from "../../mesh/server-streams.ts";

/** Begins a call to another daemon; undefined if its address is not known. */
export type Source<Reply> = () => ClientReadableStream<Reply> | undefined;

export function sourceAt<Reply>(
  peers: Peers,
  node: string,
  ask: (peer: PeerClient) => ClientReadableStream<Reply>,
): Source<Reply> {
  return () => {
    const line = peers.connection(node);
    return line === null ? undefined : ask(line.peer);
  };
}

/**
 * Passes on the messages of the first source that answers, each with the fields of `extra`, and leaves the call open.
 * Returns whether there were any. If none answers, throws the error of the first.
 *
 * @param onRelayed lets the next source go on where one has met damage
 */
export async function relayFirst<Request, Reply>(
  sources: Iterable<Source<Reply>> | AsyncIterable<Source<Reply>>,
  call: ServerWritableStream<Request, Reply>,
  extra: Partial<Reply> = {},
  onRelayed?: (message: Reply) => void,
): Promise<boolean> {
  let fault: unknown = null;
  for await (const open of sources) {
    let hasBegun = false;
    const source = open();
    const hangUp = (): void => source?.cancel();
    call.once("cancelled", hangUp);
    try {
      if (source === undefined)
        throw new CallError(status.NOT_FOUND, "the node that holds the files is not in the mesh");
      for await (const message of source as AsyncIterable<Reply>) {
        hasBegun = true;
        onRelayed?.(message);
        if (!call.write({ ...message, ...extra })) await waitForDrain(call);
      }
      return hasBegun;
    } catch (error) {
      const isDamaged = onRelayed !== undefined && callErrorOf(error).code === status.DATA_LOSS;
      if ((hasBegun && !isDamaged) || call.cancelled) throw error;
      fault = isDamaged ? error : (fault ?? error);
    } finally {
      call.off("cancelled", hangUp);
    }
  }
  throw fault;
}
