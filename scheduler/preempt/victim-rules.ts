import type { PoolId } from "../../model/ids.ts";
import { needsServer } from "../../model/job/server.ts";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import type { FairRule, PreemptionRule } from "../../model/job/preemption.ts";
import { gpusNeeded } from "../../model/queueing/need.ts";
import { standsSince } from "../../model/queueing/queue-position.ts";
import { gpusRequestedBy } from "../../model/queueing/quota.ts";
import { type Allocation, wholeJobOf } from "../../state/capacity.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PreemptionCost } from "../../state/planning/preemption-cost.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { ranUntil } from "../../state/preemption.ts";
import { backfillsFor, whyProtected } from "../../state/protection.ts";
import { findDestinations } from "./destinations.ts";
import { holdsFew, isShort, leavesFewIdle, planReturn, priceIdleGpus } from "./idle-gpus.ts";
import { hasOutrun } from "./long-runners.ts";
import type { Victim } from "./pending-releases.ts";
import { partsOn, type Planning } from "./planning.ts";
import { holdingOf, plus, requestedBy, type Holding, wholeHoldingOf } from "./shares.ts";
import { whyNoReturn } from "./returns.ts";
import { disk } from "../placement/filters/disk.ts";
import { asInPool } from "../../model/job/components.ts";

/** The rules of a fair pool for jobs of equal priority, in the order in which they are tried. */
export const RULES_AMONG_EQUALS = ["consolidation", "fairShare", "longJob", "shortJob"] as const;

/** Says whom one waiting job may preempt. `nodes` has an entry for each part of that job. */
export interface VictimRule {
  /** A quick test of what a job holds on a node. `asVictim` decides on those that it does not spare. */
  readonly spares: (holder: Allocation) => boolean;
  /** Null if the running job may not be a victim. */
  readonly asVictim: (cost: PreemptionCost) => Victim | null;
  /** Whether the job may preempt all of these together. */
  readonly permits: (victims: readonly Victim[], nodes: readonly FreeCapacity[]) => boolean;
  /** The last check, which may be slow. Returns the victims as they are to be preempted, or null. */
  readonly confirm: (victims: readonly Victim[], nodes: readonly FreeCapacity[]) => readonly Victim[] | null;
}

/** By user: the running jobs of a pool that nothing protects from all of their equals. */
export type Unprotected = ReadonlyMap<string, readonly JobRecord[]>;

interface Search {
  /** The waiting job. */
  readonly job: JobRecord;
  readonly plan: Planning;
  readonly listUnprotected: (pool: PoolId) => Unprotected;
  /** The cost of preempting a job, in GPU-seconds. */
  readonly priceOf: (cost: PreemptionCost) => number;
}

/** The part in which the rules other than priority differ. */
interface Choice extends Partial<Pick<VictimRule, "permits" | "confirm">> {
  /** The running jobs that the rule may preempt, each alone. */
  readonly targets: readonly Target[];
  /** Is added to a target's price, in GPU-seconds. */
  readonly surcharge?: (target: JobRecord) => number;
}

type Target = Pick<Victim, "job" | "rule">;

/** In GPU-seconds. It outweighs lost work, so that only victims of equal rank are compared by that. */
const RANK = 1e9;
const HOUR_MS = 3_600_000;

const CHOICES: Readonly<Record<FairRule, (search: Search) => Choice>> = {
  /** Jobs that run on the waiting job's reservation. */
  backfill: (search) => ({ targets: listBackfill(search) }),

  /** Narrower jobs that fit elsewhere, the narrowest first. */
  consolidation: (search) => {
    const { job, plan } = search;
    const isFragmented = countFreeGpus(search) >= gpusRequestedBy(job.spec);
    return {
      targets: isFragmented
        ? listTargets(search, [...search.listUnprotected(job.spec.pool).values()].flat(), "consolidation")
        : [],
      surcharge: ({ spec }) => RANK * gpusNeeded(spec),
      confirm: (victims, nodes) => findDestinations(plan, job, victims, nodes),
    };
  },

  /** Jobs of users who hold more, first of the user who holds the most. */
  fairShare: (search) => ({
    targets: listOfRicherUsers(search),
    surcharge: (target) =>
      RANK / search.plan.shares.partHeldBy(asInPool(target, search.job.spec.pool)) +
      priceIdle(search, target),
    permits: (victims, nodes) =>
      keepsAsMuch(search, victims, holdingOn(search, nodes)) && idlesFew(search, victims, nodes),
  }),

  /** The owner's own long jobs, the longest first. */
  longJob: (search) => ({
    targets: listOwnLongJobs(search),
    surcharge: (target) =>
      RANK * (HOUR_MS / (1 + ranUntil(target, search.plan.now))) + priceIdle(search, target),
    permits: (victims, nodes) => idlesFew(search, victims, nodes),
  }),

  /** Jobs of all other users, and the owner's long ones, whatever they leave idle. In exchange, they return. */
  shortJob: (search) => {
    const { job, plan } = search;
    if (!isShort(job, plan.now)) return { targets: [] };
    const targets = [...listOfOtherUsers(search), ...listOwnLongJobs(search)];
    const returnsAt = planReturn(job, plan.now);
    return {
      targets: targets.filter((target) => whyNoReturn(plan, target.job, job) === null),
      surcharge: (target) => priceIdle(search, target),
      confirm: (victims) =>
        victims.map((victim) => (isStoppedForEqual(victim) ? { ...victim, returnsAt } : victim)),
    };
  },
};

/**
 * Null where the rule has no victim at all, which spares most jobs the search of all nodes. A fair rule also takes the
 * victims that the job may preempt anyway: backfill on its reservation, and jobs of lower priority.
 */
export function buildRule(name: PreemptionRule, search: Search): VictimRule | null {
  if (name === "priority")
    return outranksRunningJob(search.plan.view, search.job) ? buildPriorityRule(search) : null;
  const { targets, surcharge = () => 0, ...checks } = CHOICES[name](search);
  if (targets.length === 0) return null;
  const priority = buildPriorityRule(search);
  const rules = new Map([...targets, ...listBackfill(search)].map(({ job, rule }) => [job.id, rule]));
  const asVictim: VictimRule["asVictim"] = (cost) => {
    const { job } = cost;
    const rule = rules.get(job.id);
    if (rule === "backfill") return { job, rule, price: search.priceOf(cost) };
    const lessUrgent = priority.asVictim(cost);
    if (lessUrgent !== null || rule === undefined) return lessUrgent;
    return { job, rule, price: search.priceOf(cost) + surcharge(job) };
  };
  return {
    ...priority,
    ...checks,
    asVictim,
    spares: (holder) => priority.spares(holder) && !rules.has(wholeJobOf(holder)),
  };
}

/** Whether a job with a lower priority runs in the job's pool. */
export function outranksRunningJob(view: PlanView, { spec }: JobRecord): boolean {
  return Math.min(...view.pointsIn(spec.pool)) < priorityPoints(spec.priority);
}

/** As `isPreemptibleBy`, but without a look at the records: the search asks for each job on each node. */
function buildPriorityRule({ job, priceOf }: Search): VictimRule {
  const points = priorityPoints(job.spec.priority);
  const since = standsSince(job);
  return {
    spares: (holder) => holder.points >= points,
    asVictim: (cost) => {
      const isVictim = cost.isPreemptible && cost.points < points && cost.standsSince > since;
      return isVictim && !needsServer(job, cost.job.id)
        ? { job: cost.job, price: priceOf(cost), rule: "priority" }
        : null;
    },
    permits: () => true,
    confirm: (victims) => victims,
  };
}

function listTargets({ job, plan }: Search, running: Iterable<JobRecord>, rule: FairRule): readonly Target[] {
  const { view, now } = plan;
  const targets: Target[] = [];
  for (const other of running) {
    if (plan.isOver(whyProtected(view, other, job, rule, now))) targets.push({ job: other, rule });
  }
  return targets;
}

function listBackfill(search: Search): readonly Target[] {
  const backfill = search.plan.view.saving.backfilling().filter((other) => backfillsFor(other, search.job));
  return listTargets(search, backfill, "backfill");
}

/** The jobs of the users who hold at least as much now as the waiting job's user would with that job. */
function listOfRicherUsers(search: Search): readonly Target[] {
  const { job, plan } = search;
  const own = plan.shares.partHeldBy(job, requestedBy(job));
  const richer = [...search.listUnprotected(job.spec.pool).values()].filter(
    ([first]) => first !== undefined && plan.shares.partHeldBy(first) >= own,
  );
  return richer.flatMap((jobs) => listTargets(search, jobs, "fairShare"));
}

function listOfOtherUsers(search: Search): readonly Target[] {
  const { job, plan } = search;
  const others = [...search.listUnprotected(job.spec.pool)].filter(([user]) => user !== job.submittedBy);
  if (others.length === 0 || !holdsFew(plan.shares.heldShortBy(job))) return [];
  return others.flatMap(([, jobs]) => listTargets(search, jobs, "shortJob"));
}

function listOwnLongJobs(search: Search): readonly Target[] {
  const { job, plan } = search;
  const own = search.listUnprotected(job.spec.pool).get(job.submittedBy) ?? [];
  return listTargets(search, own, "longJob").filter((target) =>
    hasOutrun(plan.view, target.job, job, plan.now),
  );
}

function countFreeGpus({ job, plan }: Search): number {
  const groups = [...plan.draft.groups(job)].filter(
    ({ traits }) => traits.pool === job.spec.pool && disk.check(traits, job),
  );
  return groups.reduce((sum, { size, traits }) => sum + size * traits.freeGpus, 0);
}

function holdingOn({ job }: Search, nodes: readonly FreeCapacity[]): Holding {
  return holdingOf(job, partsOn(job, nodes));
}

/** False for the victims that the job may preempt under any rule. */
export function isStoppedForEqual({ rule }: Pick<Victim, "rule">): boolean {
  return rule !== "priority" && rule !== "backfill";
}

function priceIdle({ job, plan }: Search, target: JobRecord): number {
  return priceIdleGpus(plan.view, target, job);
}

function idlesFew(search: Search, victims: readonly Victim[], nodes: readonly FreeCapacity[]): boolean {
  const equals = victims.filter(isStoppedForEqual).map(({ job }) => job);
  return leavesFewIdle(search.plan.view, search.job.spec.pool, equals, holdingOn(search, nodes));
}

/**
 * Whether each user who loses a job for fair share afterwards still holds as much as the waiting job's user. So the
 * victim cannot preempt that job in turn.
 */
export function keepsAsMuch(
  search: Pick<Search, "job" | "plan">,
  victims: readonly Victim[],
  gained: Holding,
): boolean {
  const { job } = search;
  const { shares } = search.plan;
  const own = shares.partHeldBy(job, gained);
  const byUser = Map.groupBy(victims, (victim) => victim.job.submittedBy);
  return byUser.values().every((lost) => {
    const some = lost.find(({ rule }) => rule === "fairShare");
    if (some === undefined) return true;
    const left = lost.reduce(
      (held, one) => plus(held, wholeHoldingOf(search.plan.view, one.job, job.spec.pool), -1),
      shares.heldBy(asInPool(some.job, job.spec.pool)),
    );
    return shares.partOf(job.spec.pool, left) >= own;
  });
}
