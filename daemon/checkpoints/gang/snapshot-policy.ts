import { isLauncherStop } from "../../../scheduler/model/command-line/exit-code.ts";
import type { ReportedExit } from "../../../scheduler/model/job/job.ts";
import type { CaptureRequest, Observation } from "../snapshots/checkpoint-directory.ts";
import type { Capture } from "../snapshots/directory-snapshot.ts";
import { BUSY_MS, QUIET_MS, quietMsAfter, SHORT_QUIET_MS } from "../watching/quiet-times.ts";

const NEVER_QUIET_MS = 60_000;
/** Any change is in a snapshot after `between`, if no save is in progress then, and else after `forced`. */
export const STALE_MS_MAX = { between: 40_000, forced: 55_000 };

export interface NodeObservation extends Observation {
  /** `exited`: all of its ranks ended by their own will. `killed`: one crashed or was killed. `lost`: the machine may have crashed. */
  readonly ranks: "running" | "exited" | "killed" | "lost";
  /** How long ago a save may have been cut off there; 0 if none was. The silence since then proves nothing. */
  readonly cutOffMs: number;
  /** The way in which the ended ranks of a job with `savesOnNotice` saved after the order to stop. */
  readonly onNotice?: "marked" | "written" | "written after mark" | "";
  /** `succeeded`: the ranks have exited with 0 by themselves. `stopped`: they have got SIGTERM. `failed`: one has ended by itself, and not all with 0. */
  readonly ending?: "succeeded" | "stopped" | "failed" | "";
}

export type Decision =
  /** Nothing has been saved since the last snapshot. */
  | { readonly kind: "idle" }
  | { readonly kind: "wait"; readonly problem: string | null }
  /** `at` is for each node. A forced snapshot may hold half a save. */
  | { readonly kind: "snapshot"; readonly at: readonly CaptureRequest["at"][]; readonly isForced?: boolean };

export interface PolicyInput {
  /** Quiet points count until the job touches its mark. */
  readonly automatic: boolean;
  readonly nodes: readonly NodeObservation[];
  /** As they were at the last snapshot; empty before the first. */
  readonly taken: readonly NodeObservation[];
  /** As they were at the last snapshot of a named mark; absent before the first. */
  readonly marked?: readonly NodeObservation[] | undefined;
  /** For how long the answer has not been `idle`. */
  readonly pendingMs: number;
  /** The age of the oldest change that no snapshot has. Null for an attempt before format 4, whose nodes cannot force one. */
  readonly staleMs: number | null;
}

/** Whether anything may differ from the last snapshot. */
export function hasChanged({ nodes, taken }: Pick<PolicyInput, "nodes" | "taken">): boolean {
  return nodes.some(({ revision, hasMaps }, node) => hasMaps || revision !== taken[node]?.revision);
}

/** Decides when a gang's directories are snapshotted: between two saves if possible, and after any change in any case. */
export function decideSnapshot(input: PolicyInput): Decision {
  const { automatic, nodes } = input;
  if (hasUnmarkedSaveOnNotice(nodes)) return decideByGuess(input);
  const goesByMarks = !automatic || nodes.some(({ markedAt }) => markedAt > 0);
  if (goesByMarks) return decideByMarks(input);
  return nodes.some(({ named }) => named?.matchedAt) ? decideByNamedMarks(input) : decideByGuess(input);
}

/** Guesses go on while matches take no effect, so that a job that never pauses still has checkpoints. */
function decideByNamedMarks(input: PolicyInput): Decision {
  const { nodes, marked, pendingMs } = input;
  const matches = nodes.flatMap(({ named }, node) =>
    named?.matchedAt ? { ...named, isNew: named.matchedAt !== marked?.[node]?.named?.matchedAt } : [],
  );
  const isFollowed = isMarkFollowed(input);
  const isAtMatch = isFollowed || matches.every(({ isNew, isPassed }) => isNew && !isPassed);
  const quietMs = provenQuietMs(nodes.map((node) => ({ ...node, quietMs: node.named?.quietMs ?? 0 })));
  const isQuiet = matches.every(({ quietMsNeeded: neededMs }) => quietMs >= neededMs);
  const endings = new Set(nodes.map(({ ending }) => ending));

  if (nodes.every(({ ranks }) => ranks !== "running")) {
    const seemsWhole = isAtMatch && (isQuiet || nodes.every(({ ranks }) => ranks === "exited"));
    const hasResults = endings.has("succeeded") || (endings.has("failed") && isFollowed);
    const needsLast = marked === undefined || hasResults || seemsWhole;
    return needsLast ? decideByGuess(input) : { kind: "idle" };
  }
  if (!isFollowed && !matches.some(({ isNew }) => isNew)) return { kind: "idle" };
  if (isAtMatch && isQuiet)
    // A signal may be the cause of the silence.
    return endings.has("stopped") || endings.has("failed")
      ? decideByGuess(input)
      : { kind: "snapshot", at: nodes.map(() => "named") };
  return pendingMs < STALE_MS_MAX.between ? { kind: "wait", problem: null } : decideByGuess(input);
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
  const { nodes, taken, pendingMs, staleMs } = input;
  const snapshot = (at: CaptureRequest["at"], isForced = false): Decision => ({
    kind: "snapshot",
    at: nodes.map(() => at),
    isForced,
  });
  // After a crash of its machine, a directory may have truncated files.
  if (nodes.some(({ ranks }) => ranks === "lost")) return { kind: "idle" };
  const haveEnded = (some: typeof nodes): boolean =>
    some.length > 0 &&
    some.every(({ ranks }) => ranks === "exited" || (ranks === "killed" && staleMs !== null));
  const isQuiet = provenQuietMs(nodes) >= quietMsNeeded(input);
  if (haveEnded(nodes) && !haveEnded(taken))
    return snapshot("exit", !isQuiet && nodes.some(({ ranks }) => ranks === "killed"));
  if (nodes.every(({ version }, node) => version === taken[node]?.version))
    return (staleMs ?? 0) >= STALE_MS_MAX.between ? snapshot("quiet", true) : { kind: "idle" };
  if (isQuiet) return snapshot("quiet");
  if (staleMs !== null)
    return staleMs >= STALE_MS_MAX.forced ? snapshot("forced", true) : { kind: "wait", problem: null };
  const [busiest] = nodes.toSorted((a, b) => a.quietMs - b.quietMs);
  const problem =
    `the checkpoint directory has been changing nonstop for a minute (last change: ${busiest?.busyPath}): ` +
    "write such files elsewhere, or touch $GPUMESH_CHECKPOINT_MARK after each save";
  return { kind: "wait", problem: pendingMs > NEVER_QUIET_MS ? problem : null };
}

/** A handler of SIGTERM need not mark: its exit says that the save is whole. */
export function hasUnmarkedSaveOnNotice(nodes: readonly NodeObservation[]): boolean {
  const haveExited = nodes.every(({ ranks }) => ranks === "exited");
  const acts = new Set(nodes.map(({ onNotice }) => onNotice));
  if (acts.has("written after mark")) return haveExited && haveMarkedOnNotice(nodes);
  return haveExited && acts.has("written") && !acts.has("marked");
}

/** Whether each node that marks has done so after the order to stop. */
export function haveMarkedOnNotice(nodes: readonly NodeObservation[]): boolean {
  const acts = nodes.filter(({ markedAt }) => markedAt > 0).map(({ onNotice }) => onNotice);
  return acts.length > 0 && acts.every((act) => act === "marked" || act === "written after mark");
}

/**
 * Whether the last snapshot holds a whole save that the gang made after the order to stop.
 *
 * @param nodes as they are at the attempt's end
 * @param taken as they were at that snapshot
 */
export function holdsSaveOnNotice(
  nodes: readonly NodeObservation[],
  taken: readonly NodeObservation[],
): boolean {
  if (hasUnmarkedSaveOnNotice(taken)) return true;
  const hasLastMarks = nodes.every(({ markedAt }, node) => markedAt === taken[node]?.markedAt);
  return hasLastMarks && haveMarkedOnNotice(nodes);
}

function decideByMarks({ automatic, nodes, taken, pendingMs }: PolicyInput): Decision {
  const isMarkNew = nodes.map(({ markedAt }, node) => markedAt !== (taken[node]?.markedAt ?? 0));
  if (!isMarkNew.includes(true)) return { kind: "idle" };
  // Often only rank 0 touches the mark. Unless the job file says who does, the other nodes must only be quiet.
  const isExcused = (node: NodeObservation): boolean =>
    automatic &&
    node.markedAt === 0 &&
    (node.ranks === "exited" || (pendingMs >= SHORT_QUIET_MS && provenQuietMs([node]) >= SHORT_QUIET_MS));
  const late = nodes.findIndex((node, index) => isMarkNew[index] !== true && !isExcused(node));
  // One node's last mark may have gone into a snapshot with another node's mark before.
  const haveSucceeded = automatic && nodes.every(({ ending }) => ending === "succeeded");
  if (late < 0 || haveSucceeded)
    return { kind: "snapshot", at: nodes.map(({ markedAt }) => (markedAt > 0 ? "mark" : "quiet")) };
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

const EXIT_TERMINATED = 143;

/**
 * Whether a node's ranks have finished any save that they began. After SIGTERM the exit code may say little: a shell script gives 143,
 * and torchrun 1 (SignalException in torch/distributed/elastic/multiprocessing/api.py), also if each rank has saved and left.
 * But if no save was in progress at the signal, a later one is that of a handler, which only SIGKILL cuts off.
 */
export function haveRanksExited(
  exits: readonly ReportedExit[],
  { wasQuietAtStop, hasLauncher }: { readonly wasQuietAtStop: boolean; readonly hasLauncher: boolean },
): boolean {
  return exits.every((exit) => {
    const { code, endedBy } = exit;
    if (endedBy !== "stopped") return code === 0 && endedBy === "itself";
    return (
      code === 0 || (wasQuietAtStop && (code === EXIT_TERMINATED || (hasLauncher && isLauncherStop(exit))))
    );
  });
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
