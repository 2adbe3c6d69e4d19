import { createHash } from "node:crypto";
import { once } from "node:events";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { Content__Output } from "../../../proto/gen/gpumesh/v1/Content.ts";
import type { PutContentInput } from "../../../proto/gen/gpumesh/v1/PutContentInput.ts";
import type { PutContentOutput__Output } from "../../../proto/gen/gpumesh/v1/PutContentOutput.ts";
import { chunksOf } from "../../../proto/content-chunks.ts";
import { BrokenCall } from "../broken-call.ts";
import type { Connection } from "../connection.ts";
import type { PutProgress } from "./content-calls.ts";

/** Chunks that were read, and that the daemon has not answered yet. */
const CHUNKS_AHEAD_MAX = 32;

/** Sends digests ahead, and each chunk when the daemon has asked for it. */
export async function putChunks(
  connection: Connection,
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  onProgress: (progress: PutProgress) => void,
): Promise<Content__Output> {
  const ahead: Buffer[] = [];
  const progress = { bytes: 0, sentBytes: 0 };
  const over = new AbortController();
  let call: ClientDuplexStream<PutContentInput, PutContentOutput__Output> | undefined;
  let answered = Promise.withResolvers<void>();
  const write = async (message: PutContentInput): Promise<void> => {
    // If the stream breaks, its reader below says why.
    if (call?.write(message) === false)
      await once(call, "drain", { signal: over.signal }).catch(() => undefined);
  };
  const receive = async (): Promise<Content__Output> => {
    const messages = connection.stream<PutContentOutput__Output>((api, options) => {
      call = api.putContent(options);
      return call;
    }, signal);
    for await (const { wanted, stored } of messages) {
      if (stored) return stored;
      const chunk = ahead.shift();
      if (chunk === undefined) continue;
      if (wanted === true) await write({ data: chunk });
      progress.bytes += chunk.length;
      progress.sentBytes += wanted === true ? chunk.length : 0;
      onProgress({ ...progress });
      answered.resolve();
      answered = Promise.withResolvers();
    }
    throw new BrokenCall("UNAVAILABLE", "the daemon ended the stream");
  };
  const offer = async (): Promise<void> => {
    for await (const chunk of chunksOf(content)) {
      ahead.push(chunk);
      await write({ digest: createHash("sha256").update(chunk).digest() });
      while (ahead.length >= CHUNKS_AHEAD_MAX && !over.signal.aborted) await answered.promise;
      if (over.signal.aborted) return;
    }
    while (ahead.length > 0 && !over.signal.aborted) await answered.promise;
    await write({ complete: true });
  };
  const unreadable = Promise.withResolvers<never>();
  const received = receive();
  offer().catch(unreadable.reject);
  try {
    return await Promise.race([received, unreadable.promise]);
  } finally {
    over.abort();
    answered.resolve();
    call?.cancel();
    received.catch(() => undefined);
  }
}
