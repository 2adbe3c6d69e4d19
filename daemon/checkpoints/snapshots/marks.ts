import type { Scanned } from "../../artifacts/trees/scan-folder.ts";
import { isBeside } from "../beside/beside-paths.ts";
import { RESTORED, withParents, type LiveEntry, type NodeEntry } from "../gang/merge.ts";
import { DRAFT, isBeforeMark } from "../watching/since-touch.ts";
import { FileChanged } from "./pinned-files.ts";

/**
 * The entries that were finished when the job touched its mark, and the logs. The next save may have begun since.
 *
 * @param wasThere whether the previous snapshot has this path
 * @throws FileChanged if that save has already replaced a finished file
 */
export function finishedAtMark(
  entries: readonly Scanned[],
  markedAt: number,
  isLog: (path: string) => boolean,
  wasThere: (path: string) => boolean,
): readonly Scanned[] {
  return withParents(entries, (entry) => {
    const { path, kind, ctimeMs, birthtimeMs } = entry;
    if (DRAFT.test(path)) return false;
    if (isBeforeMark(entry, ctimeMs, markedAt) || isLog(path)) return true;
    const existed = wasThere(path) || (birthtimeMs > 0 && birthtimeMs < markedAt);
    if (existed && kind !== "folder") throw new FileChanged(path);
    return false;
  });
}

/**
 * Nodes touch their marks independently, so one may have finished `step-7` while another is at `step-6`. This leaves out the
 * numbered entries that only some nodes have, if all of them have written others of that series. Null if the nodes cannot be
 * brought to the same save: then a later try finds them level.
 *
 * @param isSaving some node has begun a save after its mark
 */
export function levelNodes(
  nodes: readonly (readonly NodeEntry[])[],
  isSaving: boolean,
): readonly (readonly NodeEntry[])[] | null {
  if (nodes.length < 2) return nodes;
  const top = ({ path }: NodeEntry): string => path.split("/", 1)[0] ?? "";
  const isSaved = (entry: NodeEntry): entry is LiveEntry =>
    entry.kind !== "deleted" && entry.generation > RESTORED && entry.log !== true && !isBeside(entry.path);
  const names = nodes.map((entries) => new Set(entries.filter(isSaved).map(top)));
  const all = new Set(names.flatMap((some) => [...some]));
  const partial = new Set<string>();
  for (const series of Map.groupBy(all, (name) => name.replaceAll(/\d+/g, "#")).values()) {
    if (!names.every((some) => series.some((name) => some.has(name)))) continue;
    const others = series.filter((name) => !names.every((some) => some.has(name)));
    // Without a common name the number may be that of the rank.
    if (others.length < series.length) for (const name of others) partial.add(name);
    else if (isSaving) return null;
  }
  const isPartial = (entry: NodeEntry): boolean => isSaved(entry) && partial.has(top(entry));
  for (const entries of nodes) {
    const files = entries.filter(isSaved).filter((entry) => entry.kind === "file");
    const newest = files.toSorted((a, b) => b.mtimeMs - a.mtimeMs);
    // A note that was written after the newest save, such as DeepSpeed's `latest`, would name one that is left out.
    const save = newest.find((entry) => /\d/.test(top(entry)));
    if (save !== undefined && isPartial(save) && save !== newest[0]) return null;
  }
  return nodes.map((entries) => entries.filter((entry) => !isPartial(entry)));
}
