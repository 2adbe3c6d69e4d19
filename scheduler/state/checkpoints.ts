import { nodeId } from "../model/ids.ts";
import type { Attempt, JobRecord, Outcome } from "../model/job/job.ts";
import type { CheckpointChange, CheckpointRecord } from "../model/job/checkpoint.ts";
import { formatInstant } from "../model/text/instant.ts";
import type { StateView } from "./state-view.ts";
import { locatedCheckpoint } from "./artifacts/holders.ts";

/** The newest may hold half a save, or all of its holders may be lost. */
const NEWEST_KEPT = 2;
/** A job that cannot load its checkpoint fails within this time. */
const LOAD_MS_MAX = 5 * 60_000;

/**
 * The checkpoints that are kept once this one is replicated, the newest last: the newest two saves, the last one from which
 * the job has resumed well, and the last one that it has passed over.
 */
export function withCheckpoint(
  job: Pick<JobRecord, "state" | "steps">,
  step: CheckpointRecord,
): readonly CheckpointRecord[] {
  const from = "attempt" in job.state && isProgress(step) ? job.state.attempt.from : undefined;
  const others = (job.steps ?? []).filter(({ name }) => name !== step.name);
  const all = [...(from?.snapshot === undefined ? others : withVerdict(others, from, "resumed")), step];
  const kept = [
    step,
    ...all.filter((one) => isProgress(one) && one.verdict !== "skipped").slice(-NEWEST_KEPT),
    all.findLast(({ verdict }) => verdict === "resumed"),
    all.findLast(({ verdict }) => verdict === "skipped"),
  ];
  return all.filter((one) => kept.includes(one));
}

/**
 * The checkpoint with which the next attempt begins; undefined for none. If each has lost all holders of a part, the attempt
 * waits for those of the newest.
 */
export function nextCheckpoint(
  view: Pick<StateView, "nodes" | "files">,
  job: Pick<JobRecord, "steps">,
): CheckpointRecord | undefined {
  const { nodes } = view;
  const steps = (job.steps ?? []).map((step) => locatedCheckpoint(view, step));
  const isThere = (name: string): boolean => nodes.get(nodeId(name))?.state.kind === "ready";
  const isWhole = ({ parts }: CheckpointRecord): boolean => parts.every((part) => part.nodes.some(isThere));
  return steps.findLast((step) => step.verdict !== "skipped" && isWhole(step)) ?? steps.at(-1);
}

/** Whether the running attempt has brought the job forward. */
export function hasAdvanced({ state, steps = [] }: Pick<JobRecord, "state" | "steps">): boolean {
  return "attempt" in state && steps.findLast(isProgress)?.attempt === state.attempt.number;
}

export function isProgress({ snapshot }: CheckpointRecord): boolean {
  return snapshot?.kind !== "minor";
}

/**
 * A snapshot without a mark holds half a save if that save stalled for longer than the quiet time. So a job that fails soon
 * after it has resumed from one is tried once from the checkpoint before, and says so. If that fails too, the cause is in the
 * program, and the newer checkpoint counts again. Null if the failure changes nothing.
 *
 * @param outcome of an attempt in which a command has failed by itself
 */
export function afterFailedResume(
  job: JobRecord,
  { from, parts }: Attempt,
  ranMs: number,
  outcome: Outcome,
): { readonly steps: readonly CheckpointRecord[]; readonly outcome: Outcome } | null {
  if (from === undefined || hasAdvanced(job) || !("reason" in outcome)) return null;
  if (parts.some(({ progress }) => progress.kind === "lost")) return null;
  const saves = (job.steps ?? []).filter(isProgress);
  const [older, newest] = [saves.at(-2), saves.at(-1)];
  if (newest?.verdict === "skipped") return { steps: withVerdict(saves, newest, "cleared"), outcome };
  const isSuspect =
    newest?.snapshot?.kind === "quiet" && newest.verdict === undefined && from.at >= newest.at;
  if (!isSuspect || older === undefined || older.verdict === "skipped" || ranMs > LOAD_MS_MAX) return null;
  const reason =
    `${outcome.reason}; the checkpoint of ${formatInstant(newest.at)} may hold half a save, so the job is tried ` +
    `once from that of ${formatInstant(older.at)}; the newer one is kept`;
  return {
    steps: withVerdict(saves, newest, "skipped"),
    outcome: { kind: "retry", cause: { kind: "move" }, reason },
  };
}

/** The job after a change to its checkpoints; null if the change has come too late. */
export function withChange(job: JobRecord, change: CheckpointChange): JobRecord | null {
  const { state, steps = [] } = job;
  if ("endedAt" in state) return null;
  if (change.kind === "adopted")
    return isNewest(job, change.step) ? { ...job, steps: withCheckpoint(job, change.step) } : null;
  if (change.kind === "replicated") {
    const held = ({ parts, ...step }: CheckpointRecord): CheckpointRecord => ({
      ...step,
      parts: parts.map((part) => (part.id === change.id ? { ...part, nodes: change.nodes } : part)),
    });
    return { ...job, steps: steps.map(held) };
  }
  if (!("attempt" in state) || state.attempt.number !== change.attempt) return null;
  const intact = steps.filter(({ name }) => name !== state.attempt.from?.name);
  // The last one stays, so that the job fails instead of beginning from scratch.
  const isDropped = change.kind === "damaged" && intact.some(isProgress);
  return { ...job, checkpointProblem: change.problem, ...(isDropped && { steps: intact }) };
}

/** Whether it was taken after all checkpoints of the job. The times of one attempt are by one clock. */
export function isNewest(
  { steps = [] }: Pick<JobRecord, "steps">,
  { attempt, at }: CheckpointRecord,
): boolean {
  return steps.every((known) => (attempt - known.attempt || at - known.at) > 0);
}

function withVerdict(
  steps: readonly CheckpointRecord[],
  { name }: CheckpointRecord,
  verdict: NonNullable<CheckpointRecord["verdict"]>,
): readonly CheckpointRecord[] {
  return steps.map((step) => (step.name === name ? { ...step, verdict } : step));
}
