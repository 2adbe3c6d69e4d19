/** The verdict on the save with which an attempt ends: after a stop or a crash, and on either kind of storage. */
import { mayHaveSaved, type SaversEnd } from "../../model/job/savers.ts";
import { declaresSaveOnNotice, endsOnPreemptWithSave } from "../../model/job/saves-on-notice.ts";
import type { AssignedEntry } from "../agent/ledger.ts";
import { SHORT_QUIET_MS } from "../../transfer/quiet-times.ts";
import { isAfterNotice, type LastWrites } from "./watching/save-on-notice.ts";

/** A directory that has not changed for this long before SIGTERM, nor since, has no save in progress. */
export const QUIET_BEFORE_SIGTERM_MS = SHORT_QUIET_MS / 2;

/** What one node knows once its ranks have ended. */
export interface NodeEnd {
  readonly savers: SaversEnd;
  /** The time from its last write to SIGTERM; negative if it has written since. */
  readonly quietBeforeSigtermMs: number;
  /** What a job with `savesOnNotice` did after the order to stop. */
  readonly onNotice: "marked" | "written" | "written after mark" | "";
  /** As in `LastWrites`. */
  readonly hasSavedAgain?: boolean;
  /** Of its mark file; 0 for none. */
  readonly markedAt: number;
  /** `succeeded`: the ranks have exited with 0 by themselves. `failed`: one has ended by itself, and not all with 0. */
  readonly ending: "succeeded" | "stopped" | "failed";
}

/** The named file that is the gang's newest write, apart from those that follow it in a save. */
export interface LastMatch {
  /** The directory has stayed quiet after it while the ranks ran. */
  readonly isSettled: boolean;
  readonly isShort: boolean;
}

export function describeEnd(
  { spec, exits, notice, savers = "killed" }: Pick<AssignedEntry, "spec" | "exits" | "notice" | "savers">,
  { anyAt, ofSaveAt, hasSavedAgain = false }: LastWrites,
  markedAt: number,
): NodeEnd {
  const { at = Infinity, sigtermAt = at } = notice ?? {};
  // A save for which `onPreempt` still waits may only pause, so the length of that silence proves nothing.
  const isAwaited = notice?.isEarly === true && (endsOnPreemptWithSave(spec) || savers === "killed");
  const quietBeforeSigtermMs =
    notice === undefined ? -1 : Math.min(sigtermAt - anyAt, isAwaited ? 1 : Infinity);
  // The mark may be that of a periodic save. After `onPreempt`, the signal may have come inside the next one.
  const isAtSigterm = savers === "exited" && !isAwaited && isAfterNotice(ofSaveAt, sigtermAt);
  const hasWrittenSinceMark =
    ofSaveAt > markedAt && (isAtSigterm || quietBeforeSigtermMs >= QUIET_BEFORE_SIGTERM_MS);
  const act = isAfterNotice(markedAt, at)
    ? hasWrittenSinceMark
      ? "written after mark"
      : "marked"
    : isAfterNotice(ofSaveAt, at)
      ? "written"
      : "";
  const hasSucceeded = exits.every(({ code }) => code === 0);
  const hasEnded = exits.some(({ endedBy }) => endedBy === "itself");
  return {
    // The program that `onPreempt` has asked may have no handler, and then the 0 is that of another process.
    savers: isAwaited && savers === "exited" && !hasEnded ? "unknown" : savers,
    quietBeforeSigtermMs,
    onNotice: declaresSaveOnNotice(spec) ? act : "",
    hasSavedAgain,
    markedAt,
    ending: hasEnded ? (hasSucceeded ? "succeeded" : "failed") : "stopped",
  };
}

/**
 * What declares the directory as the attempt has left it; null if that is only a guess. A mark file declares the directory as it was at
 * the touch, whatever ends later.
 */
export function checkLastSave(nodes: readonly NodeEnd[], match: LastMatch | null): "mark" | "exit" | null {
  const isMatchWhole = ({ savers, quietBeforeSigtermMs, ending }: NodeEnd): boolean => {
    // The listing at SIGTERM has seen which files were open.
    if (ending === "succeeded" || (savers === "none" && quietBeforeSigtermMs > 0)) return true;
    // A handler that only exits closes the file too.
    return match?.isShort === false && (match.isSettled || (savers !== "none" && savers !== "killed"));
  };
  if (match !== null && nodes.every(isMatchWhole)) return "mark";

  const acts = new Set(nodes.map(({ onNotice }) => onNotice));
  const hasSaved = acts.has("written after mark")
    ? haveMarkedOnNotice(nodes)
    : acts.has("written") && !acts.has("marked");
  // Only `onPreempt` leaves the time for a save before SIGTERM.
  const wasDoneAtSigterm = nodes.every((node) => isQuietSinceSigterm(node) && node.ending !== "failed");
  const isWhole = (node: NodeEnd): boolean =>
    hasLeftNoHalfSave(node) || (mayHaveSaved(node.savers) && node.hasSavedAgain === true);
  return hasSaved && (wasDoneAtSigterm || nodes.every(isWhole)) ? "exit" : null;
}

/** Whether each node that marks has done so after the order to stop. */
export function haveMarkedOnNotice(nodes: readonly Pick<NodeEnd, "markedAt" | "onNotice">[]): boolean {
  const acts = nodes.filter(({ markedAt }) => markedAt > 0).map(({ onNotice }) => onNotice);
  return acts.length > 0 && acts.every((act) => act === "marked" || act === "written after mark");
}

export function hasLeftNoHalfSave(node: NodeEnd): boolean {
  return node.savers === "exited" || (node.savers === "none" && isQuietSinceSigterm(node));
}

/** Whether savers may have begun a save at SIGTERM, under any name, and not finished it. */
export function mayHaveCutSave({ ending, savers, quietBeforeSigtermMs }: NodeEnd): boolean {
  return ending === "stopped" && quietBeforeSigtermMs < 0 && savers !== "none" && savers !== "exited";
}

/** Whether another node's mark file may speak for this one. */
export function followsMark(node: NodeEnd): boolean {
  return hasLeftNoHalfSave(node) || mayHaveSaved(node.savers);
}

function isQuietSinceSigterm({ quietBeforeSigtermMs }: NodeEnd): boolean {
  return quietBeforeSigtermMs >= QUIET_BEFORE_SIGTERM_MS;
}
