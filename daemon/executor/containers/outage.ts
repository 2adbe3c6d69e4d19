import type { ImageBlame } from "../../../model/job/blame.ts";
import { isFromRegistry, type ResolvedImage } from "../../../model/job/resolved-image.ts";
import type { Outage } from "../../../model/job/job.ts";
import { ExecutorError } from "../executor.ts";

/** A container that cannot be made now, because something is missing that should come back. */
export class OutageError extends ExecutorError {
  readonly outage: Outage;

  constructor(outage: Outage, message: string) {
    super("no-container", message);
    this.outage = outage;
  }
}

/** A container that cannot be made because of the job's choice of image. */
export class ImageError extends ExecutorError {
  readonly blame: ImageBlame;

  constructor(blame: ImageBlame, message: string) {
    super("no-container", message);
    this.blame = blame;
  }
}

/**
 * Says why a pull has failed.
 *
 * @param whose credentials were sent
 */
export function pullError(
  image: string,
  whose: "without" | "with this node's" | "with the job's",
  answer: string,
  status: number | null,
): ExecutorError {
  if (passes(answer, status))
    return new OutageError("registry", `image ${image} cannot be pulled: ${answer}`);
  const ofNode = (why: string): ExecutorError => new ExecutorError("no-container", `image ${image} ${why}`);
  const ofJob = (blame: ImageBlame, why: string): ImageError =>
    new ImageError(blame, `image ${image} ${why}`);
  // The job's own credentials are the same on every node.
  const ofLogin = whose === "with the job's" ? "image" : "imageAccess";
  const said = withoutNames(answer);
  if (/invalid reference format/.test(said)) return invalidName(image, answer);
  if (/no matching manifest|on this platform/.test(said))
    return ofJob("image", `was not found for this node's platform: ${answer}`);
  // The containerd image store also says this of a registry that has only asked for a login (seen with Docker 28.5).
  if (/repository does not exist(?!.*no basic auth credentials)/.test(said))
    return ofJob(
      ofLogin,
      `was not found ${whose} credentials; check its name, and whether it is private: ${answer}`,
    );
  if (/no such host/.test(said))
    return ofJob("imageAccess", `was not found; check the name of its registry: ${answer}`);
  if (/failed to \w+ layer/.test(said)) return ofNode(`cannot be stored on this node: ${answer}`);
  if (/not found|manifest unknown|name unknown/.test(said)) {
    const cure = image.includes("@") ? "submit the job with an image that it has" : "check its name and tag";
    return ofJob("absentImage", `was not found in its registry; ${cure}: ${answer}`);
  }
  if (!DENIED.test(said)) return ofNode(`cannot be pulled: ${answer}`);
  const denied = `cannot be pulled ${whose} credentials: ${answer}`;
  return whose === "with this node's" ? ofNode(denied) : ofJob(ofLogin, denied);
}

/** Whether a failed pull means that no node can pull the image, rather than that this node lacks access. */
export function isInNoRegistry(image: ResolvedImage, error: unknown): boolean {
  return error instanceof ImageError && (error.blame === "absentImage" || !isFromRegistry(image));
}

export function invalidName(image: string, answer: string): ExecutorError {
  return new ImageError("image", `image ${image} has an invalid name: ${answer}`);
}

const DENIED = /denied|unauthorized|forbidden|authentication required|no basic auth credentials/i;

/**
 * Whether a pull failed for a reason that passes: a limit of requests, or a registry that is down or out of reach. In
 * doubt the answer is yes. Otherwise one bad hour of a registry would fail every job that waits.
 *
 * @param status of the engine's answer; null for an error that it reports during the pull. Engines give 500 for most
 *   errors of a registry (moby, daemon/server/httpstatus/status.go, FromError)
 */
export function passes(answer: string, status: number | null): boolean {
  if (status !== null && status >= 400 && status < 500) return PASSING_STATUSES.has(status);
  const said = withoutNames(answer);
  return LIMITED.test(said) || !final.test(said);
}

/** The name of an image or a registry may have any of the words that tell a cause. */
function withoutNames(answer: string): string {
  const withoutPaths = answer.replaceAll(/[^\s"<>]+/g, (word) => (word.includes("/") ? "NAME" : word));
  return withoutPaths.replaceAll(/(?<=manifest for |denied for |lookup )\S+/g, "NAME");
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
    DENIED.source,
    "not found|manifest unknown|name unknown|no matching manifest|unsupported|no longer supported|cannot be used on this platform",
    "no such host|x509:|HTTP response to HTTPS client",
    "no space left on device|failed to register layer|failed to extract layer",
  ].join("|"),
  "i",
);
