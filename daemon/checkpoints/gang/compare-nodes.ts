import type { GangWrites } from "../../../model/job/checkpoint.ts";
import { shownPath } from "../../../transfer/manifest.ts";
import { isOutsideSaves } from "../beside/beside-paths.ts";
import { RESTORED, withParents, type NodeEntry } from "./merge.ts";

/** Where the separate directories of a gang differ from what its program would have on one disk. */
export interface Comparison {
  readonly gang: GangWrites;
  /** For each node, its parts of the saves that another node has deleted. */
  readonly leftovers: readonly (readonly string[])[];
}

type Directory = ReturnType<typeof summarize>;

export function compareNodes(nodes: readonly (readonly NodeEntry[])[]): Comparison {
  const all = nodes.map(summarize);
  const [split] = all.flatMap((own) => all.flatMap((other) => findSplits(own, other)));
  const leftovers = all.map((own) => [...new Set(all.flatMap((other) => findLeftovers(own, other)))]);
  const [leftover] = leftovers.flat();
  const gang = {
    writers: all.filter(({ hasWritten }) => hasWritten).length,
    ...(split && { split }),
    ...(leftover !== undefined && { leftover: shownPath(leftover) }),
  };
  return { gang, leftovers };
}

function summarize(entries: readonly NodeEntry[]) {
  const live = entries.filter((one) => one.kind !== "deleted");
  const foldersAbove = (isChosen: (one: (typeof live)[number]) => boolean) =>
    withParents(live, isChosen).filter(({ kind }) => kind === "folder");
  const isWritten = (one: (typeof live)[number]): boolean =>
    one.kind === "file" && one.generation > RESTORED && !isOutsideSaves(one.path);
  const shipped = new Set(foldersAbove((one) => one.shipped === true));
  const written = new Set(foldersAbove(isWritten).map(({ path }) => path));
  return {
    hasWritten: live.some(isWritten),
    /** The folders that the job has made. */
    folders: live.filter((one) => one.kind === "folder" && !shipped.has(one)).map(({ path }) => path),
    /** Those below which this attempt has written a file. */
    written,
    series: Map.groupBy(written, seriesOf),
    gone: new Map(
      entries.filter((one) => one.kind === "deleted").map((one) => [one.path, one.successor ?? ""]),
    ),
  };
}

/** The folders with files of this node that the other has renamed. */
function findSplits(own: Directory, other: Directory): readonly NonNullable<GangWrites["split"]>[] {
  return [...own.written].flatMap((from) => {
    const to = other.gone.get(from) ?? "";
    // A save that was deleted is followed by the next event too, but others of its series are there.
    const isRenamed = other.written.has(to) && !own.written.has(to) && !other.series.has(seriesOf(from));
    return isRenamed ? { from: shownPath(from), to: shownPath(to) } : [];
  });
}

/** The folders of this node that the other has deleted, if both have a later one of that series. */
function findLeftovers(own: Directory, other: Directory): readonly string[] {
  return own.folders.filter(
    (path) =>
      other.gone.has(path) &&
      other.series.get(seriesOf(path))?.some((next) => own.written.has(next) && isLater(next, path)),
  );
}

function seriesOf(path: string): string {
  return path.replaceAll(/\d+/g, "#");
}

function isLater(one: string, other: string): boolean {
  return one.localeCompare(other, "en", { numeric: true }) > 0;
}
