import { specBy, preferredWay } from "../../model/job/alternatives.ts";
import type { ApplyResult, Preempt } from "../../model/command.ts";
import { lastDeclaredAt, saysItResumes, stopsOnlyAtMark } from "../../model/job/declared-saves.ts";
import { isLive, type JobRecord, type RetryCause } from "../../model/job/job.ts";
import {
  listPreemptors,
  RULE_NAMES,
  type LastPreemption,
  type PreemptedAttempt,
  type PreemptionRule,
} from "../../model/job/preemption.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import { isHeldBack } from "../array-limit.ts";
import { settle, terminating, type ActiveState } from "../finish.ts";
import { whyPreemptionRefused } from "../protection.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { dropReservation } from "../../model/job/job-reservation.ts";
import { isSidecar, listPools } from "../../model/job/components.ts";
import { awaitsDownload } from "../../model/data/hub.ts";

const FIRST_PAUSE_MS = 3_600_000;

interface Victim {
  readonly job: JobRecord;
  readonly current: ActiveState;
  readonly rule: PreemptionRule;
  readonly asked: PreemptedAttempt;
}

/** Ends the victims, and keeps what they leave for the job. Without parts, the job loses its reservation. */
export function preempt(state: State, command: Preempt): ApplyResult {
  const job = state.job(command.job);
  if (job === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(job) || job.state.kind !== "queued")
    return stale(`job ${job.id} is ${job.state.kind}, not queued`);
  if (isSidecar(job)) return stale(`job ${job.id} is placed with its main component`);
  if (job.held !== undefined) return stale(`job ${job.id} is held`);
  if (job.spec.begin !== undefined) return stale(`job ${job.id} waits for its begin time`);
  if (awaitsDownload(job.spec)) return stale(`job ${job.id} waits for a download`);
  if (job.state.waitsFor !== undefined) return stale(`job ${job.id} waits for other jobs to end`);
  if (isHeldBack(state, job)) return stale(`job ${job.id} waits for others of its array to end`);
  const { at } = command;
  const way = command.room.length > 0 ? command.alternative : preferredWay(job.spec);
  const chosen = { ...job, spec: specBy(job.spec, way) };
  const victims: Victim[] = [];
  for (const asked of command.victims) {
    const victim = state.liveJob(asked.job);
    const current = victim?.state;
    const isActive = current?.kind === "starting" || current?.kind === "running";
    if (victim === undefined || !isActive || current.attempt.number !== asked.attempt)
      return stale(`attempt ${asked.attempt} of job ${asked.job} is over`);
    const rule = asked.rule ?? "priority";
    if (whyPreemptionRefused(state, victim, rule === "longJob" ? job : chosen, rule, at) !== null)
      return stale(`job ${victim.id} may not be preempted by job ${job.id}`);
    victims.push({ job: victim, current, rule, asked });
  }
  for (const victim of victims) stop(state, victim, job, at);
  const { kind, since, notBefore, because } = job.state;
  const { room: reserved, freeAt, backfills } = command;
  const next = {
    kind,
    since,
    notBefore,
    because,
    room: reserved,
    ...(freeAt === null ? {} : { roomFreeAt: freeAt }),
    ...(backfills && { backfills }),
  };
  const hasPreempted = victims.length > 0;
  moveJob(state, {
    ...chosen,
    ...(hasPreempted && { hasPreempted, ...(job.spec.sidecars && { preemptionPause: nextPause(job, at) }) }),
    state: reserved.length > 0 ? next : dropReservation(next),
  });
  return APPLIED;
}

/** The pause triples with each round in vain, because the next machines may not come either. */
function nextPause(job: JobRecord, at: number): NonNullable<JobRecord["preemptionPause"]> {
  const before = job.hasPreempted && job.preemptionPause;
  if (before === undefined) return { since: at, ms: FIRST_PAUSE_MS };
  return { since: at, ms: at < before.since + before.ms ? before.ms : 3 * before.ms };
}

/** Orders the attempt to stop. Ranks that are frozen at a mark get no grace period, in which they could begin the next save. */
export function stopPreempted(
  state: State,
  job: JobRecord & { readonly state: ActiveState },
  {
    cause,
    reason,
    isAtMark,
  }: { readonly cause: RetryCause; readonly reason: string; readonly isAtMark: boolean },
  at: number,
): void {
  const ending = terminating(job.state, job.state.attempt, { kind: "retry", cause, reason });
  settle(state, job, { ...ending, ...(isAtMark && { graceMs: 0 }) }, at);
}

function stop(state: State, victim: Victim, by: JobRecord, at: number): void {
  const { job, current, rule, asked } = victim;
  const isFairPool = listPools(job.spec).some((pool) => fairPreemptionOf(state.mesh, pool) !== undefined);
  // Members of one workspace may not see who runs jobs in another.
  const user = isFairPool && by.spec.workspace === job.spec.workspace ? ` of ${by.submittedBy}` : "";
  const reason = `job ${by.id}${user} (${rule === "priority" ? by.spec.priority : RULE_NAMES[rule]}) takes its place`;
  const cause = { kind: "preemption", ...(asked.rule && { rule: asked.rule }) } as const;
  const maySave = job.spec.checkpoint !== undefined || saysItResumes(job);
  const isRecorded = isFairPool || asked.rule !== undefined || maySave;
  const leaving = {
    ...job,
    state: current,
    ...(isRecorded && { preempted: recordPreemption(state, victim, by, at) }),
  };
  const isAtMark = rule !== "priority" && stopsOnlyAtMark(job.spec);
  stopPreempted(state, leaving, { cause, reason, isAtMark }, at);
}

function recordPreemption(
  state: State,
  { job, current, rule, asked }: Victim,
  by: JobRecord,
  at: number,
): LastPreemption {
  const { fairCount = 0, unsavedInARow = 0 } = job.preempted ?? {};
  const earlierBy = listPreemptors(job).filter((id) => id !== by.id && state.liveJob(id) !== undefined);
  const { startedAt = at } = current.kind === "running" ? current : {};
  const savedAt = lastDeclaredAt(job);
  return {
    attempt: asked.attempt,
    at,
    rule,
    by: by.id,
    ...(earlierBy.length > 0 && { earlierBy }),
    lostMs: Math.max(0, at - (savedAt ?? startedAt)),
    unsavedInARow: savedAt === undefined ? unsavedInARow + 1 : 0,
    fairCount: fairCount + (asked.rule === undefined ? 0 : 1),
    ...(asked.destination && { destination: asked.destination }),
    ...(asked.returnsAt !== undefined && { returnsAt: asked.returnsAt }),
  };
}
