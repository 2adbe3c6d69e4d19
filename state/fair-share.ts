import {
  agedTo,
  holderKey,
  holdersOf,
  secondsOf,
  type Account,
  type Holder,
  type Spent,
} from "../model/queueing/account.ts";
import { WHOLE_GPU } from "../model/job/gpu-part.ts";
import type { JobRecord, JobSummary } from "../model/job/job.ts";
import { NO_USAGE, type Usage } from "../model/queueing/quota.ts";
import type { State } from "./state.ts";
import type { StateView } from "./state-view.ts";
import { usageWith } from "./indexes/usage-index.ts";

/** What the holder has used of the pool lately, including what it holds now. */
export function spentBy(view: Pick<StateView, "accounts" | "usageOf">, holder: Holder, now: number): Spent {
  const key = holderKey(holder);
  const account = view.accounts.get(key);
  const { gpuSeconds, slotSeconds } =
    account === undefined ? { gpuSeconds: 0, slotSeconds: 0 } : agedTo(account, now);
  const held = heldUntil(view.usageOf(key), secondsOf(now));
  return { gpuSeconds: gpuSeconds + held.gpuSeconds, slotSeconds: slotSeconds + held.slotSeconds };
}

/** @param seconds Unix time. The clocks of two leaders may differ, so the result is never below 0. */
function heldUntil({ gpuThousandths, slots, gpusSince, slotsSince }: Usage, seconds: number): Spent {
  return {
    gpuSeconds: Math.max(0, Math.floor((gpuThousandths * seconds) / WHOLE_GPU) - gpusSince),
    slotSeconds: Math.max(0, Math.floor(slots * seconds - slotsSince)),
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
