import type { Problem } from "../../../../model/pool/pool-plan.ts";
import { oneLine } from "../provider.ts";

/** An exceeded quota may also come as OperationNotAllowed, which has other causes too. */
const QUOTA = /QuotaExceeded|exceeding approved/i;
const CAPACITY = /SkuNotAvailable|AllocationFailed|Overconstrained\w*AllocationRequest/;
/** Time-out, conflict with another operation, too many requests. */
const PASSING_STATUSES = new Set([408, 409, 429]);

/**
 * What an error of the SDK means for a pool. A refused request has a code and a status (`createRestError` in
 * @typespec/ts-http-runtime). One that fails later has its code in the message (`processOperationStatus` in @azure/core-lro).
 */
export function problemOf(error: unknown): Problem {
  const { code = "", statusCode = 0, message = String(error) } = error as Partial<RestError>;
  const text = code === "" ? message : `${code}: ${message}`;
  const isRefused = statusCode >= 400 && statusCode < 500 && !PASSING_STATUSES.has(statusCode);
  const other = isRefused ? "invalid" : "passing";
  return {
    kind: QUOTA.test(text) ? "quota" : CAPACITY.test(text) ? "capacity" : other,
    message: oneLine(text),
  };
}

interface RestError {
  readonly code: string;
  readonly statusCode: number;
  readonly message: string;
}
