import type { JobId } from "../model/ids.ts";
import { activeAttempt, priorityPoints, type JobRecord } from "../model/job/job.ts";
import type { FairRule, PreemptionRule } from "../model/job/preemption.ts";
import { gpusNeeded, ownerOf } from "../model/queueing/need.ts";
import { standsSince } from "../model/queueing/queue-position.ts";
import { findPlacement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import type { FreeCapacity } from "../state/planning/free-capacity.ts";
import type { PreemptionCost } from "../state/planning/preemption-cost.ts";
import type { PlanView } from "../state/planning/what-if.ts";
import { ranUntil } from "../state/preemption.ts";
import { backfillsFor, whyProtected } from "../state/protection.ts";
import type { VictimRule } from "./candidates.ts";
import { hasOutrun } from "./long-runners.ts";
import type { Victim } from "./pending-releases.ts";
import { partsOn, type Planning } from "./planning.ts";
import { holdingOf, plus } from "./shares.ts";

/** The rules of a fair pool for jobs of equal priority, in the order in which they are tried. */
export const RULES_AMONG_EQUALS = ["consolidation", "fairShare", "longJob"] as const;

/** In GPU-seconds. It outweighs lost work, so that only victims of equal rank are compared by that. */
const RANK = 1e9;
const HOUR_MS = 3_600_000;

/**
 * A fair rule also takes the victims that the job may preempt anyway, by priority or as backfill on its reservation.
 *
 * @param exposed the jobs that some fair rule may preempt now
 * @param priceOf what it costs to preempt a job
 */
export function victimRule(
  name: PreemptionRule,
  plan: Planning,
  exposed: (job: JobId) => boolean,
  priceOf: (cost: PreemptionCost) => number,
): Omit<VictimRule, "lenders"> {
  // As `isPreemptibleBy`, but without a look at the records: the search asks for each job on each node.
  let asker = { job: null as JobRecord | null, points: 0, since: 0 };
  const urgencyOf = (job: JobRecord): typeof asker =>
    asker.job === job
      ? asker
      : (asker = { job, points: priorityPoints(job.spec.priority), since: standsSince(job) });
  const byPriority: VictimRule["victim"] = (cost, job) => {
    const { points, since } = urgencyOf(job);
    const isLessUrgent = cost.points < points && cost.standsSince > since;
    return cost.isPreemptible && isLessUrgent
      ? { job: cost.job, price: priceOf(cost), rule: "priority" }
      : null;
  };
  const isAsUrgent: VictimRule["spares"] = ({ points }, job) => points >= urgencyOf(job).points;
  if (name === "priority") return { ...ANY, victim: byPriority, spares: isAsUrgent };
  const { rank, permits, confirm, applies } = FAIR[name](plan);
  const victim: VictimRule["victim"] = (cost, job) => {
    if (backfillsFor(cost.job, job)) return { job: cost.job, price: priceOf(cost), rule: "backfill" };
    const urgent = byPriority(cost, job);
    if (
      urgent !== null ||
      applies?.(cost.job, job) === false ||
      !plan.isOver(whyProtected(plan.view, cost.job, job, name, plan.now))
    )
      return urgent;
    return { job: cost.job, price: priceOf(cost) + RANK * rank(cost.job), rule: name };
  };
  return {
    victim,
    permits,
    confirm,
    spares: (holder, job) => isAsUrgent(holder, job) && !exposed(holder.job),
  };
}

type Checks = Pick<VictimRule, "permits" | "confirm">;

const ANY: Checks = { permits: () => true, confirm: (_, victims) => victims };

interface FairChoice extends Checks {
  /** A condition beyond `whyProtected`; absent for none. */
  readonly applies?: (victim: JobRecord, job: JobRecord) => boolean;
  /** Victims with a lower rank go first. */
  readonly rank: (victim: JobRecord) => number;
}

const FAIR: Readonly<Record<FairRule, (plan: Planning) => FairChoice>> = {
  backfill: () => ({ ...ANY, rank: () => 0 }),
  consolidation: (plan) => ({
    ...ANY,
    rank: ({ spec }) => gpusNeeded(spec),
    confirm: (job, victims, nodes) => findDestinations(plan, job, victims, nodes),
  }),
  longJob: ({ view, now }) => ({
    ...ANY,
    applies: (victim, job) => ownerOf(victim) === ownerOf(job) && hasOutrun(view, victim, job, now),
    rank: (victim) => HOUR_MS / (1 + ranUntil(victim, now)),
  }),
  fairShare: (plan) => ({
    ...ANY,
    rank: (victim) => 1 / plan.shares.partOf(victim.spec.pool, plan.shares.heldBy(victim)),
    permits: (job, victims, nodes) => keepsAsMuch(plan, job, victims, nodes),
  }),
};

/** Whether a job with a lower priority runs in the job's pool. */
export function outranksRunningJob(view: PlanView, { spec }: JobRecord): boolean {
  return Math.min(...view.pointsIn(spec.pool)) < priorityPoints(spec.priority);
}

/**
 * Whether each user who loses a job for fair share afterwards still holds as much as the job's user. So the victim
 * cannot preempt the job in turn.
 */
function keepsAsMuch(
  { shares }: Planning,
  job: JobRecord,
  victims: readonly Victim[],
  nodes: readonly FreeCapacity[],
): boolean {
  const { pool } = job.spec;
  const own = shares.partOf(pool, plus(shares.heldBy(job), holdingOf(job, partsOn(job, nodes))));
  const byUser = Map.groupBy(victims, (victim) => victim.job.submittedBy);
  return byUser.values().every((lost) => {
    const some = lost.find(({ rule }) => rule === "fairShare");
    if (some === undefined) return true;
    const left = lost.reduce((held, one) => plus(held, holdingOf(one.job), -1), shares.heldBy(some.job));
    return shares.partOf(pool, left) >= own;
  });
}

/**
 * The victims, each that moves with its destination; null if one of them has none. A destination is free already, or
 * is the victim's own, so no victim waits for another.
 */
function findDestinations(
  { draft }: Planning,
  job: JobRecord,
  victims: readonly Victim[],
  nodes: readonly FreeCapacity[],
): readonly Victim[] | null {
  const checkpoint = draft.checkpoint();
  const taken = new Set(nodes.map(({ record }) => record.id));
  keepFree(draft, job, partsOn(job, nodes), (id) => victims.some((victim) => victim.job.id === id));
  const move = (victim: Victim): Victim | null => {
    if (victim.rule !== "consolidation") return victim;
    const before = draft.checkpoint();
    for (const { node } of activeAttempt(victim.job)?.parts ?? [])
      if (!taken.has(node)) draft.release(node, victim.job.id);
    const placement = findPlacement(draft, victim.job);
    draft.rollback(before);
    if (placement.kind === "waits") return null;
    const targets = placement.parts.flatMap(({ node }) => draft.node(node) ?? []);
    const destination = partsOn(victim.job, targets);
    keepFree(draft, victim.job, destination);
    return { ...victim, destination };
  };
  const widestFirst = victims.toSorted((a, b) => gpusNeeded(b.job.spec) - gpusNeeded(a.job.spec));
  const moved = widestFirst.map(move).filter((victim) => victim !== null);
  draft.rollback(checkpoint);
  return moved.length === victims.length ? moved : null;
}
