import type { ServerWritableStream } from "@grpc/grpc-js";

/** A signal that aborts when the caller is gone. */
export function abortedBy<Request, Reply>(call: ServerWritableStream<Request, Reply>): AbortSignal {
  const gone = new AbortController();
  call.on("cancelled", () => gone.abort());
  if (call.cancelled) gone.abort();
  return gone.signal;
}

/** Writes all messages, no faster than the caller reads, then ends the call. */
export async function writeAll<Request, Reply>(
  messages: AsyncIterable<NoInfer<Reply>>,
  call: ServerWritableStream<Request, Reply>,
): Promise<void> {
  for await (const message of messages) {
    if (call.cancelled) return;
    if (!call.write(message)) await waitForDrain(call);
  }
  call.end();
}

/** Resolves when the caller has read what was written, or is gone. */
export function waitForDrain<Request, Reply>(call: ServerWritableStream<Request, Reply>): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      call.off("drain", done);
      call.off("cancelled", done);
      resolve();
    };
    call.on("drain", done);
    call.on("cancelled", done);
    if (call.cancelled) done();
  });
}
