/** The rules for attempts whose nodes are away: see docs/internals/fencing.md. */
import type { Absences, Attempt, JobRecord, JobState, Part } from "../model/job/job.ts";
import { nodeTimeoutMs, pausedParts } from "../model/job/pause.ts";
import type { NodeRecord } from "../model/node/node.ts";
import { NOTICE_FAULTS } from "../model/node/notice.ts";
import { afterNodeLoss, interrupted } from "./interruption.ts";
import { awaitsLastSave, lastSaveMs } from "./last-save.ts";
import { findCulprit } from "./outcome.ts";
import type { StateView } from "./state-view.ts";

type Active = Extract<JobState, { readonly attempt: Attempt }>;
type Terminating = Extract<JobState, { readonly kind: "terminating" }>;

/** After a node's return, a failure is excused for this long, and for as long as TCP may still back off. */
const EXCUSED_MS_MIN = 30_000;
/** TCP_RTO_MAX of Linux. */
const TCP_BACKOFF_MS_MAX = 120_000;

const NO_ABSENCES: Absences = { pausedMs: 0, excusedUntil: 0 };

/**
 * How long the leader waits for a node whose lease has run out; 0 for not at all. A young attempt has little to lose, so
 * the wait is no longer than it has run. The wait for a last save is no longer than the grace period either.
 */
export function waitMsFor(
  view: Pick<StateView, "mesh">,
  job: JobRecord,
  current: Active,
  node: NodeRecord,
  at: number,
): number {
  const isTakenAway = node.facts?.faults?.some(({ kind }) => kind === NOTICE_FAULTS.evict) === true;
  if (current.kind === "starting" || isTakenAway || !isWorthWaiting(job, current)) return 0;
  const { pausedAt = at, pausedMs } = current.attempt.absences ?? NO_ABSENCES;
  const ranMs = pausedAt - (current.startedAt ?? pausedAt) - pausedMs;
  const waitMs = Math.max(0, Math.min(ranMs, nodeTimeoutMs(job.spec, view.mesh?.nodeTimeoutMs, node)));
  if (current.kind === "running" || current.outcome.kind === "succeed") return waitMs;
  // A node that has been away since a restore has had no order to stop.
  return node.owesReport ? 0 : Math.min(waitMs, lastSaveMs(job.spec, current));
}

export function withPausedPart(attempt: Attempt, { node }: Part, waitMs: number, at: number): Attempt {
  return {
    ...attempt,
    parts: attempt.parts.map((part) => (part.node === node ? { ...part, waitMs } : part)),
    absences: { pausedAt: at, ...(attempt.absences ?? NO_ABSENCES) },
  };
}

/** Notes that a node of the attempt is back. Its ranks were paused meanwhile, also if no leader knew of that. */
export function afterReturn(current: Active, at: number, absentMs: number): Active {
  const { attempt } = current;
  if (current.kind === "starting" || current.startedAt === null) return current;
  const before = attempt.absences ?? NO_ABSENCES;
  const excusedUntil = at + excusedMs(absentMs);
  const leftAt = Math.max(at - absentMs, before.resumedAt ?? current.startedAt);
  const pause = attempt.onNodeLost === "wait" ? {} : { pausedAt: Math.min(leftAt, before.pausedAt ?? at) };
  const absences = { ...before, ...pause, excusedUntil: Math.max(excusedUntil, before.excusedUntil) };
  return { ...current, attempt: { ...attempt, absences } };
}

/**
 * Completes each change of an attempt. A broken attempt waits for no node, a pause ends with the last paused part, and a
 * failure that follows an absence is not the job's own.
 */
export function reviewAbsences(view: StateView, job: JobRecord, next: Active, at: number): Active {
  if (next.attempt.absences === undefined) return next;
  const isBroken = next.kind === "terminating" && !keepsWaits(job, next);
  const reviewed = isBroken ? excused(job, withoutWaits(view, job, next, at), at) : next;
  return { ...reviewed, attempt: withPauseEnded(reviewed.attempt, at) };
}

/** The attempt runs, or makes its last save, or its ranks have succeeded and its nodes still save their outputs. */
export function isWorthWaiting({ spec }: JobRecord, current: Active): boolean {
  if (current.kind !== "terminating") return current.kind === "running";
  return current.outcome.kind === "succeed" || awaitsLastSave(spec, current);
}

/** Ranks that were paused before the order to stop have begun no last save. */
function keepsWaits(before: JobRecord, next: Terminating): boolean {
  const isNewStop = before.state.kind !== "terminating" && next.outcome.kind !== "succeed";
  return !isNewStop && isWorthWaiting(before, next);
}

/** For how long after a node's return a failure uses no retry. */
export function excusedMs(absentMs: number): number {
  return EXCUSED_MS_MIN + Math.min(Math.max(0, absentMs), TCP_BACKOFF_MS_MAX);
}

/** The expiry that paused a part still proves that it does not run, because its node has not returned. */
export function withoutWaits(view: StateView, job: JobRecord, current: Terminating, at: number): Terminating {
  const { attempt, outcome } = current;
  const reasonOf = ({ node }: Part): string => {
    const state = view.nodes.get(node)?.state;
    return state?.kind === "lost" ? state.reason : "";
  };
  const [first] = pausedParts(attempt);
  if (first === undefined) return current;
  const parts = attempt.parts.map(({ waitMs, ...part }): Part => {
    return waitMs === undefined ? part : { ...part, progress: { kind: "lost", reason: reasonOf(part) } };
  });
  const hasFailed = findCulprit(job, attempt, outcome) !== undefined;
  return {
    ...current,
    attempt: { ...attempt, parts },
    outcome: hasFailed ? afterNodeLoss(job, current, at, first.node, reasonOf(first)) : outcome,
  };
}

/** A job with `onNodeLost: fail` must not run twice, so it keeps its own exit code. */
function excused(job: JobRecord, current: Terminating, at: number): Terminating {
  const { attempt, outcome } = current;
  const isRecent = at <= (attempt.absences?.excusedUntil ?? 0) && attempt.onNodeLost !== "fail";
  if (!isRecent || !("reason" in outcome) || findCulprit(job, attempt, outcome) === undefined) return current;
  return { ...current, outcome: interrupted(job, at, `a node had been out of touch when ${outcome.reason}`) };
}

function withPauseEnded(attempt: Attempt, at: number): Attempt {
  const { pausedAt, ...absences } = attempt.absences ?? NO_ABSENCES;
  if (pausedAt === undefined || pausedParts(attempt).length > 0) return attempt;
  const pausedMs = absences.pausedMs + Math.max(0, at - pausedAt);
  return {
    ...attempt,
    absences: { ...absences, pausedMs, resumedAt: at, lastMs: pausedMs - absences.pausedMs },
  };
}
