import { mayLeaveSpot, specBy, wayFromSpot } from "../../model/job/alternatives.ts";
import { usualJoinMs } from "../../model/pool/pool-plan.ts";
import type { LeaveSpot } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import type { JobRecord, JobSpec } from "../../model/job/job.ts";
import { isInLastAttempt } from "../../model/job/no-requeue.ts";
import { startsBefore, stopGraceMs } from "../../model/job/time-limits.ts";
import { expectedNode } from "../../state/cloud/expected-node.ts";
import { representatives } from "../../state/indexes/order-index.ts";
import { allowsName, kindOf, suits } from "../../state/nodes/node-kind.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { Draft } from "./draft.ts";

/**
 * A job that prefers spot machines waits for them for this long, and may lose them this often. If it has a deadline, and
 * says how long it runs, only these count.
 */
export const SPOT_WAIT_MS = 30 * 60_000;
export const EVICTIONS_MAX = 3;

/** How long a dedicated machine takes to join, as long as its pool has made none. */
const JOIN_MS_GUESSED = 5 * 60_000;
const MARGIN_MS = 60_000;

/** How long ranks run until they work: they load programs, data and saved work. The time limit has that once. */
export const BEGIN_MS = 120_000;

/** Of each line of equal jobs, only the first ones are looked at. The others follow. */
const LINE_SEARCHED_MAX = 1_000;

/**
 * The jobs that go from spot machines to dedicated ones at `now` (Unix ms), because they have lost their machines too
 * often, or could miss their deadline if they lost them again.
 */
export function spotFallbackAfterLosses(view: PlanView, now: number): readonly LeaveSpot[] {
  const commands: LeaveSpot[] = [];
  for (const job of [...waiting(view).flat(), ...running(view)]) {
    const latest = latestOnSpot(view, job);
    const isLate = latest !== null && latest <= now;
    const isUnlucky = latest === null && job.state.kind === "queued" && evictionsOf(job) >= EVICTIONS_MAX;
    if (!(isLate || isUnlucky) || !canLeave(view, job)) continue;
    const why = isLate ? "to meet its deadline" : `after losing its spot nodes ${evictionsOf(job)} times`;
    commands.push(leave(job, now, why));
  }
  return commands;
}

/** The jobs that take dedicated machines because they have found no spot machines. Call it when nothing can be placed. */
export function spotFallbackAfterWait(view: PlanView, now: number): readonly LeaveSpot[] {
  return waiting(view).flatMap((line) => {
    const [first] = line;
    // The jobs of a line ask for the same machines.
    const areThere = first !== undefined && hasSuch(view, first.spec);
    const due = areThere ? line.filter((job) => fallsBackAt(view, job) <= now) : line;
    if (due[0] === undefined || !canLeave(view, due[0])) return [];
    return due.map((job) => leave(job, now, "because no spot machines were free"));
  });
}

/** When (Unix ms) the job goes to dedicated machines if it finds no spot machines; null for never. */
export function waitsForSpotUntil(view: PlanView, job: JobRecord): number | null {
  if (wayFromSpot(job.spec) === null || !canLeave(view, job)) return null;
  return fallsBackAt(view, job);
}

/** The times (Unix ms) at which these functions may have something to say even if nothing changes. */
export function* leavingSpotDue(view: PlanView): Generator<number> {
  for (const job of waiting(view).flat()) yield fallsBackAt(view, job);
  for (const job of running(view)) yield latestOnSpot(view, job) ?? Infinity;
}

function leave({ id }: JobRecord, at: number, why: string): LeaveSpot {
  return { kind: "leaveSpot", at, job: id, reason: `it falls back to dedicated machines ${why}` };
}

/** The queued jobs that look for spot machines, by the lines of the queue. */
function waiting(view: PlanView): readonly (readonly JobRecord[])[] {
  if (representatives(view.indexedQueue()).every(({ spec }) => wayFromSpot(spec) === null)) return [];
  const lines: JobRecord[][] = [];
  for (const line of view.jobClasses()) {
    const [first] = line.jobs();
    if (first !== undefined && wayFromSpot(first.spec) !== null)
      lines.push(Iterator.from(line.jobs()).take(LINE_SEARCHED_MAX).toArray());
  }
  return lines;
}

function running(view: PlanView): readonly JobRecord[] {
  return [...view.risingJobs()].filter((job) => mayLeaveSpot(job) && !isInLastAttempt(job));
}

/** Until when (Unix ms) the queued job waits for spot machines. */
function fallsBackAt(view: PlanView, job: JobRecord): number {
  const { state } = job;
  return latestOnSpot(view, job) ?? (state.kind === "queued" ? state.since + SPOT_WAIT_MS : Infinity);
}

/** How often the job lost its nodes for another reason than a job of higher priority. */
function evictionsOf({ used, preemptions }: JobRecord): number {
  return (used?.evictions ?? 0) - preemptions;
}

/**
 * Until when (Unix ms) the job may be on spot machines, or wait for them, and still end by its deadline on dedicated
 * ones. Null without a deadline, or if nobody knows how long it runs.
 */
function latestOnSpot({ cloud }: Pick<PlanView, "cloud">, job: JobRecord): number | null {
  const latest = startsBefore(job);
  if (latest === null || job.spec.maxRunSeconds === undefined) return null;
  const plan = cloud.plans.get(job.spec.pool);
  const joinMs = plan === undefined ? 0 : (usualJoinMs(plan) ?? JOIN_MS_GUESSED);
  // A job that waits could still get spot machines, and lose them before it has done anything. Nor are they of any use
  // if it has to leave them before its next save.
  const earlierMs = job.state.kind === "queued" ? Math.max(joinMs, unsavedMs(job)) : 0;
  // The saved time has the beginning of each attempt that saved.
  const beginnings = job.savingAttempts ?? 0;
  return latest - stopGraceMs(job.spec) - joinMs - earlierMs - beginnings * BEGIN_MS - MARGIN_MS;
}

/** How long a new attempt runs until it saves or ends; 0 if that is not known, or if it saves whenever it must leave. */
function unsavedMs({ spec, saveGapMs = 0, savedRunMs = 0 }: JobRecord): number {
  const leftMs = (spec.maxRunSeconds ?? 0) * 1_000 - savedRunMs;
  return spec.savesOnNotice === true ? 0 : Math.min(saveGapMs, leftMs);
}

function canLeave(view: PlanView, { spec }: JobRecord): boolean {
  return hasSuch(view, specBy(spec, wayFromSpot(spec) ?? 0));
}

/** Whether the pool has, or may have, enough machines of the kind that the job asks for, if nothing else ran there. */
function hasSuch(view: PlanView, spec: JobSpec): boolean {
  const there = Iterator.from(new Draft(view).groups({ spec }))
    .filter(({ traits }) => allowsName(spec, traits.name))
    .filter(({ traits }) => traits.pool === spec.pool && traits.kind !== null && suits(traits.kind, spec))
    .reduce((sum, { size }) => sum + size, 0);
  return there + furtherMachines(view, spec) >= spec.nodeCount;
}

/** How many more such machines the pool may have once those are gone that it gives up now. */
function furtherMachines(view: PlanView, spec: JobSpec): number {
  const plan = view.cloud.plans.get(spec.pool);
  const isSpot = spec.spot === "only";
  const { facts = null } = plan === undefined ? {} : expectedNode(plan, nodeId("~"), isSpot);
  if (plan === undefined || facts === null || !allowsName(spec, null) || !suits(kindOf(facts), spec))
    return 0;
  const joined = view.cloud.machines
    .values()
    .filter(
      (one) => one.pool === spec.pool && one.spot === isSpot && (view.nodes.get(one.name)?.facts ?? null),
    );
  return (isSpot ? plan.spot : plan.dedicated).most - joined.toArray().length;
}
