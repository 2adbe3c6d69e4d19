import { status } from "@grpc/grpc-js";
import { MESSAGE_BYTES_MAX } from "../../proto/message-size.ts";
import { ApiError, type ApiErrorCode } from "./api-error.ts";
import { callFaultOf, type CallFault } from "./connect-fault.ts";

/** A call or stream that broke, and that may be tried again on another daemon. */
export class BrokenCall extends Error {
  override readonly name = "BrokenCall";
  readonly code: ApiErrorCode;
  readonly fault: CallFault;

  constructor(code: ApiErrorCode, details: string, fault: CallFault = callFaultOf(details)) {
    super(details);
    this.code = code;
    this.fault = fault;
  }

  /** The daemon got the call, but did not answer in time. It may have carried the call out. */
  get timedOut(): boolean {
    return this.code === "DEADLINE_EXCEEDED";
  }

  toApiError(): ApiError {
    return new ApiError(this.code, this.message);
  }
}

const statusNames = new Map<unknown, string>(Object.entries(status).map(([name, code]) => [code, name]));

/**
 * Maps a grpc-js error; returns any other value as it is. A stream may always be opened again after INTERNAL, because
 * it continues where it broke. A unary call may be repeated only if the transport reported INTERNAL, not the daemon.
 */
export function callErrorOf(error: unknown, shape: "unary" | "stream"): unknown {
  if (!(error instanceof Error) || !("code" in error) || !("details" in error)) return error;
  const code = (statusNames.get(error.code) ?? "UNKNOWN") as ApiErrorCode;
  const details = String(error.details);
  switch (code) {
    case "UNAVAILABLE":
    case "CANCELLED":
      return new BrokenCall(code, details);
    case "DEADLINE_EXCEEDED":
      return new BrokenCall(code, details, {
        error: "the daemon accepted the request, but did not answer in time",
        answered: false,
        permanent: false,
      });
    case "INTERNAL":
      return shape === "stream" || isTransportLoss(details)
        ? new BrokenCall(code, details)
        : new ApiError(code, details);
    case "RESOURCE_EXHAUSTED":
      return details.startsWith("Attempted to send message")
        ? new ApiError(
            "INVALID_ARGUMENT",
            `the request has more than ${MESSAGE_BYTES_MAX / 2 ** 20} MiB, the limit, and was not sent: give fewer jobs at once, or move large variables and secrets into files`,
          )
        : new ApiError(code, details);
    case "UNIMPLEMENTED":
      return new ApiError(
        code,
        `${details}; if some nodes run an older gpumesh, upgrade them: gpumesh mesh upgrade`,
      );
    default:
      return new ApiError(code, details);
  }
}

/**
 * When a daemon is killed, its streams are reset. grpc-js reports that as INTERNAL, like a daemon's own internal error.
 */
export function isTransportLoss(details: string): boolean {
  return /RST_STREAM|ECONNRESET|Connection dropped/.test(details);
}
