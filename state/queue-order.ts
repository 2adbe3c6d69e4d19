import { isOwedStart } from "../model/job/job-reservation.ts";
import type { JobRecord, JobSpec, JobSummary } from "../model/job/job.ts";
import { holderKey, poolDays, poolPart, type Holder } from "../model/queueing/account.ts";
import { needOf, orderOf, ownerOf, type Need } from "../model/queueing/need.ts";
import {
  HELD_PENALTY_MS,
  sizePenaltyMs,
  totalMs,
  usePenaltyMs,
  type Penalty,
} from "../model/queueing/penalty.ts";
import { spentBy } from "./fair-share.ts";
import type { StateView } from "./state-view.ts";

type Books = Pick<StateView, "accounts" | "usageOf" | "poolSize">;
type QueueView = Books & Pick<StateView, "mesh" | "durations">;

/** Whether the job's size counts for its place. One with a deadline waits for no smaller job. */
export function letsSmallerGo(
  { mesh }: Pick<StateView, "mesh">,
  { spec }: { readonly spec: Pick<JobSpec, "pool" | "deadline"> },
): boolean {
  return orderOf(mesh, spec.pool) === "need" && spec.deadline === undefined;
}

/** What the job is expected to need. */
export function needIn(
  view: Pick<StateView, "durations">,
  job: Pick<JobSummary, "spec" | "submittedBy" | "used">,
): Need {
  return needOf(job, view.durations.meanOf(job));
}

/** The terms (ms) that a user or workspace gives to all its jobs at `now` (Unix ms). */
export function holderPenalty(
  view: Books,
  holder: Holder,
  now: number,
): { readonly heldMs: number; readonly useMs: number } {
  const size = view.poolSize(holder.pool);
  const held = holder.kind === "user" ? poolPart(view.usageOf(holderKey(holder)), size) : 0;
  return { heldMs: HELD_PENALTY_MS * held, useMs: usePenaltyMs(poolDays(spentBy(view, holder, now), size)) };
}

/** @returns a function that is valid until the state changes */
export function penaltiesAt(view: QueueView, now: number): (job: JobSummary) => Penalty {
  const owners = new Map<string, Omit<Penalty, "sizeMs">>();
  return (job) => {
    const { heldMs, userUseMs, workspaceUseMs } = owners.getOrInsertComputed(ownerOf(job), () => {
      const { pool, workspace } = job.spec;
      const ofUser = holderPenalty(view, { pool, kind: "user", name: job.submittedBy }, now);
      const ofWorkspace = holderPenalty(view, { pool, kind: "workspace", name: workspace }, now);
      return { heldMs: ofUser.heldMs, userUseMs: ofUser.useMs, workspaceUseMs: ofWorkspace.useMs };
    });
    const sizeMs = letsSmallerGo(view, job) ? sizePenaltyMs(needIn(view, job)) : 0;
    return { sizeMs, heldMs, userUseMs, workspaceUseMs };
  };
}

/**
 * How much later (ms) a job stands in the queue than by its time and priority.
 *
 * It is 0 for a job that is owed a start. Otherwise its victims or any smaller job would take its place, and the stop
 * would have been in vain.
 *
 * @returns a function that is valid until the state changes
 */
export function lagsAt(view: QueueView, now: number): (job: JobRecord) => number {
  const penaltyOf = penaltiesAt(view, now);
  return (job) => (isOwedStart(job) ? 0 : totalMs(penaltyOf(job)));
}
