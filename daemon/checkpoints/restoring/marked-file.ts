import { dirname, matchesGlob, normalize } from "node:path";
import { shownPath } from "../../../transfer/manifest.ts";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { listChangingDirectory } from "../shared-storage/shared-changes.ts";
import { isShort } from "../watching/named-marks.ts";

/** The named file of the save from which an attempt resumes, relative to its checkpoint directory; null for none. */
export async function findMarkedFile(
  { spec: { checkpointMark, resumeBucket }, attempt }: Pick<AssignedEntry, "spec" | "attempt">,
  directory: { readonly folder: string; readonly user: string | undefined },
  signal: AbortSignal,
): Promise<string | null> {
  if (checkpointMark === undefined) return null;
  const isNamed = (path: string): boolean => matchesGlob(path, normalize(checkpointMark));
  const { from } = attempt;
  const isShared = from?.parts.length === 0 || (from === undefined && resumeBucket === undefined);
  const recorded = from?.markPath !== undefined && isNamed(from.markPath) ? from.markPath : undefined;
  if (recorded !== undefined && !isShared) return recorded;
  const listing = await listChangingDirectory({ ...directory, pids: () => [] }, signal);
  const isOwn = (changedAtMs: number): boolean => {
    if (!isShared || recorded !== undefined) return true;
    // Other runs may save there too. An attempt reports late, and a job that is resumed has written nothing after its end.
    return from?.attempt === 0 ? changedAtMs <= from.at : changedAtMs > (from?.at ?? Infinity);
  };
  const matches = listing
    .map((entry) => ({ ...entry, path: shownPath(entry.path) }))
    .filter(({ kind, path, mtimeMs }) => kind !== "folder" && isOwn(Math.floor(mtimeMs)) && isNamed(path))
    .toSorted((a, b) => b.mtimeMs - a.mtimeMs || b.path.localeCompare(a.path, "en", { numeric: true }));
  if (recorded !== undefined && matches.some(({ path }) => path === recorded)) return recorded;
  const [newest, older] = matches;
  // No mark vouches for it, and a kill may have cut it off.
  const isCut =
    newest &&
    older &&
    findRunFolder(newest.path) === findRunFolder(older.path) &&
    isShort(newest.size, older.size);
  return (isCut ? older : newest)?.path ?? null;
}

/** The folder with all saves of a run. Another run may have a larger model. */
function findRunFolder(path: string): string {
  return dirname(path).replace(
    /(?:^|\/)(?:[^/]*(?:step|epoch|iter|checkpoint|ckpt|save)[^/]*)?\d+(?:\/.*)?$/i,
    "",
  );
}
