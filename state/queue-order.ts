import { isOwedStart, findReservation } from "../model/job/job-reservation.ts";
import type { JobRecord, JobSpec, JobSummary } from "../model/job/job.ts";
import { holderKey, poolDays, poolPart, type Holder } from "../model/queueing/account.ts";
import { needOf, orderOf, ownerOf, type Need, DEFAULT_RUN_MS } from "../model/queueing/need.ts";
import {
  HELD_PENALTY_MS,
  sizePenaltyMs,
  totalMs,
  usePenaltyMs,
  type Penalty,
} from "../model/queueing/penalty.ts";
import { spentBy } from "./fair-share.ts";
import type { StateView } from "./state-view.ts";
import { WHOLE_GPU } from "../model/job/gpu-part.ts";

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

/**
 * The same for a decision to stop its owner's jobs: the whole time limit, or at least an hour. After a few jobs that
 * failed at once, equal jobs would else preempt each other.
 */
export function cautiousNeedIn(view: Pick<StateView, "durations">, job: JobRecord): Need {
  const hasLimit = job.spec.maxRunSeconds !== undefined;
  return needOf(job, hasLimit ? null : Math.max(DEFAULT_RUN_MS, view.durations.meanOf(job) ?? 0));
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
export function lagsAt(
  view: QueueView & Pick<StateView, "freeCapacities">,
  now: number,
): (job: JobRecord) => number {
  const penaltyOf = penaltiesAt(view, now);
  return (job) => (isOwedStart(job) ? 0 : totalMs(penaltyOf(job), reservedCreditMs(view, job)));
}

/**
 * A reservation drains its nodes, which lowers the term for holding of those who ran there. They would pass the job,
 * fill the nodes again, and so on. So the job gains as much as they can. Its place decides which nodes it reserves, so
 * the credit counts the whole pool: it must not depend on those nodes.
 */
export function reservedCreditMs(
  view: Pick<StateView, "freeCapacities" | "poolSize">,
  job: JobRecord,
): number {
  const reservation = findReservation(job);
  if (reservation?.kind !== "future") return 0;
  const { pool } = job.spec;
  const groups = [...view.freeCapacities().groups(job)].filter(({ traits }) => traits.pool === pool);
  const countIdle = (reserved: "gpus" | "slots", free: "freeGpus" | "freeSlots"): number =>
    Math.min(
      reservation.parts.reduce((sum, part) => sum + part[reserved], 0),
      groups.reduce((sum, { size, traits }) => sum + size * traits[free], 0),
    );
  const idle = {
    gpuThousandths: countIdle("gpus", "freeGpus") * WHOLE_GPU,
    slots: countIdle("slots", "freeSlots"),
  };
  return HELD_PENALTY_MS * poolPart(idle, view.poolSize(pool));
}
