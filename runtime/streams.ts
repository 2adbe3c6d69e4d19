import { once, type EventEmitter } from "node:events";

/** A writable stream of Node or gRPC. */
interface Sink<Chunk> extends EventEmitter {
  write(chunk: Chunk): boolean;
}

interface Source<Chunk> {
  on(event: "data", listener: (chunk: Chunk) => void): unknown;
  pause(): unknown;
  resume(): unknown;
}

/** Writes a chunk, and waits while the sink's buffer is full. Rejects if the sink fails or the signal aborts meanwhile. */
export async function send<Chunk>(sink: Sink<Chunk>, chunk: Chunk, signal?: AbortSignal): Promise<void> {
  if (!sink.write(chunk)) await once(sink, "drain", { signal });
}

/**
 * Copies chunks with back-pressure. Unlike `stream.pipeline` it neither ends nor destroys a stream, so the caller can
 * still end a gRPC call with a status.
 */
export function pump<In, Out>(source: Source<In>, sink: Sink<Out>, convert: (chunk: In) => Out): void {
  source.on("data", (chunk) => {
    if (sink.write(convert(chunk))) return;
    source.pause();
    sink.once("drain", () => source.resume());
  });
}
