import { status, type ClientReadableStream } from "@grpc/grpc-js";
import type { PeerClient } from "../../../proto/gen/gpumesh/v1/Peer.ts";
import type { Peers } from "../../mesh/peers.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";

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
 * Yields the messages of the first source that answers. If none answers, throws the error of the first.
 *
 * @param onRelayed lets the next source go on where one has met damage
 */
export async function* relayFirst<Reply>(
  sources: Iterable<Source<Reply>> | AsyncIterable<Source<Reply>>,
  signal: AbortSignal,
  onRelayed?: (message: Reply) => void,
): AsyncGenerator<Reply, void> {
  let fault: unknown = null;
  for await (const open of sources) {
    signal.throwIfAborted();
    let hasBegun = false;
    // A call that is cancelled after its last reader has left still ends with an error.
    const source = open()?.on("error", () => undefined);
    const hangUp = (): void => source?.cancel();
    signal.addEventListener("abort", hangUp);
    try {
      if (source === undefined)
        throw new CallError(status.NOT_FOUND, "the node that holds the files is not in the mesh");
      for await (const message of source as AsyncIterable<Reply>) {
        hasBegun = true;
        onRelayed?.(message);
        yield message;
      }
      return;
    } catch (error) {
      const { code } = callErrorOf(error);
      // The job has changed the file, or has left it cut. A copy would hide that.
      if (code === status.ABORTED) throw error;
      const isDamaged = onRelayed !== undefined && code === status.DATA_LOSS;
      if ((hasBegun && !isDamaged) || signal.aborted) throw error;
      fault = isDamaged ? error : (fault ?? error);
    } finally {
      signal.removeEventListener("abort", hangUp);
      hangUp();
    }
  }
  throw fault;
}
