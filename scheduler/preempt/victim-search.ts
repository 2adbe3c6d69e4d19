import type { JobId, PoolId } from "../../model/ids.ts";
import { listServers } from "../../model/job/server.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import { priorityPoints, type JobRecord } from "../../model/job/job.ts";
import { listPreemptors, type PreemptionRule } from "../../model/job/preemption.ts";
import { ownerOf } from "../../model/queueing/need.ts";
import { requestOf } from "../../state/indexes/job-index.ts";
import type { PreemptionCost } from "../../state/planning/preemption-cost.ts";
import { stopCostMs } from "../../state/preemption.ts";
import { whyProtectedFromAll } from "../../state/protection.ts";
import { PreemptionCandidates, sumPrices, type Preemptor, type VictimChoice } from "./candidates.ts";
import { isOfShortKind, isShort } from "./idle-gpus.ts";
import type { PendingReleases } from "./pending-releases.ts";
import type { Planning } from "./planning.ts";
import { buildRule, outranksRunningJob, type Unprotected, type VictimRule } from "./victim-rules.ts";
import { nameDiskShortages } from "../../model/job/disk-shortage.ts";
import { cautiousNeedIn } from "../../state/queue-order.ts";

/** Each chain costs a search of all nodes. Beyond so many in one plan, a victim has only its own price. */
const CHAINS_MAX = 32;

/** Finds the victims for the jobs of one plan, and keeps what their searches have in common. */
export class VictimSearch {
  readonly #plan: Planning;
  readonly #pendingReleases: PendingReleases;
  /** Those of the priority rule, by `candidatesKey`. The other rules depend on too much else, and search afresh. */
  readonly #candidates = new Map<string, PreemptionCandidates>();
  /** By `chainKey`: the price of the jobs that such a victim would preempt in turn, which are its chain. */
  readonly #chains = new Map<string, number>();
  /** The priorities, in points, of the victims whose chain has a price. */
  readonly #chainPoints = new Set<number>();
  readonly #stopCostMsMax = new Map<PoolId, number>();
  readonly #unprotected = new Map<PoolId, Unprotected>();

  constructor(plan: Planning, pendingReleases: PendingReleases) {
    this.#plan = plan;
    this.#pendingReleases = pendingReleases;
  }

  /**
   * The cheapest victims by the rule, and the nodes that they free for the job; null if no victims are enough.
   *
   * @param lenders the jobs whose reservations the job may use
   */
  find(job: JobRecord, name: PreemptionRule, lenders: readonly JobId[] = []): VictimChoice | null {
    const rule = this.#buildRule(job, name);
    if (rule === null) return null;
    const preemptor = { job, rule, lenders };
    // A victim's chain is priced only once it is chosen. If that makes it dearer, others may now be cheaper.
    for (;;) {
      const candidates =
        name === "priority" && lenders.length === 0
          ? this.#reuseCandidates(preemptor)
          : this.#buildCandidates(preemptor);
      const choice = candidates.findCheapest();
      const isDearer = choice?.victims.some((victim) => this.#priceChain(victim.job)) === true;
      if (!isDearer) return choice;
      this.#candidates.clear();
    }
  }

  /** Whether the fair rules give the job at least the victims of any later job of its user that asks for the same. */
  isTypical(job: JobRecord): boolean {
    const { pool, maxRunSeconds } = job.spec;
    const { view, now } = this.#plan;
    if (findReservation(job) !== null) return false;
    // Its earlier attempts have shown it to be long.
    if ((isOfShortKind(job) && !isShort(job, now)) || cautiousNeedIn(view, job).from === "run") return false;
    // It must spare a job that has preempted it.
    if (listPreemptors(job).some((id) => view.preemptionCosts.has(id))) return false;
    // Its limit may be too short to be worth some victim's stop.
    return maxRunSeconds === undefined || maxRunSeconds * 1_000 >= this.#findDearestStopMs(pool);
  }

  /** A quick test. If it fails, `find` finds nothing. */
  hasTargets(job: JobRecord, name: PreemptionRule): boolean {
    return this.#buildRule(job, name) !== null;
  }

  #buildRule(job: JobRecord, name: PreemptionRule): VictimRule | null {
    return buildRule(name, {
      job,
      plan: this.#plan,
      listUnprotected: this.#listUnprotected,
      priceOf: this.#priceOf,
    });
  }

  #buildCandidates(preemptor: Preemptor): PreemptionCandidates {
    return new PreemptionCandidates(preemptor, this.#plan, this.#pendingReleases);
  }

  #reuseCandidates(preemptor: Preemptor): PreemptionCandidates {
    const key = candidatesKey(preemptor.job);
    const known = this.#candidates.get(key);
    const candidates = known?.reuseFor(preemptor) === true ? known : this.#buildCandidates(preemptor);
    this.#candidates.set(key, candidates);
    return candidates;
  }

  #findDearestStopMs(pool: PoolId): number {
    const known = this.#stopCostMsMax.get(pool);
    if (known !== undefined) return known;
    const mostMs = this.#plan.view.saving
      .inPool(pool)
      .reduce((most, job) => Math.max(most, stopCostMs(job)), 0);
    this.#stopCostMsMax.set(pool, mostMs);
    return mostMs;
  }

  readonly #listUnprotected = (pool: PoolId): Unprotected => {
    const known = this.#unprotected.get(pool);
    if (known !== undefined) return known;
    const { view, now, isOver } = this.#plan;
    const jobs = view.saving.inPool(pool).filter((job) => isOver(whyProtectedFromAll(view, job, now)));
    const byUser = Map.groupBy(jobs, ({ submittedBy }) => submittedBy);
    this.#unprotected.set(pool, byUser);
    return byUser;
  };

  /** Finds out what the victim would preempt once it is requeued. Returns true if that makes it dearer than before. */
  #priceChain(victim: JobRecord): boolean {
    if (!outranksRunningJob(this.#plan.view, victim) || this.#chains.size >= CHAINS_MAX) return false;
    const key = chainKey(victim);
    if (this.#chains.has(key)) return false;
    this.#chains.set(key, 0);
    const price = sumPrices(this.find(victim, "priority")?.victims ?? []);
    this.#chains.set(key, price);
    if (price > 0) this.#chainPoints.add(priorityPoints(victim.spec.priority));
    return price > 0;
  }

  readonly #priceOf = (cost: PreemptionCost): number => {
    const chain = this.#chainPoints.has(cost.points) ? (this.#chains.get(chainKey(cost.job)) ?? 0) : 0;
    return this.#plan.price(cost, this.#plan.now) + chain;
  };
}

/** Equal for jobs of one priority that the filters let onto the same nodes. Gangs of all sizes share their candidates. */
function candidatesKey(job: JobRecord): string {
  const servers = listServers(job.spec).map((server) => ` after ${server.job}`);
  return `${ownerOf(job)} ${requestOf({ ...job.spec, nodeCount: 1 })}${nameDiskShortages(job)}${servers.join("")}`;
}

function chainKey({ spec }: JobRecord): string {
  return `${spec.priority} ${requestOf(spec)}`;
}
