import { defined } from "../../../model/defined.ts";
import type { CheckpointRecord, Marking } from "../../../model/job/checkpoint.ts";
import { compareAges, findMarking, isDeclared } from "../../../model/job/declared-saves.ts";
import { declaresSaveOnNotice } from "../../../model/job/saves-on-notice.ts";
import type { AssignedEntry } from "../../agent/ledger.ts";
import { isAfterNotice } from "../watching/save-on-notice.ts";
import { goesByMarkFile, type NodeObservation, type Snapshot } from "./snapshot-policy.ts";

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
  | "declaredAt"
  | "declaredBy"
  | "onNotice"
  | "markPath"
  | "marking"
  | "hasNewWeights"
  | "saveNames"
  | "begunPath"
>;

/** The facts by which the leader chooses among a job's snapshots. */
export function labelSnapshot(input: LabelInput, added: "weights" | "files" | "logs" = "logs"): Labels {
  const { seen, decision } = input;
  const { declaredBy } = decision;
  const declared = declaredBy && dateDeclaration(input);
  const markPath =
    declaredBy === "mark" &&
    !decision.at.includes("mark") &&
    seen.find(({ named }) => named?.path)?.named?.path;
  const marking = declaredBy !== "mark" && findMarkingAt(input);
  const isPassed = !declaredBy && marking === "active";
  const begunPath = isPassed && seen.find(({ save }) => save?.begunPath)?.save?.begunPath;
  const hasNewWeights = added === "weights" || (added === "files" && Boolean(begunPath));
  const last = findLastSnapshot(input);
  const hasWeights = !declaredBy && (hasNewWeights || (last?.hasNewWeights === true && !isDeclared(last)));
  return {
    ...declared,
    ...(declaredBy && { declaredBy }),
    ...(markPath && { markPath }),
    ...(marking && { marking }),
    ...(begunPath && { begunPath }),
    ...(hasWeights && { hasNewWeights: true }),
  };
}

/**
 * The labels of the declared save that a later snapshot still holds, with all that the job has written since. Undefined if
 * another save may be begun in it, or the job does not go by marks.
 */
export function labelKeptSave(input: LabelInput): (Labels & Pick<CheckpointRecord, "grown">) | undefined {
  const { entry, seen, decision, before } = input;
  const { number, from } = entry.attempt;
  const own = before.filter((step) => step.attempt === number && isDeclared(step));
  const { declaredAt, declaredBy, saveNames, markPath, grown } =
    own.toSorted(compareAges).at(-1) ?? from ?? {};
  // The success of a job declares its last snapshot anew.
  const isOver = seen.every(({ ending }) => ending === "succeeded");
  if (decision.isBetweenSaves !== true || isOver || findMarkingAt(input) !== "active") return undefined;
  if (declaredAt === undefined || declaredBy === undefined || saveNames === undefined) return undefined;
  return { declaredAt, declaredBy, saveNames, marking: "active", ...defined({ markPath, grown }) };
}

function findMarkingAt({ entry, seen, decision, before }: LabelInput): Marking | undefined {
  const automatic = entry.spec.checkpoint?.automatic === true;
  const earlier = findMarking(before) ?? (goesByMarkFile({ automatic, nodes: seen }) ? "active" : undefined);
  return earlier && (decision.isLapsed === true ? "lapsed" : earlier);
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
