import { findLastError, withoutNames } from "./rclone-log.ts";

/** As the libraries of S3, Google and Azure print it in rclone 1.53, 1.60 and 1.73. */
const HTTP_STATUS =
  /(?:status code:|StatusCode:|s3 upload:|HTTP response code|googleapi: Error|cannot fetch token:|RESPONSE(?: Status:)?) ([3-5]\d\d)\b/;
const PASSING_STATUS = /408|429|5(?!01)\d\d/;

/** These come with the status 400 or 403. */
const PASSING_CODE = /\b(?:RequestTimeout|Throttling(?:Exception)?|(?:userR|r)ateLimitExceeded)\b/;

/** Go's words. A name that does not resolve counts too: a resolver in trouble answers the same. */
const NO_ANSWER =
  /\b(?:dial|read|write) (?:tcp|udp)\b|i\/o timeout|timeout awaiting|handshake timeout|deadline exceeded|: (?:unexpected )?EOF$|use of closed network connection|connection broken|server closed idle connection|http2: |stream error: /m;

/** All that rclone 1.60 says if a proxy answers an upload with its own page, as nginx does with 502. */
const PROXY_PAGE = "expected element type <Error> but have <html>";

/** Whether waiting can cure what has ended rclone: no connection, a timeout, a server in trouble, or throttling. */
export function isOutage(log: string): boolean {
  const error = withoutNames(findLastError(log) ?? "");
  const [, status] = HTTP_STATUS.exec(error) ?? [];
  if (status === undefined) return NO_ANSWER.test(error) || error.includes(PROXY_PAGE);
  return PASSING_STATUS.test(status) || PASSING_CODE.test(error);
}
