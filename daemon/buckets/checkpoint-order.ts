import { nameCheckpointCopy, type CopyLabel } from "../../model/job/export.ts";
import { pickSaves, SAVE_KINDS, type SaveKind } from "../../model/job/saves.ts";

// The order of a bucket's checkpoints follows from its listing alone, because a key may lack the right to read.

/** The endings of the files that say that a copy has all its objects. */
export const MARKERS = ["complete", ...SAVE_KINDS] as const;
export type Marker = (typeof MARKERS)[number];

export interface BucketCheckpoint {
  readonly name: string;
  readonly number: number;
  /** Such as `20261230T071500Z`. */
  readonly takenAt: string;
  /** Empty while it is written. A stored export may have only `complete`. */
  readonly markers: readonly Marker[];
}

/** Where a checkpoint goes in the order. Without `markers` the bucket has a newer save, and `copy` names that. */
export interface Placement {
  readonly copy: string;
  readonly number: number;
  /** In the order in which they are written. */
  readonly markers?: readonly Marker[];
}

const CHECKPOINT = /^checkpoint-(\d{5,})-(\d{8}T\d{6}Z)$/;

export function isCheckpointName(name: string): boolean {
  return CHECKPOINT.test(name);
}

/** The copies in the listing of a job's folder, the oldest first. */
export function listCheckpoints(names: readonly string[]): readonly BucketCheckpoint[] {
  const present = new Set(names);
  const copies = new Set(names.map((name) => /^(.*)\.(?:files|complete)$/.exec(name)?.[1] ?? ""));
  return [...copies].toSorted().flatMap((name) => {
    const [, number, takenAt] = CHECKPOINT.exec(name) ?? [];
    const markers = MARKERS.filter((marker) => present.has(`${name}.${marker}`));
    return takenAt === undefined ? [] : { name, number: Number(number), takenAt, markers };
  });
}

/** The copies with all their objects. */
export function listWritten(copies: readonly BucketCheckpoint[]): readonly BucketCheckpoint[] {
  return copies.filter(({ markers }) => markers.length > 0);
}

/** The copy that a resume takes. Programs that were written for earlier releases follow the same rule. */
export function findResumed(copies: readonly BucketCheckpoint[]): BucketCheckpoint | undefined {
  return copies.findLast(({ markers }) => markers.includes("complete"));
}

/** The older copies that nothing needs, also those that were never completed. */
export function findPrunable(copies: readonly BucketCheckpoint[]): readonly BucketCheckpoint[] {
  const written = listWritten(copies);
  const { kept } = pickSaves(written, (copy) => findKind(copy) ?? "finished", "bucket");
  const needed = new Set([...kept, findResumed(copies)]);
  const newest = written.at(-1)?.name ?? "";
  return copies.filter((copy) => copy.name < newest && !needed.has(copy));
}

/**
 * Names a new copy so that it sorts after all others: the leader's number goes back with a restore. The copy is `complete` if a
 * resume should take it.
 *
 * @param proposed the leader's name
 */
export function placeCheckpoint(
  copies: readonly BucketCheckpoint[],
  proposed: { readonly copy: string; readonly number: number },
  { save, predatesRecovery }: CopyLabel,
): Placement {
  const takenAt = CHECKPOINT.exec(proposed.copy)?.[2] ?? "";
  const highest = Math.max(proposed.number, copies.at(-1)?.number ?? 0);
  const rival = listWritten(copies).findLast(
    (copy) => save !== "finished" || (findKind(copy) ?? "finished") === "finished",
  );
  if (predatesRecovery && rival !== undefined && rival.takenAt > takenAt)
    return { copy: rival.name, number: highest };
  const isExported = predatesRecovery && rival?.takenAt === takenAt;
  const named = isExported
    ? { copy: rival.name, number: highest }
    : nameAfter(copies.at(-1), proposed, takenAt);
  if (save === undefined) return { ...named, markers: ["complete"] };

  // A job with small saves has had them before the upgrade too, so an older export does not hold those back.
  const unknown = save === "small" ? "small" : "finished";
  const earlier = listWritten(copies).filter(({ name }) => name < named.copy);
  const kinds = [...earlier.map((copy) => findKind(copy) ?? unknown), save];
  const { resume } = pickSaves([...kinds.entries()], ([, kind]) => kind, "bucket");
  return { ...named, markers: resume?.[0] === earlier.length ? [save, "complete"] : [save] };
}

/** Undefined for an export that does not say. */
export function findKind({ markers }: BucketCheckpoint): SaveKind | undefined {
  return markers.find((marker) => marker !== "complete");
}

function nameAfter(last: BucketCheckpoint | undefined, proposed: Placement, takenAt: string): Placement {
  if (last === undefined || proposed.copy >= last.name) return proposed;
  const isEarlierTry = last.takenAt === takenAt && last.markers.length === 0;
  const number = isEarlierTry ? last.number : last.number + 1;
  return { copy: nameCheckpointCopy(number, takenAt), number };
}
