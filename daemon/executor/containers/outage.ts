import type { Outage } from "../../../scheduler/model/job/job.ts";
import { ExecutorError } from "../executor.ts";

/** A container that cannot be made now, because something is missing that should come back. */
export class OutageError extends ExecutorError {
  readonly outage: Outage;

  constructor(outage: Outage, message: string) {
    super("no-container", message);
    this.outage = outage;
  }
}

/**
 * Whether a pull failed for a reason that passes: a limit of requests, or a registry that is down or out of reach. In
 * doubt the answer is yes. Otherwise one bad hour of a registry would fail every job that waits.
 *
 * @param status of the engine's answer; null for an error that it reports during the pull. Engines give 500 for most
 *   errors of a registry (moby, daemon/server/httpstatus/status.go, FromError)
 */
export function passes(answer: string, status: number | null): boolean {
  if (status !== null && status >= 400 && status < 500) return PASSING_STATUSES.has(status);
  return LIMITED.test(answer) || !final.test(answer);
}

/** Request Timeout, Too Early, Too Many Requests. */
const PASSING_STATUSES: ReadonlySet<number> = new Set([408, 425, 429]);

/** These answers may also contain "unauthenticated", or "denied" for a quota. */
const LIMITED = /toomanyrequests|too many requests|rate limit|quota exceeded/i;

/**
 * Errors that do not pass: what a registry says of the image or the caller (moby,
 * daemon/internal/distribution/errors.go; containerd, core/remotes/docker), a wrong name or configuration of a
 * registry, and what this node lacks.
 */
const final = new RegExp(
  [
    "denied|unauthorized|forbidden|authentication required|no basic auth credentials",
    "not found|manifest unknown|name unknown|no matching manifest|unsupported|no longer supported|cannot be used on this platform",
    "no such host|x509:|HTTP response to HTTPS client",
    "no space left on device|failed to register layer|failed to extract layer",
  ].join("|"),
  "i",
);
