import type { PinnedModel } from "./pinned-models.ts";

/** A request about a pinned commit. `path` is that of a file or folder in the repository, or empty. */
export interface PinnedCall {
  readonly kind: "revision" | "auth-check" | "tree" | "paths-info" | "resolve";
  readonly model: PinnedModel;
  readonly path: string;
}

/** The revision is one segment, because clients encode its slashes. */
const CALL = /^\/(revision|auth-check|tree|paths-info|resolve)(?:\/([^/]+)(?:\/(.*))?)?$/;
const SHORT_COMMIT_MIN = 7;

/** Null for a request that is the hub's to answer: about another repository or revision, or one that writes. */
export function findPinnedCall(
  models: readonly PinnedModel[],
  method: string,
  pathname: string,
): PinnedCall | null {
  for (const model of models) {
    const ofApi = findRest(pathname, `/api/models/${model.repo}`);
    const rest = ofApi === "" ? "/revision" : (ofApi ?? findRest(pathname, `/${model.repo}`));
    const [, kind, encodedRevision = "main", encodedPath = ""] = CALL.exec(rest ?? "") ?? [];
    if (kind === undefined || (kind === "resolve") !== (ofApi === null)) continue;
    if (!(kind === "paths-info" ? ["POST"] : ["GET", "HEAD"]).includes(method)) continue;
    const revision = decodeURIComponent(encodedRevision);
    if (
      model.refs.includes(revision) ||
      (revision.length >= SHORT_COMMIT_MIN && model.commit.startsWith(revision))
    )
      return {
        kind: kind as PinnedCall["kind"],
        model,
        path: decodeURIComponent(encodedPath).replace(/\/$/, ""),
      };
  }
  return null;
}

/** The hub ignores case in the names of repositories. */
function findRest(pathname: string, start: string): string | null {
  return pathname.toLowerCase().startsWith(start.toLowerCase()) ? pathname.slice(start.length) : null;
}
