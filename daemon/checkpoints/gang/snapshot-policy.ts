import type { CaptureRequest, Observation } from "../snapshots/checkpoint-directory.ts";
import type { Capture } from "../snapshots/directory-snapshot.ts";
import { BUSY_MS, QUIET_MS, quietMsAfter, SHORT_QUIET_MS } from "../../../transfer/quiet-times.ts";
import {
  followsMark,
  haveMarkedOnNotice,
  checkLastSave,
  type LastMatch,
  type NodeEnd,
} from "../last-save.ts";

const NEVER_QUIET_MS = 60_000;
/** Any change is in a snapshot after `between`, if no save is in progress then, and else after `forced`. */
export const STALE_MS_MAX = { between: 40_000, forced: 55_000 };
/** So many saves in a row without a mark, or with one that was missed, make the marks lapse. */
export const UNMARKED_SAVES_MAX = 2;

/** The fields of `NodeEnd` come once its ranks have ended. */
export interface NodeObservation extends Observation {
  /** `exited`: its ranks have left no half save. `killed`: they may have. `lost`: the machine may have crashed. */
  readonly ranks: "running" | "exited" | "killed" | "lost";
  /** How long ago a save may have been cut off there; 0 if none was. The silence since then proves nothing. */
  readonly cutOffMs: number;
  readonly savers?: NodeEnd["savers"] | "";
  readonly quietBeforeSigtermMs?: number;
  readonly onNotice?: NodeEnd["onNotice"];
  readonly hasSavedAgain?: boolean;
  readonly ending?: NodeEnd["ending"] | "";
}

export type Decision =
  /** Nothing has been saved since the last snapshot. */
  { readonly kind: "idle" } | { readonly kind: "wait"; readonly problem: string | null } | Snapshot;

export interface Snapshot {
  readonly kind: "snapshot";
  /** For each node. */
  readonly at: readonly CaptureRequest["at"][];
  /** It may hold half a save. */
  readonly isForced?: boolean;
  /** Absent for a guess. */
  readonly declaredBy?: "mark" | "exit";
  /** The gang has saved twice since the last snapshot of a mark in this attempt, or since the attempt's start. */
  readonly isLapsed?: boolean;
  /** As observed, the gang has begun no save since its last declared one. */
  readonly isBetweenSaves?: boolean;
}

export interface PolicyInput {
  /** Quiet points count until the job touches its mark. */
  readonly automatic: boolean;
  readonly nodes: readonly NodeObservation[];
  /** As they were at the last snapshot; empty before the first. */
  readonly taken: readonly NodeObservation[];
  /** As they were at the last snapshot of a mark; absent before the first. */
  readonly marked?: readonly NodeObservation[] | undefined;
  /** For how long the answer has not been `idle`. */
  readonly pendingMs: number;
  /** The age of the oldest change that no snapshot has. */
  readonly staleMs: number;
}

/** Whether anything may differ from the last snapshot. */
export function hasChanged({ nodes, taken }: Pick<PolicyInput, "nodes" | "taken">): boolean {
  return nodes.some(({ revision, hasMaps }, node) => hasMaps || revision !== taken[node]?.revision);
}

/** Decides when the directories of a running gang are snapshotted: between two saves if possible, and after any change in any case. */
export function decideSnapshot(input: PolicyInput): Decision {
  if (goesByMarkFile(input)) return decideByMarks(input) ?? decideAfterMark(input);
  return input.nodes.some(({ named }) => named?.matchedAt) ? decideByNamedMarks(input) : decideByGuess(input);
}

/**
 * The snapshots of a gang whose ranks have all ended, in their order: that of a mark file which has none yet, and that of the directories
 * as they are. After a crash of its machine a directory may have truncated files, so it gets only the first.
 */
export function decideLastSnapshots(input: PolicyInput): {
  readonly atMark?: Snapshot;
  readonly atExit?: Snapshot;
} {
  const { nodes } = input;
  const match = goesByMarkFile(input) ? null : findLastMatch(input);
  const declaredBy = checkLastSave(nodes.map(toNodeEnd), match);
  const marks = goesByMarkFile(input) && declaredBy === null ? decideByMarks(input) : null;
  const atMark = marks?.kind === "snapshot" && { atMark: marks };
  if (nodes.some(({ ranks }) => ranks === "lost")) return { ...atMark };
  const at = nodes.map(() => "exit" as const);
  if (declaredBy !== null) return { atExit: { kind: "snapshot", at, declaredBy } };
  const isForced =
    provenQuietMs(nodes) < quietMsNeeded(input) && nodes.some(({ ranks }) => ranks === "killed");
  return { ...atMark, atExit: { kind: "snapshot", at, isForced, ...describeGuess(input) } };
}

/** False for the snapshot of a touch that leaves out newer files. */
export function holdsAll(nodes: readonly NodeObservation[], { at }: Snapshot): boolean {
  return !at.includes("mark") || nodes.every(({ save }) => save?.touch !== "added");
}

/** The touch of a mark file is an instant already, unless a directory has lost what it had then. */
export function needsPin(nodes: readonly NodeObservation[], { at }: Snapshot): boolean {
  const isRunning = nodes.some(({ ranks }) => ranks === "running");
  return isRunning && (!at.includes("mark") || nodes.some(({ save }) => save?.touch === "changed"));
}

/** Whether a node has marked a save since the last snapshot of a mark. */
export function hasNewMark(input: Pick<PolicyInput, "automatic" | "nodes" | "marked">): boolean {
  const readMark = (node?: NodeObservation): number =>
    (goesByMarkFile(input) ? node?.markedAt : node?.named?.matchedAt) ?? 0;
  return input.nodes.some((node, index) => readMark(node) > readMark(input.marked?.[index]));
}

/** Whether the gang's newest snapshot of its mark files holds a save that it made after the order to stop. */
export function holdsMarksOnNotice({ nodes, marked }: Pick<PolicyInput, "nodes" | "marked">): boolean {
  const hasLastMarks = nodes.every(({ markedAt }, node) => markedAt === marked?.[node]?.markedAt);
  return hasLastMarks && haveMarkedOnNotice(nodes.map(toNodeEnd));
}

export function goesByMarkFile({ automatic, nodes }: Pick<PolicyInput, "automatic" | "nodes">): boolean {
  return !automatic || nodes.some(({ markedAt }) => markedAt > 0);
}

function toNodeEnd(node: NodeObservation): NodeEnd {
  const { savers, markedAt, onNotice = "", ending, quietBeforeSigtermMs = 0 } = node;
  return {
    savers: savers || "killed",
    quietBeforeSigtermMs,
    onNotice,
    hasSavedAgain: node.hasSavedAgain === true,
    markedAt,
    ending: ending || "stopped",
  };
}

function describeGuess(input: PolicyInput): Pick<Snapshot, "isLapsed" | "isBetweenSaves"> {
  const isBetweenSaves =
    input.automatic && !hasNewMark(input) && input.nodes.every(({ save }) => save?.isBegun === false);
  return { isLapsed: haveMarksLapsed(input), isBetweenSaves };
}

/** A snapshot in which a save is begun would be passed over. */
function decideAfterMark(input: PolicyInput): Decision {
  const { isLapsed, isBetweenSaves } = describeGuess(input);
  return isLapsed === true || isBetweenSaves === true ? decideByGuess(input) : { kind: "idle" };
}

/** A program may touch its mark file for only some saves on purpose. So once it has, only missed marks make them lapse. */
function haveMarksLapsed(input: PolicyInput): boolean {
  if (goesByMarkFile(input))
    return input.automatic && input.nodes.some(({ save }) => (save?.missedCount ?? 0) >= UNMARKED_SAVES_MAX);
  const matching = input.nodes.filter(({ named }) => named?.matchedAt);
  // The warning of such a node says that its matches never settle.
  if (matching.some(({ named }) => named?.warning)) return true;
  return (matching.length > 0 ? matching : input.nodes).some(
    ({ saveCount }) => saveCount >= UNMARKED_SAVES_MAX,
  );
}

/** Guesses go on while matches take no effect, so that a job that never pauses still has checkpoints. */
function decideByNamedMarks(input: PolicyInput): Decision {
  const { nodes, pendingMs } = input;
  const match = findLastMatch(input);
  // A handler that only exits closes the file too, and the program may take long to end.
  const mayBeCut = match?.isShort === true && nodes.some(({ ending }) => ending);
  if (match?.isSettled && !mayBeCut)
    return { kind: "snapshot", at: nodes.map(() => "named"), declaredBy: "mark" };
  if (!isMarkFollowed(input) && !hasNewMark(input)) return decideAfterMark(input);
  return pendingMs < STALE_MS_MAX.between ? { kind: "wait", problem: null } : decideByGuess(input);
}

/** Null unless the gang has ended a save with its named file since the last mark, and has not begun the next. */
function findLastMatch(input: PolicyInput): LastMatch | null {
  const { nodes, marked } = input;
  const matches = nodes.flatMap(({ named }, node) =>
    named?.matchedAt ? { ...named, isNew: named.matchedAt !== marked?.[node]?.named?.matchedAt } : [],
  );
  if (matches.length === 0) return null;
  if (!isMarkFollowed(input) && !matches.every(({ isNew, isPassed }) => isNew && !isPassed)) return null;
  const quietMs = provenQuietMs(nodes.map((node) => ({ ...node, quietMs: node.named?.quietMs ?? 0 })));
  return {
    isSettled: matches.every(({ quietMsNeeded: neededMs }) => quietMs >= neededMs),
    isShort: matches.some(({ isNew, isShort }) => isNew && isShort),
  };
}

/** Whether the marked save has got another file since its snapshot, and no node may have begun the next save. */
function isMarkFollowed({ nodes, marked }: PolicyInput): boolean {
  const pairs = nodes.map(({ named }, node) => ({ now: named, before: marked?.[node]?.named }));
  const isAtMark = pairs.every(({ now, before }) =>
    now?.matchedAt ? now.matchedAt === before?.matchedAt && !now.isPassed : now?.version === before?.version,
  );
  return isAtMark && pairs.some(({ now, before }) => now?.followedAt !== before?.followedAt);
}

function decideByGuess(input: PolicyInput): Decision {
  const { nodes, taken, staleMs } = input;
  const snapshot = (at: CaptureRequest["at"], isForced = false): Decision => ({
    kind: "snapshot",
    at: nodes.map(() => at),
    isForced,
    ...describeGuess(input),
  });
  // After a crash of its machine, a directory may have truncated files.
  if (nodes.some(({ ranks }) => ranks === "lost")) return { kind: "idle" };
  const isQuiet = provenQuietMs(nodes) >= quietMsNeeded(input);
  if (nodes.every(({ version }, node) => version === taken[node]?.version))
    return staleMs >= STALE_MS_MAX.between ? snapshot("quiet", true) : { kind: "idle" };
  if (isQuiet) return snapshot("quiet");
  return staleMs >= STALE_MS_MAX.forced ? snapshot("forced", true) : { kind: "wait", problem: null };
}

/** Null if there is no touch to take a snapshot of. A job that has no other snapshots is told of a missed one by the try. */
function decideByMarks({ automatic, nodes, marked, pendingMs }: PolicyInput): Decision | null {
  const isMarkNew = nodes.map(({ markedAt }, node) => markedAt !== (marked?.[node]?.markedAt ?? 0));
  const isMissed = automatic && nodes.some(({ save }) => save?.touch === "missed");
  if (!isMarkNew.includes(true) || isMissed) return null;
  // Often only rank 0 touches the mark. Unless the job file says who does, the other nodes must only be quiet.
  const isExcused = (node: NodeObservation): boolean =>
    automatic &&
    node.markedAt === 0 &&
    ((node.ranks !== "running" && followsMark(toNodeEnd(node))) ||
      (pendingMs >= SHORT_QUIET_MS && provenQuietMs([node]) >= SHORT_QUIET_MS));
  const late = nodes.findIndex((node, index) => isMarkNew[index] !== true && !isExcused(node));
  // One node's last mark may have gone into a snapshot with another node's mark before.
  const haveSucceeded = automatic && nodes.every(({ ending }) => ending === "succeeded");
  if (late < 0 || haveSucceeded)
    return {
      kind: "snapshot",
      at: nodes.map(({ markedAt }) => (markedAt > 0 ? "mark" : "quiet")),
      declaredBy: "mark",
    };
  const problem =
    `node index ${late} has not touched $GPUMESH_CHECKPOINT_MARK, although another node has: ` +
    "touch it on each node, or set checkpoint.savedBy: firstNode";
  return { kind: "wait", problem: pendingMs > NEVER_QUIET_MS ? problem : null };
}

function provenQuietMs(nodes: readonly NodeObservation[]): number {
  return (
    Math.min(...nodes.map(({ quietMs }) => quietMs)) - Math.max(...nodes.map(({ cutOffMs }) => cutOffMs))
  );
}

function quietMsNeeded({ nodes, taken, pendingMs }: PolicyInput): number {
  const bytes = Math.max(...nodes.map(({ savedBytes }, node) => savedBytes - (taken[node]?.savedBytes ?? 0)));
  if (bytes < 1e9) return pendingMs > BUSY_MS ? SHORT_QUIET_MS : QUIET_MS;
  return pendingMs > NEVER_QUIET_MS ? QUIET_MS : quietMsAfter(bytes);
}

/** The kind of a snapshot without a mark, which decides how long it is kept, and whether the job has advanced. */
export function classifySnapshot(
  captures: readonly Capture[],
  bytes: number,
  { isForced, isFirstAfterRestore }: { readonly isForced: boolean; readonly isFirstAfterRestore: boolean },
): "quiet" | "forced" | "minor" {
  const newBytes = captures.reduce((sum, capture) => sum + capture.newBytes, 0);
  if (isFirstAfterRestore && newBytes < Math.min(1e6, bytes / 100)) return "minor";
  if (newBytes === 0 && captures[0]?.hasOnlyLogs !== true) return "minor";
  return isForced ? "forced" : "quiet";
}
