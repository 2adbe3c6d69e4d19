import type { PinnedRepo } from "./pinned-repos.ts";

/** A request about a pinned commit. `path` is that of a file or folder in the repository, or empty. */
export interface PinnedCall {
  readonly kind: "revision" | "auth-check" | "tree" | "paths-info" | "resolve";
  readonly pinned: PinnedRepo;
  readonly path: string;
}

/** The revision is one segment, because clients encode its slashes. */
const CALL = /^\/(revision|auth-check|tree|paths-info|resolve)(?:\/([^/]+)(?:\/(.*))?)?$/;
const SHORT_COMMIT_MIN = 7;

/** Null for a request that is the hub's to answer: about another repository or revision, or one that writes. */
export function findPinnedCall(
  repos: readonly PinnedRepo[],
  method: string,
  pathname: string,
): PinnedCall | null {
  for (const pinned of repos) {
    const ofApi = findRest(pathname, `/api/${pinned.type}s/${pinned.repo}`);
    const files = `${pinned.type === "dataset" ? "/datasets" : ""}/${pinned.repo}`;
    const rest = ofApi === "" ? "/revision" : (ofApi ?? findRest(pathname, files));
    const [, kind, encodedRevision = "main", encodedPath = ""] = CALL.exec(rest ?? "") ?? [];
    if (kind === undefined || (kind === "resolve") !== (ofApi === null)) continue;
    if (!(kind === "paths-info" ? ["POST"] : ["GET", "HEAD"]).includes(method)) continue;
    const revision = decodeURIComponent(encodedRevision);
    if (
      pinned.refs.includes(revision) ||
      (revision.length >= SHORT_COMMIT_MIN && pinned.commit.startsWith(revision))
    )
      return {
        kind: kind as PinnedCall["kind"],
        pinned,
        path: decodeURIComponent(encodedPath).replace(/\/$/, ""),
      };
  }
  return null;
}

/** The hub ignores case in the names of repositories. */
function findRest(pathname: string, start: string): string | null {
  return pathname.toLowerCase().startsWith(start.toLowerCase()) ? pathname.slice(start.length) : null;
}
