/** Decides whether a frozen gang is still at its mark. Each node has its own clock, and so has the storage. */
import { posix } from "node:path";
import type { MarkObservation__Output } from "../../proto/gen/gpumesh/v1/MarkObservation.ts";
import type { NamedMarkCheck__Output } from "../../proto/gen/gpumesh/v1/NamedMarkCheck.ts";
import type { StorageClock__Output } from "../../proto/gen/gpumesh/v1/StorageClock.ts";

/** The next save does not begin within this share of the time between two marks. */
const SAFE_SHARE = 0.1;

export interface FrozenNode extends Readonly<MarkObservation__Output> {
  readonly node: string;
}

export interface FrozenGang {
  readonly nodes: readonly FrozenNode[];
  /** As the job names it; undefined for none. */
  readonly directory: string | undefined;
  /** The mark as the leader knew it when it asked. It counts if no node has one: `job checkpointed` touches no file. */
  readonly recorded: { readonly ageMs: number; readonly gapMs: number };
  readonly readStorageClock: (node: string) => Promise<StorageClock__Output>;
}

/** Null if a stop cuts no save off. */
export async function whyNotAtMark(gang: FrozenGang): Promise<string | null> {
  const { directory } = gang;
  const checks = gang.nodes.flatMap(({ named }) => named ?? []);
  const namedMark = checks.find(({ savedAt }) => savedAt > 0);
  if (namedMark !== undefined && gang.nodes.every(({ markedAt }) => markedAt === 0))
    return whyNotAtNamedMark(namedMark, checks, directory ?? "");

  const nodes = withRecordedMark(gang);
  const newest = nodes.reduce((a, b) => (markAgeMs(b) < markAgeMs(a) ? b : a));
  const saving = nodes.find((node) => isSaving(node, newest));
  if (saving !== undefined) return `node ${saving.node} has begun another save`;
  const behind = nodes.find((node) => isBehind(node, newest));
  if (behind !== undefined) return `node ${behind.node} has not marked that save`;
  const writer = nodes.find(({ openPath }) => openPath !== "");
  if (writer !== undefined) return `${posix.join(directory ?? "", writer.openPath)} is open for writing`;

  const safeMs = newest.gapMs * SAFE_SHARE;
  if (directory === undefined) {
    const changed = nodes.find(({ changedPath }) => changedPath !== "");
    if (changed !== undefined) return `${changed.changedPath} has changed since its mark`;
    const freezeMs = Math.max(...nodes.map(({ askedAt, frozenAt }) => frozenAt - askedAt));
    return markAgeMs(newest) + freezeMs > safeMs ? "its next save may have begun" : null;
  }

  const { aheadMsMax, errorMs } = await gang.readStorageClock(newest.node);
  const changed = nodes.find(({ changedAt }) => changedAt > newest.markedAt + aheadMsMax);
  if (changed !== undefined)
    return `${posix.join(directory, changed.changedPath)} has changed since its mark`;
  return errorMs > safeMs ? `its marks are too close together for the time stamps of ${directory}` : null;
}

/** The storage has stamped both the mark and the changes, so no clock is needed. */
function whyNotAtNamedMark(
  mark: NamedMarkCheck__Output,
  checks: readonly NamedMarkCheck__Output[],
  directory: string,
): string | null {
  const writer = checks.find(({ openPath }) => openPath !== "");
  if (writer !== undefined) return `${posix.join(directory, writer.openPath)} is open for writing`;
  const files = checks.flatMap(({ newestFiles }) => Object.entries(newestFiles));
  const later = files.find(([path, at]) => at > mark.savedAt && !mark.statusPaths.includes(path));
  const changedPath = later?.[0] ?? mark.changedPath;
  return changedPath === "" ? null : `${posix.join(directory, changedPath)} has changed since its mark`;
}

function withRecordedMark({ nodes, recorded: { ageMs, gapMs } }: FrozenGang): readonly FrozenNode[] {
  if (nodes.some(({ markedAt }) => markedAt > 0)) return nodes;
  return nodes.map((node) => ({ ...node, markedAt: node.askedAt - ageMs, gapMs }));
}

/** All nodes are asked at the same moment, so ages can be compared where instants cannot. */
function markAgeMs({ askedAt, markedAt }: FrozenNode): number {
  return askedAt - markedAt;
}

function isSaving({ askedAt, beganAt, markedAt }: FrozenNode, newest: FrozenNode): boolean {
  return beganAt > (markedAt > 0 ? markedAt : askedAt - markAgeMs(newest));
}

/** Only a gang's second save shows that a node without a mark never makes one. */
function isBehind(node: FrozenNode, newest: FrozenNode): boolean {
  if (node.markedAt === 0) return !newest.hasMarkedBefore;
  return markAgeMs(node) - markAgeMs(newest) > newest.gapMs / 2;
}
