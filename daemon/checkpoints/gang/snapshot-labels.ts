import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { compareAges, findMarking, isDeclared } from "../../../model/job/declared-saves.ts";
import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { isAfterNotice } from "../watching/save-on-notice.ts";
import { goesByMarkFile, type NodeObservation, type Snapshot } from "./snapshot-policy.ts";
import { mayHaveSaved } from "../../../model/job/savers.ts";

export interface LabelInput {
  readonly entry: Pick<AssignedEntry, "spec" | "attempt">;
  readonly seen: readonly NodeObservation[];
  readonly decision: Snapshot;
  /** The job's checkpoints so far. */
  readonly before: readonly CheckpointRecord[];
  /** The snapshot's beginning, and that of the grace period once the first node's ranks have ended (Unix ms). */
  readonly at: number;
  readonly noticeAt: number | null;
}

type Labels = Pick<
  CheckpointRecord,
  "declaredAt" | "declaredBy" | "onNotice" | "markPath" | "marking" | "hasNewWeights"
>;

/** The facts by which the leader chooses among a job's snapshots. */
export function labelSnapshot(input: LabelInput, hasNewWeights: boolean): Labels {
  const { entry, seen, decision, before } = input;
  const { declaredBy, isLapsed } = decision;
  const declared = declaredBy && dateDeclaration(input);
  const markPath =
    declaredBy === "mark" &&
    !decision.at.includes("mark") &&
    seen.find(({ named }) => named?.path)?.named?.path;
  const automatic = entry.spec.checkpoint?.automatic === true;
  const earlier = goesByMarkFile({ automatic, nodes: seen }) ? "active" : findMarking(before);
  const marking = declaredBy !== "mark" && earlier && (isLapsed ? "lapsed" : earlier);
  const last = findLastSnapshot(input);
  const hasWeights = !declaredBy && (hasNewWeights || (last?.hasNewWeights === true && !isDeclared(last)));
  return {
    ...declared,
    ...(declaredBy && { declaredBy }),
    ...(markPath && { markPath }),
    ...(marking && { marking }),
    ...(hasWeights && { hasNewWeights: true }),
  };
}

/** Whether the job resumes from guesses, and the stop may be the reason for which its directory is quiet. */
export function mayHoldCutSave(input: LabelInput): boolean {
  const isCut = ({ ending, ranks, savers, quietBeforeSigtermMs = 0 }: NodeObservation): boolean =>
    ranks === "running"
      ? ending === "stopped"
      : quietBeforeSigtermMs < 0 && !mayHaveSaved(savers || "killed");
  const isGuess = input.decision.declaredBy === undefined;
  return isGuess && input.seen.some(isCut) && labelSnapshot(input, false).marking === "lapsed";
}

/** The attempt's newest snapshot. */
export function findLastSnapshot({
  entry,
  before,
}: Pick<LabelInput, "entry" | "before">): CheckpointRecord | undefined {
  return before
    .filter(({ attempt }) => attempt === entry.attempt.number)
    .toSorted(compareAges)
    .at(-1);
}

function dateDeclaration({
  entry,
  seen,
  decision,
  at,
  noticeAt,
}: LabelInput): Pick<Labels, "declaredAt" | "onNotice"> {
  if (decision.declaredBy === "exit") return { declaredAt: at, onNotice: true };
  const isNamed = !decision.at.includes("mark");
  const marks = seen.map(({ markedAt, named }) => (isNamed ? (named?.matchedAt ?? 0) : markedAt));
  const declaredAt = Math.floor(Math.min(at, ...marks.filter((markedAt) => markedAt > 0)));
  const isPromised =
    isNamed && declaresSaveOnNotice(entry.spec) && isAfterNotice(declaredAt, noticeAt ?? Infinity);
  return { declaredAt, ...(isPromised && { onNotice: true }) };
}
