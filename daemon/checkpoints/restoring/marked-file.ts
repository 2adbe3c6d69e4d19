import { matchesGlob, normalize } from "node:path";
import { shownPath } from "../../../transfer/manifest.ts";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { listChangingDirectory } from "../shared-storage/shared-changes.ts";
import { isShort } from "../watching/named-marks.ts";

/** The named file of the save from which an attempt resumes, relative to its checkpoint directory; null for none. */
export async function findMarkedFile(
  { spec: { checkpointMark }, attempt }: Pick<AssignedEntry, "spec" | "attempt">,
  directory: { readonly folder: string; readonly user: string | undefined },
  signal: AbortSignal,
): Promise<string | null> {
  if (checkpointMark === undefined) return null;
  const isNamed = (path: string): boolean => matchesGlob(path, normalize(checkpointMark));
  const recorded = attempt.from?.markPath;
  if (recorded !== undefined && isNamed(recorded)) return recorded;
  const listing = await listChangingDirectory({ ...directory, pids: () => [] }, signal);
  const [newest, older] = listing
    .filter(({ kind, path }) => kind !== "folder" && isNamed(shownPath(path)))
    .toSorted((a, b) => b.mtimeMs - a.mtimeMs || b.path.localeCompare(a.path, "en", { numeric: true }));
  // No mark vouches for it, and a kill may have cut it off.
  const whole = newest && older && isShort(newest.size, older.size) ? older : newest;
  return whole === undefined ? null : shownPath(whole.path);
}
