import type { CallOptions, ClientUnaryCall, Metadata, requestCallback } from "@grpc/grpc-js";

/** Of a generated client's method. Its last overload takes only these two arguments. */
export type RequestOf<Method> = Method extends (request: infer Request, done: never) => unknown
  ? Request
  : never;
export type ReplyOf<Method> = Method extends (request: never, done: requestCallback<infer Reply>) => unknown
  ? Reply
  : never;

export interface UnaryOptions {
  readonly timeoutMs?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
  readonly onHeader?: (header: Metadata) => void;
}

type Start<Reply> = (
  request: unknown,
  options: CallOptions,
  done: (error: Error | null, reply: Reply) => void,
) => ClientUnaryCall;

/** Makes one unary call. Rejects with gRPC's error, which has the status. */
export function callUnary<Client, Name extends keyof Client>(
  client: Client,
  name: Name,
  request: RequestOf<Client[Name]>,
  { timeoutMs, signal, onHeader }: UnaryOptions = {},
): Promise<ReplyOf<Client[Name]>> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const options = timeoutMs === undefined ? {} : { deadline: Date.now() + timeoutMs };
    const cancel = (): void => call.cancel();
    const call = (client[name] as Start<ReplyOf<Client[Name]>>)(request, options, (error, reply) => {
      signal?.removeEventListener("abort", cancel);
      if (error === null) resolve(reply);
      else reject(error);
    });
    signal?.addEventListener("abort", cancel);
    if (onHeader) call.once("metadata", onHeader);
  });
}
