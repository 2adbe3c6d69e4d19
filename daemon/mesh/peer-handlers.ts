import { status, type sendUnaryData } from "@grpc/grpc-js";
import type { EventEmitter } from "node:events";
import { CallError, callErrorOf } from "./call-error.ts";

/** Makes the handler of a call with one reply. The signal aborts when the caller has left. */
export function unary<Call extends EventEmitter, Reply>(
  handle: (call: Call, signal: AbortSignal) => Promise<NoInfer<Reply>>,
): (call: Call, callback: sendUnaryData<Reply>) => void {
  return (call, callback) => {
    const gone = new AbortController();
    call.on("cancelled", () => gone.abort());
    Promise.try(() => handle(call, gone.signal)).then(
      (reply) => callback(null, reply),
      (error: unknown) => callback(storageCallError(error)),
    );
  };
}

/** Gives a failure of storage its gRPC status. */
export function storageCallError(error: unknown): CallError {
  if (error instanceof CallError || !(error instanceof Error)) return callErrorOf(error);
  return new CallError(
    error.name === "UnreadableResults" ? status.DATA_LOSS : status.FAILED_PRECONDITION,
    error.message,
  );
}
