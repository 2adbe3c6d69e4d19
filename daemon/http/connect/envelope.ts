import { status } from "@grpc/grpc-js";
import { CallError } from "../../mesh/call-error.ts";

/** A byte of flags and four of length stand before each message of a stream. */
const HEAD_BYTES = 5;

/** No JSON text begins with the flags of a plain message. */
export function isEnveloped(body: Uint8Array): boolean {
  return body[0] === 0;
}

/** The one message with which a caller begins a stream. A caller without a library may send it without an envelope. */
export function bodyOf(body: Uint8Array): Uint8Array {
  if (!isEnveloped(body)) return body;
  const bytes = Buffer.from(body);
  if (bytes.length >= HEAD_BYTES && bytes.readUInt32BE(1) === bytes.length - HEAD_BYTES)
    return bytes.subarray(HEAD_BYTES);
  throw new CallError(
    status.INVALID_ARGUMENT,
    "the body must be JSON, or one complete message in a Connect envelope",
  );
}
