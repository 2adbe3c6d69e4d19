import { failsOnGuess, listCheckpointWarnings } from "../../state/checkpoint-warnings.ts";
import { nodeId } from "../../model/ids.ts";
import { bucketUrl } from "../../model/job/export.ts";
import { isTerminal, type JobRecord } from "../../model/job/job.ts";
import { declaredTime, isDeclared } from "../../model/job/declared-saves.ts";
import { isOnSharedStorage } from "../../model/job/shared-storage.ts";
import { NO_EXPIRY } from "../../model/job/retention.ts";
import { isDroppedAtRestart, isUnfinishedPreparation } from "../../model/job/resumption.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { retainedUntil } from "../../state/artifacts/retention.ts";
import type { StateView } from "../../state/state-view.ts";
import { located } from "../../state/artifacts/holders.ts";
import { listCandidates } from "../../state/resume-choice.ts";

/** As `jobs.proto` describes it. Either `whyNone` is set, or `savedAtMs` and the fields after it. */
export interface CheckpointStatus {
  readonly directory: string;
  readonly shared: boolean;
  readonly problem: string;
  readonly resumesJobId: number;
  readonly resumesUrl?: string;
  readonly whyNone?: string;
  readonly savedAtMs?: number;
  readonly declared?: boolean;
  readonly hasFileList?: boolean;
  readonly bytes?: number;
  readonly saveBytes?: number;
  readonly copyMs?: number;
  readonly copiedBytes?: number;
  readonly nodes?: string[];
  readonly lostNodes?: string[];
  readonly copies?: number;
  readonly partialNodes?: string[];
  readonly resumableUntilMs?: number;
}

/** The job's newest checkpoint at `now` (Unix ms), or why it has none. Null for a removed job. */
export function checkpointStatus(view: StateView, job: JobRecord, now: number): CheckpointStatus | null {
  if (job.removed !== undefined) return null;
  const { spec } = job;
  const common = {
    directory: spec.checkpoint?.path ?? "",
    shared: isOnSharedStorage(spec),
    problem: listCheckpointWarnings(view, job).join("\n"),
    resumesJobId: spec.resumes?.job ?? 0,
    ...(spec.resumeBucket && { resumesUrl: bucketUrl(spec.resumeBucket) }),
  };
  const newest = listCandidates(job).at(-1);
  const savedAt = job.state.kind === "running" ? job.state.savedAt : undefined;
  const reported =
    savedAt === undefined ? "" : `; it reported a save of its own at ${formatInstant(savedAt)}`;
  if (newest === undefined) return { ...common, whyNone: whyNone(job) + reported };
  if (isUnfinishedPreparation(newest))
    return {
      ...common,
      whyNone: `the job has written no file in ${common.directory}, so a restart gets a fresh copy; if the program continues from its other files, use --checkpoint .`,
    };
  const split = newest.gang?.split;
  if (split !== undefined)
    return {
      ...common,
      whyNone: `the save ${split.to} is broken, because some of its files are still in ${split.from}`,
    };
  const until = retainedUntil(view, job);
  if (now >= until) return { ...common, whyNone: `it expired at ${formatInstant(until)}` };
  const holders = newest.parts.map((part) => located(view, part).nodes);
  const nodes = [...new Set(holders.flat())].toSorted();
  const isReachable = (name: string): boolean => view.nodes.get(nodeId(name))?.state.kind === "ready";
  const copies = Math.min(nodes.length, ...holders.map((ofPart) => ofPart.filter(isReachable).length));
  const partial = newest.directoryParts?.flatMap((part) => located(view, part).nodes.filter(isReachable));
  const canResume =
    spec.member === undefined && isTerminal(job.state) && !failsOnGuess(job) && !isDroppedAtRestart(newest);
  // On shared storage, later writes may be only logs.
  const markedAt = job.mark?.attempt === newest.attempt && !isDeclared(newest) ? job.mark.at : undefined;
  return {
    ...common,
    savedAtMs: markedAt ?? declaredTime(newest) ?? newest.at,
    declared: markedAt !== undefined || isDeclared(newest),
    ...(newest.files && { hasFileList: true }),
    bytes: newest.parts.reduce((sum, { bytes }) => sum + bytes, 0),
    ...(newest.oneSaveBytes !== undefined && { saveBytes: newest.oneSaveBytes }),
    ...(newest.copy && { copyMs: newest.copy.ms, copiedBytes: newest.copy.bytes }),
    nodes,
    lostNodes: nodes.filter((name) => !isReachable(name)),
    copies,
    ...(partial && copies < 2 && { partialNodes: [...new Set(partial)].toSorted() }),
    resumableUntilMs: canResume ? Math.min(until, NO_EXPIRY) : 0,
  };
}

function whyNone({ spec, state, checkpointProblem }: JobRecord): string {
  if (spec.checkpoint === undefined) return "the job was submitted without --checkpoint";
  const { path, automatic, savedBy } = spec.checkpoint;
  if (isOnSharedStorage(spec)) return `${path} is on shared storage, so it is not copied`;
  if (checkpointProblem !== undefined) return `no snapshot of ${path} could be taken`;
  if (isTerminal(state)) return `the job ended before a checkpoint in ${path} was replicated`;
  if (automatic === true) return `no complete checkpoint in ${path} yet`;
  const savers = savedBy === "firstNode" ? "its first node" : "every node";
  return `waiting for the job to save in ${path} and touch $GPUMESH_CHECKPOINT_MARK on ${savers}`;
}
