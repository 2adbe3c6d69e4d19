import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { needsServer } from "../../model/job/server.ts";
import type { PreemptionRule } from "../../model/job/preemption.ts";
import { hasShortLimit } from "../../model/job/short-job.ts";
import { isOpenTo } from "../placement/filters.ts";
import { PreemptionCandidates } from "../preempt/candidates.ts";
import { holdsFew, isShort, leavesFewIdle } from "../preempt/idle-gpus.ts";
import { hasOutrun } from "../preempt/long-runners.ts";
import { PendingReleases, type Victim } from "../preempt/pending-releases.ts";
import { partsOn, type Planning } from "../preempt/planning.ts";
import { holdingOf, type Holding } from "../preempt/shares.ts";
import { isStoppedForEqual, keepsAsMuch, type VictimRule } from "../preempt/victim-rules.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { isPreemptible, isPreemptibleBy } from "../../state/preemption.ts";
import { backfillsFor, whyNeverPreempted, whyProtected } from "../../state/protection.ts";
import { letsSmallerGo } from "../../state/queue-order.ts";
import { whyNoReturn } from "../preempt/returns.ts";
import { hasMissedStart } from "../../model/job/vain-preemptions.ts";

interface Search {
  /** The waiting job. */
  readonly job: JobRecord;
  readonly plan: Planning;
}

/** The jobs on the nodes that would take a part of the job without them, each with one such node. */
export function findObstacles(view: PlanView, job: JobRecord): ReadonlyMap<JobRecord, FreeCapacity> {
  const releases = new PendingReleases();
  const groups = [...view.freeCapacities().groups(job)].filter(({ traits }) => isOpenTo(traits, job));
  const obstacles = new Map<JobRecord, FreeCapacity>();
  for (const node of groups.flatMap((group) => [...group.nodes()])) {
    const ids = node.holders.map((holder) => holder.job);
    if (releases.willFit(node, job) || !releases.willFit(node, job, ids)) continue;
    for (const cost of ids.flatMap((id) => view.preemptionCosts.get(id) ?? [])) obstacles.set(cost.job, node);
  }
  return obstacles;
}

/**
 * For a job that can preempt none of its equals: the first condition of victim-rules.ts that each job in its way fails.
 * Empty if the job needs no such victim.
 */
export function explainSparedJobs(search: Search): ReadonlyMap<JobRecord, string> {
  const { job, plan } = search;
  const reasons = new Map<JobRecord, string>();
  const possible = new Map<JobRecord, Victim>();
  for (const [other, node] of findObstacles(plan.view, job)) {
    const rule = chooseRule(other, job);
    const victim = { job: other, rule, price: Number(isStoppedForEqual({ rule })) };
    const why = whyNotAlone(search, victim, holdingOnNodesLike(node, job));
    if (why === null) possible.set(other, victim);
    else reasons.set(other, whyNotOutranked(other, job) ?? why);
  }
  const why = whyNotTogether(search, possible);
  if (why === null) return new Map();
  for (const other of possible.keys()) reasons.set(other, why);
  return reasons;
}

/** Null unless the running job has a lower priority, and yet is safe from the waiting job's. */
export function whyNotOutranked(other: JobRecord, job: JobRecord): string | null {
  const isLower = priorityPoints(other.spec.priority) < priorityPoints(job.spec.priority);
  if (!isLower || isPreemptibleBy(other, job)) return null;
  if (needsServer(job, other.id)) return "has a lower priority, but is its server";
  return isPreemptible(other)
    ? "has a lower priority, but was submitted early enough to rank ahead"
    : "has a lower priority, but was preempted too often";
}

function chooseRule(other: JobRecord, job: JobRecord): PreemptionRule {
  if (isPreemptibleBy(other, job)) return "priority";
  if (backfillsFor(other, job)) return "backfill";
  return other.submittedBy === job.submittedBy ? "longJob" : "fairShare";
}

function holdingOnNodesLike(node: FreeCapacity, job: JobRecord): Holding {
  const { nodeCount } = job.spec;
  const { gpuThousandths, slots } = holdingOf(job, partsOn(job, [node]));
  return { gpuThousandths: nodeCount * gpuThousandths, slots: nodeCount * slots };
}

function whyNotAlone(search: Search, victim: Victim, gained: Holding): string | null {
  const { job, plan } = search;
  const { view, now, shares } = plan;
  const { job: other, rule } = victim;
  const ofOwn = rule === "longJob" ? (whyNeverPreempted(other, now) ?? whyNoLongJob(search, other)) : null;
  if (ofOwn !== null) return ofOwn;
  const protection = whyProtected(view, other, job, rule, now);
  if (protection !== null && !plan.isOver(protection)) return protection.why;
  if (rule === "fairShare" && shares.partHeldBy(other) < shares.partHeldBy(job, gained))
    return unlessShort(search, [other], "its user holds less than this job's user would");
  return whyTooCostly(search, [victim], gained);
}

function whyNoLongJob({ job, plan: { view, now } }: Search, own: JobRecord): string | null {
  if (priorityPoints(own.spec.priority) > priorityPoints(job.spec.priority)) return "has a higher priority";
  if (own.spec.workspace !== job.spec.workspace) return "is of the same user, but in another workspace";
  if (!letsSmallerGo(view, own)) return "is of the same user, whose jobs this pool serves by arrival";
  return hasOutrun(view, own, job, now)
    ? null
    : "is of the same user, and has not yet run much longer than this job needs";
}

/** The conditions on all victims together, which a short job need not meet. */
function whyTooCostly(search: Search, victims: readonly Victim[], gained: Holding): string | null {
  const { job, plan } = search;
  const equals = victims.filter(isStoppedForEqual).map((victim) => victim.job);
  const idlesFew = leavesFewIdle(plan.view, job.spec.pool, equals, gained);
  if (idlesFew && keepsAsMuch(search, victims, gained)) return null;
  const cost = idlesFew
    ? "its user would then hold less than this job's"
    : "would leave most of its GPUs idle";
  return unlessShort(search, equals, cost);
}

/** Null if the job may preempt the victims as a short job, whatever that costs. */
function unlessShort(search: Search, victims: readonly JobRecord[], cost: string): string | null {
  if (!hasShortLimit(search.job)) return cost;
  const why = whyNoShortJob(search, victims);
  return why === null ? null : `${cost}, and ${why}`;
}

function whyNoShortJob({ job, plan }: Search, victims: readonly JobRecord[]): string | null {
  const { now, shares } = plan;
  if (hasMissedStart(job))
    return "this job no longer counts as short, because it did not start in its turn; submit it again once it prepares in time";
  if (!isShort(job, now)) return "this job has used up its hour as a short job";
  if (
    !holdsFew(shares.heldShortBy(job)) &&
    victims.some(({ submittedBy }) => submittedBy !== job.submittedBy)
  )
    return `the short jobs of ${job.submittedBy} hold too many GPUs for one more to preempt`;
  return victims.flatMap((victim) => whyNoReturn(plan, victim, job) ?? [])[0] ?? null;
}

/** For the jobs that could each be a victim. Null if priority and backfill free enough. */
function whyNotTogether(search: Search, possible: ReadonlyMap<JobRecord, Victim>): string | null {
  const { job, plan } = search;
  const rule: VictimRule = {
    spares: () => false,
    asVictim: (cost) => possible.get(cost.job) ?? null,
    permits: () => true,
    confirm: (victims) => victims,
  };
  const choice = new PreemptionCandidates(
    { job, rule, lenders: [] },
    plan,
    new PendingReleases(),
  ).findCheapest();
  if (choice === null) return "could be preempted, but frees too little";
  if (!choice.victims.some(isStoppedForEqual)) return null;
  const why = whyTooCostly(search, choice.victims, holdingOf(job, partsOn(job, choice.nodes)));
  return `must leave together with other jobs, and ${why ?? "no one rule preempts them all"}`;
}
