/** rclone gives these characters and names a meaning of its own (lib/encoder). */
const SPECIAL_TO_RCLONE = /[‛␀-␡]|(?:^|\/)．{1,2}(?:\/|$)/;
/** MinIO refuses `.` and `..` also between spaces, and uses the other two names for its own files (tried with 2025-01-20). */
const SPECIAL_TO_MINIO = /(?:^|\/)(?:[\s\u0085]*\.\.?[\s\u0085]*|xl\.meta|[^/]*__XLDIR__)(?:\/|$)/;
/** Listings are XML, which has no way to write these. */
const NOT_IN_XML = /[\uFFFE\uFFFF]/;

/** Whether a bucket may refuse the path, or list it under another name. */
export function isReservedPath(path: string): boolean {
  return [SPECIAL_TO_RCLONE, SPECIAL_TO_MINIO, NOT_IN_XML].some((pattern) => pattern.test(path));
}

/** Without doubled and final slashes. rclone 1.60 writes `a//b` as `a/b`, and then does not list it. */
export function collapseSlashes(path: string): string {
  return path.replaceAll(/\/+/g, "/").replace(/\/$/, "");
}
