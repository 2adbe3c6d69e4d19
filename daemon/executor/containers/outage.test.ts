import { expect, it } from "vitest";
import { ImageError, isInNoRegistry, passes, pullError } from "./outage.ts";
import { blamesImage } from "../../../model/job/blame.ts";

/** Answers of registries as Docker 20.10 to 29 pass them on, each with Docker's status. */
const passing: readonly (readonly [status: number | null, answer: string])[] = [
  [
    500,
    "toomanyrequests: You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit",
  ],
  [500, "error from registry: You have reached your unauthenticated pull rate limit."],
  [429, "toomanyrequests: Rate exceeded"],
  [500, "denied: Quota exceeded for quota metric 'Requests per project per region'"],
  [500, "received unexpected HTTP status: 503 Service Unavailable"],
  [500, "unknown: unexpected status from HEAD request to https://r.test/v2/a/manifests/1: 502 Bad Gateway"],
  [500, 'Get "https://r.test/v2/": dial tcp 10.0.0.1:443: connect: connection refused'],
  [500, 'Get "https://r.test/v2/": dial tcp: lookup r.test on 10.0.0.2:53: server misbehaving'],
  [500, 'Get "https://r.test/v2/": net/http: TLS handshake timeout'],
  [null, "read tcp 10.0.0.9:1->10.0.0.1:443: read: connection reset by peer"],
  [null, "unexpected EOF"],
  [500, 'Head "https://r.test/v2/unsupported-ops/manifests/denied": EOF'],
  [500, "dial tcp: lookup forbidden.test on 10.0.0.2:53: server misbehaving"],
];

const final: readonly (readonly [status: number | null, answer: string])[] = [
  [404, "manifest for r.test/a:2 not found: manifest unknown: manifest unknown"],
  [404, "pull access denied for a, repository does not exist or may require 'docker login'"],
  [500, 'Head "https://r.test/v2/a/manifests/1": unauthorized: authentication required'],
  [500, 'Get "https://r.test/v2/a/manifests/1": no basic auth credentials'],
  [500, 'Get "https://r.tset/v2/": dial tcp: lookup r.tset on 10.0.0.2:53: no such host'],
  [500, 'Get "https://r.test/v2/": http: server gave HTTP response to HTTPS client'],
  [500, "manifest for toomanyrequests:2 not found: manifest unknown"],
  [400, "invalid reference format"],
  [null, "no matching manifest for linux/arm64 in the manifest list entries"],
  [null, "failed to register layer: write /lib/a.so: no space left on device"],
];

it.each(passing)("a pull that fails with %s %s is tried again until it works", (status, answer) => {
  expect(passes(answer, status)).toBe(true);
});

it.each(final)("a pull that fails with %s %s is refused", (status, answer) => {
  expect(passes(answer, status)).toBe(false);
});

it.each([
  ["manifest for r.test/a:2 not found: manifest unknown", "was not found in its registry", true],
  ["no matching manifest for linux/arm64", "was not found for this node's platform", true],
  ["unauthorized: authentication required", "cannot be pulled with this node's credentials", false],
  ["failed to register layer: no space left on device", "cannot be stored on this node", false],
  ["connect: connection refused", "cannot be pulled: connect", false],
])("%s has its own cause and subject", (answer, cause, isOfJob) => {
  const error = pullError("a", "with this node's", answer, null);
  const blame = error instanceof ImageError && { blame: error.blame };
  expect(error.message).toContain(`image a ${cause}`);
  expect(blamesImage({ reason: error.message, ...blame })).toBe(isOfJob);
});

it.each([
  ["r.test/a", "id", "manifest unknown", true],
  ["r.test/a", "sha256:1", "no basic auth credentials", false],
  ["r.test/a", "id", "lookup r.test: no such host", false],
  ["team/a", "id", "denied, repository does not exist", false],
  ["team/a", "sha256:1", "denied, repository does not exist", true],
])("a node may use its own %s (%s) after %s: %s", (name, id, answer, may) => {
  const error = pullError(name, "without", answer, null);
  expect(isInNoRegistry({ name, id, digest: "sha256:1", createdAt: 0 }, error)).toBe(may);
});
