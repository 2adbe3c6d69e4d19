import type * as grpc from "@grpc/grpc-js";
import { RefusedStream } from "./refused-stream.ts";

/** A batch of messages, or the largest entry alone, takes a little over 1 MiB. gRPC's own limit is 4 MiB. */
const PART_BYTES_MAX = 3 * 1024 * 1024;

/**
 * Returns the same methods, except that a handler gets a RefusedStream instead of a request that cannot be read. gRPC
 * itself would end the stream without notifying the handler, which then could not count the refusal.
 */
export function tolerant<Definition extends grpc.ServiceDefinition>(definition: Definition): Definition {
  const methods = Object.entries(definition).map(([name, method]) => {
    const requestDeserialize = (bytes: Buffer): unknown => {
      if (bytes.length > PART_BYTES_MAX) {
        return new RefusedStream("oversized", `a part of the stream has ${bytes.length} bytes`);
      }
      try {
        return method.requestDeserialize(bytes);
      } catch (error) {
        return new RefusedStream("malformed", `cannot decode a stream message: ${String(error)}`);
      }
    };
    return [name, { ...method, requestDeserialize }];
  });
  return Object.fromEntries(methods) as Definition;
}

/** Returns the request of a tolerant method. Throws the RefusedStream if the request could not be read. */
export function readable<Part>(part: Part): Part {
  if (part instanceof RefusedStream) throw part;
  return part;
}
