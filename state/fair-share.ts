import {
  agedTo,
  holderKey,
  holdersOf,
  poolDays,
  secondsOf,
  type Account,
  type Holder,
  type Spent,
} from "../model/queueing/account.ts";
import { WHOLE_GPU } from "../model/job/gpu-part.ts";
import { findReservation } from "../model/job/job-reservation.ts";
import type { JobRecord, JobSummary } from "../model/job/job.ts";
import { ownerOf } from "../model/queueing/need.ts";
import { NO_USAGE, type Usage } from "../model/queueing/quota.ts";
import { STEP_MS } from "../model/queueing/queue-position.ts";
import type { State } from "./state.ts";
import { needLags } from "./queue-order.ts";
import type { StateView } from "./state-view.ts";
import { usageWith } from "./indexes/usage-index.ts";

/**
 * What a holder has now counts as if it were held for this much longer. So its share shows as soon as its jobs start.
 */
export const HELD_ON_SECONDS = 3_600;

type Books = Pick<StateView, "accounts" | "usageOf" | "poolSize">;

/** What the holder has used of the pool lately, including what it holds now. */
export function spentBy(view: Books, holder: Holder, now: number): Spent {
  const key = holderKey(holder);
  const account = view.accounts.get(key);
  const { gpuSeconds, slotSeconds } =
    account === undefined ? { gpuSeconds: 0, slotSeconds: 0 } : agedTo(account, now);
  const held = heldUntil(view.usageOf(key), secondsOf(now) + HELD_ON_SECONDS);
  return { gpuSeconds: gpuSeconds + held.gpuSeconds, slotSeconds: slotSeconds + held.slotSeconds };
}

/** @param seconds Unix time. The clocks of two leaders may differ, so the result is never below 0. */
function heldUntil({ gpuThousandths, slots, gpusSince, slotsSince }: Usage, seconds: number): Spent {
  return {
    gpuSeconds: Math.max(0, Math.floor((gpuThousandths * seconds) / WHOLE_GPU) - gpusSince),
    slotSeconds: Math.max(0, Math.floor(slots * seconds - slotsSince)),
  };
}

/**
 * How much later (ms) the holder's jobs stand in the queue because of what it has used lately. One day of the whole
 * pool costs a quarter of a step of priority. The most is half a step.
 *
 * @param now Unix ms
 */
export function lagBy(view: Books, holder: Holder, now: number): number {
  const days = poolDays(spentBy(view, holder, now), view.poolSize(holder.pool));
  return Math.round(((STEP_MS / 2) * days) / (1 + days));
}

/**
 * How much later (ms) a job stands in the queue: because of what its user and workspace have used lately, and because
 * smaller jobs of its owner go first.
 *
 * It is 0 for a job that others were preempted for. Otherwise those jobs would stand before it when they are queued
 * again, take their places back, and be preempted again.
 *
 * @returns a function that is valid until the state changes
 */
export function lagsAt(
  view: Books & Pick<StateView, "mesh" | "indexedQueue" | "durations">,
  now: number,
  ageingFactor?: number,
): (job: JobRecord) => number {
  const [shareLagOf, needLagOf] = [shareLagsAt(view, now), needLags(view, ageingFactor)];
  return (job) => {
    const { state } = job;
    if (findReservation(job)?.kind === "immediate") return 0;
    return shareLagOf(job) + (state.kind === "queued" ? needLagOf(job) : 0);
  };
}

/** The part of the lag that comes from what the job's user and workspace have used lately. */
export function shareLagsAt(view: Books, now: number): (job: JobRecord) => number {
  const known = new Map<string, number>();
  return (job) => {
    const key = ownerOf(job);
    const lag = known.get(key) ?? holdersOf(job).reduce((sum, holder) => sum + lagBy(view, holder, now), 0);
    known.set(key, lag);
    return lag;
  };
}

/** What the job's present attempt has used up to now. */
export function spentInAttempt(job: JobSummary, now: number): Spent {
  return heldUntil(usageWith(NO_USAGE, job, 1), secondsOf(now));
}

/** The accounts of the job's user and workspace as they are after its attempt. */
export function accountsAfter(
  view: Pick<StateView, "accounts">,
  job: JobRecord,
  now: number,
): readonly Account[] {
  const held = spentInAttempt(job, now);
  return holdersOf(job).map((holder) => {
    const blank = { ...holder, day: 0, gpuSeconds: 0, slotSeconds: 0 };
    const account = agedTo(view.accounts.get(holderKey(holder)) ?? blank, now);
    return {
      ...account,
      gpuSeconds: account.gpuSeconds + held.gpuSeconds,
      slotSeconds: account.slotSeconds + held.slotSeconds,
    };
  });
}

/** Charges the job's finished attempt to its user and workspace. */
export function charge(state: State, job: JobRecord, now: number): void {
  for (const account of accountsAfter(state, job, now)) state.putAccount(account);
}
