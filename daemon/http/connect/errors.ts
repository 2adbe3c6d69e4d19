import { status } from "@grpc/grpc-js";
import type { CallError } from "../../mesh/call-error.ts";

/** As https://connectrpc.com/docs/protocol#error-codes has them. Those that are missing go as 500. */
const httpStatuses: ReadonlyMap<status, number> = new Map([
  [status.INVALID_ARGUMENT, 400],
  [status.FAILED_PRECONDITION, 400],
  [status.OUT_OF_RANGE, 400],
  [status.UNAUTHENTICATED, 401],
  [status.PERMISSION_DENIED, 403],
  [status.NOT_FOUND, 404],
  [status.ALREADY_EXISTS, 409],
  [status.ABORTED, 409],
  [status.RESOURCE_EXHAUSTED, 429],
  [status.UNIMPLEMENTED, 501],
  [status.UNAVAILABLE, 503],
  [status.DEADLINE_EXCEEDED, 504],
]);

export function httpStatusOf(code: status): number {
  return httpStatuses.get(code) ?? 500;
}

export function errorOf({ code, details }: CallError): { readonly code: string; readonly message: string } {
  // gRPC's CANCELLED is the only code that Connect spells in another way.
  return { code: code === status.CANCELLED ? "canceled" : status[code].toLowerCase(), message: details };
}
