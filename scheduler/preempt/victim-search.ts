import type { JobId, PoolId } from "../model/ids.ts";
import { thousandthsEach } from "../model/job/gpu-part.ts";
import { activeAttempt, priorityPoints, type JobRecord } from "../model/job/job.ts";
import { listPreemptors, type FairRule, type PreemptionRule } from "../model/job/preemption.ts";
import { gpusRequestedBy } from "../model/queueing/quota.ts";
import { requestOf } from "../state/indexes/job-index.ts";
import type { PreemptionCost } from "../state/planning/preemption-cost.ts";
import { checkpointCostMs } from "../state/preemption.ts";
import { backfillsFor, whyProtected, whyProtectedFromAll } from "../state/protection.ts";
import { guessedNeed } from "../state/queue-order.ts";
import { PreemptionCandidates, type VictimChoice } from "./candidates.ts";
import { hasOutrun } from "./long-runners.ts";
import type { PendingReleases } from "./pending-releases.ts";
import type { Planning } from "./planning.ts";
import { plus } from "./shares.ts";
import { outranksRunningJob, victimRule } from "./victim-rules.ts";

/** Each chain costs a search of all nodes. Beyond so many in one plan, a victim has only its own price. */
const CHAINS_MAX = 32;

/** Finds the victims for the jobs of one plan. Jobs must ask in the order of the queue. */
export class VictimSearch {
  readonly #plan: Planning;
  readonly #pendingReleases: PendingReleases;
  readonly #candidates = new Map<string, PreemptionCandidates>();
  /** By priority and request: the price of the jobs that such a victim would preempt in turn. */
  readonly #chains = new Map<string, number>();
  /** The priorities, in points, of the victims whose chain has a price. */
  readonly #chainPoints = new Set<number>();
  readonly #stopCostMsMax = new Map<PoolId, number>();
  readonly #exposed = new Map<JobId, boolean>();

  constructor(plan: Planning, pendingReleases: PendingReleases) {
    this.#plan = plan;
    this.#pendingReleases = pendingReleases;
  }

  /** The cheapest victims by the rule, and the nodes that they free for the job; null if no victims are enough. */
  find(job: JobRecord, rule: PreemptionRule, lenders: readonly JobId[] = []): VictimChoice | null {
    if (!(rule === "priority" ? outranksRunningJob(this.#plan.view, job) : this.#mayFind(job, rule)))
      return null;
    for (;;) {
      const choice = this.#candidatesFor(job, rule, lenders).cheapest(job);
      const isDearer = choice?.victims.some((victim) => this.#priceChain(victim.job)) === true;
      if (!isDearer) return choice;
      this.#candidates.clear();
    }
  }

  /** Whether the fair rules give the job the same victims as any job of its user that asks for the same. */
  isTypical(job: JobRecord): boolean {
    const { state, spec } = job;
    if (state.kind === "queued" && state.room !== undefined) return false;
    if (listPreemptors(job).some((id) => this.#plan.view.preemptionCosts.has(id))) return false;
    if (spec.maxRunSeconds === undefined) return true;
    const costs = this.#plan.view.saving.inPool(spec.pool).map(checkpointCostMs);
    const mostMs = this.#stopCostMsMax.get(spec.pool) ?? costs.reduce((a, b) => Math.max(a, b), 0);
    this.#stopCostMsMax.set(spec.pool, mostMs);
    return spec.maxRunSeconds * 1_000 >= mostMs;
  }

  /** A quick test that spares most jobs the search of all nodes. */
  #mayFind(job: JobRecord, rule: FairRule): boolean {
    const { view, now, draft, shares, isOver } = this.#plan;
    const { pool, shape, nodeCount } = job.spec;
    const gpus = gpusRequestedBy(job.spec);
    if (rule === "backfill") return view.saving.backfilling().some((one) => backfillsFor(one, job));
    const users = view.saving.byUser(pool);
    const isVictim = (one: JobRecord): boolean =>
      this.#isExposed(one.id) && isOver(whyProtected(view, one, job, rule, now));
    if (rule === "longJob") {
      const own = users.get(job.submittedBy)?.values();
      return own?.some((one) => isVictim(one) && hasOutrun(view, one, job, now)) ?? false;
    }
    if (rule === "consolidation") {
      const groups = [...draft.groups(job.spec)].filter(({ traits }) => traits.pool === pool);
      const free = groups.reduce((sum, { size, traits }) => sum + size * traits.freeGpus, 0);
      return free >= gpus && view.saving.inPool(pool).some(isVictim);
    }
    const slots = shape.kind === "share" ? nodeCount * shape.slots : 0;
    const asked = { gpuThousandths: gpus * thousandthsEach(shape), slots };
    const own = shares.partOf(pool, plus(shares.heldBy(job), asked));
    return users.values().some((jobs) => {
      const [first] = jobs.values();
      const holdsMore = first !== undefined && shares.partOf(pool, shares.heldBy(first)) >= own;
      return holdsMore && jobs.values().some(isVictim);
    });
  }

  /** Whether some fair rule may preempt the job now. */
  readonly #isExposed = (id: JobId): boolean => {
    const known = this.#exposed.get(id);
    if (known !== undefined) return known;
    const { view, now, isOver } = this.#plan;
    const job = view.preemptionCosts.get(id)?.job;
    const isExposed =
      job !== undefined &&
      (activeAttempt(job)?.backfills !== undefined || isOver(whyProtectedFromAll(view, job, now)));
    this.#exposed.set(id, isExposed);
    return isExposed;
  };

  /** Finds out what the victim would preempt once it is requeued. Returns true if that makes it dearer than before. */
  #priceChain(victim: JobRecord): boolean {
    if (!outranksRunningJob(this.#plan.view, victim) || this.#chains.size >= CHAINS_MAX) return false;
    const key = chainKey(victim);
    if (this.#chains.has(key)) return false;
    this.#chains.set(key, 0);
    const price = this.find(victim, "priority")?.victims.reduce((sum, next) => sum + next.price, 0) ?? 0;
    this.#chains.set(key, price);
    if (price > 0) this.#chainPoints.add(priorityPoints(victim.spec.priority));
    return price > 0;
  }

  readonly #priceOf = (cost: PreemptionCost): number => {
    const chain = this.#chainPoints.has(cost.points) ? (this.#chains.get(chainKey(cost.job)) ?? 0) : 0;
    return this.#plan.price(cost, this.#plan.now) + chain;
  };

  /**
   * The candidates for jobs of one user and workspace. `PreemptionCandidates` relies on the order of their time in the queue. Where a
   * newer job came first because it needs less, an older one may preempt more, and gets candidates of its own.
   */
  #candidatesFor(job: JobRecord, rule: PreemptionRule, lenders: readonly JobId[]): PreemptionCandidates {
    const { pool, priority, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, workspace, alternatives } =
      job.spec;
    // How late a job stands in the queue depends on the pool that it prefers.
    const nodes = [pool, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, alternatives?.[0]?.pool];
    const fair =
      rule === "priority"
        ? ""
        : [
            rule,
            lenders,
            job.spec.nodeCount,
            rule === "longJob" && guessedNeed(this.#plan.view, job).runMs,
            this.isTypical(job) || job.id,
          ];
    const key = JSON.stringify([nodes, priority, workspace, job.submittedBy, fair]);
    const known = this.#candidates.get(key);
    if (known?.isFor(job) === true) return known;
    const [plan, releases] = [this.#plan, this.#pendingReleases];
    const made = new PreemptionCandidates(
      job,
      { ...victimRule(rule, plan, this.#isExposed, this.#priceOf), lenders },
      plan,
      releases,
    );
    this.#candidates.set(key, made);
    return made;
  }
}

function chainKey({ spec }: JobRecord): string {
  return `${spec.priority} ${requestOf(spec)}`;
}
