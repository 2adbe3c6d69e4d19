import type { TLSSocket } from "node:tls";
import { releaseBuffer } from "../../../transfer/buffers.ts";
import { Interrupted, toFault } from "../../../transfer/faults.ts";
import { Frames, NO_DATA, type Frame } from "../../../transfer/frames.ts";
import { BLOCK_BYTES } from "../../../transfer/manifest.ts";
import { STALL_MS_MAX, type Request } from "../../../transfer/stream.ts";
import type { Throttles } from "../../../transfer/throttle.ts";
import type { CallContext } from "../../workers/worker-calls.ts";

/** A stream is not read while its unanswered requests exceed this. */
const BACKLOG_BYTES_MAX = 4 * BLOCK_BYTES;
const REQUEST_BYTES = 4_096;

/** Answers the requests of one stream; undefined for a verb that it does not serve. Both buffers are released for it. */
export type Service = (request: Request, data: Buffer) => Promise<Buffer | undefined> | Buffer | undefined;

export interface GrantedTransfer {
  readonly grant: string;
  readonly publicKey: Uint8Array;
}

/** The streams that this node has granted. A grant is valid once, for a short time, and for the holder of one key. */
export class Grants {
  readonly #open = new Map<string, GrantedTransfer & { readonly redeem: (socket: TLSSocket) => Service }>();

  /** Resolves when the stream has closed, or the grant has expired. */
  offer(
    offer: GrantedTransfer,
    service: Service,
    { signal, onBytes }: Omit<CallContext, "socket">,
  ): Promise<void> {
    const over = Promise.withResolvers<void>();
    const expiry = setTimeout(over.resolve, STALL_MS_MAX).unref();
    signal.addEventListener("abort", () => over.resolve());
    const redeem = (socket: TLSSocket): Service => {
      clearTimeout(expiry);
      socket.once("close", () => over.resolve());
      void over.promise.then(() => socket.destroy());
      return async (request, data) => {
        const reply = await service(request, data);
        onBytes(data.length + (reply?.length ?? 0));
        return reply;
      };
    };
    this.#open.set(offer.grant, { ...offer, redeem });
    return over.promise.finally(() => this.#open.delete(offer.grant));
  }

  /** Answers in order. It works on one request while it sends the answer to the one before, so disk and network overlap. */
  serve(socket: TLSSocket, throttles?: Throttles): void {
    let service: Service | undefined;
    const answer = async ({ head, data }: Frame): Promise<Frame> => {
      try {
        if (socket.destroyed) throw new Interrupted("the stream has closed");
        const isFirst = service === undefined;
        service ??= this.#redeem(head as Request, socket);
        const reply = isFirst ? NO_DATA : await service(head as Request, data);
        if (reply === undefined) throw new Error("the transfer token does not allow this request");
        return { head: null, data: reply };
      } catch (error) {
        return { head: toFault(error), data: NO_DATA };
      } finally {
        releaseBuffer(data);
      }
    };
    let [beforeLast, last, backlog] = [Promise.resolve(), Promise.resolve(), 0];
    const onFrame = (request: Frame): void => {
      const bytes = REQUEST_BYTES + request.data.length;
      const answered = beforeLast.then(() => answer(request));
      const send = async (): Promise<void> => {
        const reply = await answered;
        await frames.send(reply);
        releaseBuffer(reply.data);
        backlog -= bytes;
        if (service === undefined) socket.end();
      };
      backlog += bytes;
      if (backlog > BACKLOG_BYTES_MAX) frames.pauseUntil(beforeLast);
      [beforeLast, last] = [last, last.then(send)];
    };
    const frames = new Frames(socket, onFrame, throttles);
    socket.on("data", (bytes: Buffer) => frames.receive(bytes));
    socket.on("error", () => undefined).setTimeout(STALL_MS_MAX, () => socket.destroy());
  }

  #redeem(request: Request, socket: TLSSocket): Service {
    const offer = request.verb === "redeem" ? this.#open.get(request.grant) : undefined;
    if (offer === undefined) throw new Interrupted("the transfer token has expired or was already used");
    if (socket.getPeerCertificate().pubkey?.equals(offer.publicKey) !== true)
      throw new Interrupted("the transfer token was issued to another caller");
    this.#open.delete(offer.grant);
    // The caller may be busy with other sources for long. The kernel notices if it has died.
    socket.setTimeout(0).setKeepAlive(true, STALL_MS_MAX);
    return offer.redeem(socket);
  }
}
