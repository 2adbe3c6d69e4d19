import sortedBTree from "sorted-btree";
import type { JobId, NodeId } from "../model/ids.ts";
import { priorityPoints, type JobRecord, type JobSpec } from "../model/job/job.ts";
import { standsSince } from "../model/queueing/queue-position.ts";
import type { Draft } from "../placement/draft.ts";
import { isOpenTo } from "../placement/filters.ts";
import { byDomain } from "../state/nodes/domains.ts";
import { isLessUrgent } from "../state/preemption.ts";
import type { PreemptionCost } from "../state/planning/preemption-cost.ts";
import type { PlanView } from "../state/planning/what-if.ts";
import type { Traits, FreeCapacity } from "../state/planning/free-capacity.ts";
import type { PendingReleases, Victim } from "./pending-releases.ts";

const { default: BTree } = sortedBTree;

/** A place for one part of a gang, and the jobs that have to leave for it. */
export interface PreemptionCandidate {
  readonly node: NodeId;
  readonly traits: Traits;
  readonly victims: readonly Victim[];
  /** The price of all victims together. */
  readonly price: number;
}

/** What the scheduler makes a plan from. */
export interface Planning {
  readonly view: PlanView;
  readonly draft: Draft;
  /** Unix ms. */
  readonly now: number;
  /** What the quotas still allow, in GPUs. */
  readonly quotaHeadroom: {
    permits(job: JobRecord, gpus: number): boolean;
    forPlacing(job: JobRecord): (spec: JobSpec, gpus: number) => boolean;
    take(job: JobRecord, gpus: number): void;
  };
  /** What it costs to end a job at `now` (Unix ms). */
  readonly price: (cost: PreemptionCost, now: number) => number;
}

/** What each node offers to jobs of one priority that ask for the same. Stays up to date while a plan is made. */
export class PreemptionCandidates {
  readonly #plan: Planning;
  readonly #draft: Draft;
  readonly #pendingReleases: PendingReleases;
  /** The job that asks now. */
  #job: JobRecord;
  readonly #byNode = new Map<NodeId, PreemptionCandidate>();
  readonly #byPrice = new BTree<PreemptionCandidate, PreemptionCandidate>([], compareOffers);
  #seenOfDraft: number;
  #seenOfReleases: number;

  constructor(job: JobRecord, plan: Planning, pendingReleases: PendingReleases) {
    this.#plan = plan;
    this.#draft = plan.draft;
    this.#pendingReleases = pendingReleases;
    this.#job = job;
    this.#seenOfDraft = this.#draft.changed.length;
    this.#seenOfReleases = this.#pendingReleases.changed.length;
    for (const group of this.#draft.groups(job.spec)) {
      if (isOpenTo(group.traits, job)) for (const node of group.nodes()) this.#put(node);
    }
  }

  /** False for a job that may preempt jobs which the last one could not. */
  isFor(job: JobRecord): boolean {
    return standsSince(this.#job) <= standsSince(job);
  }

  /** The cheapest places for the gang; null where there are not enough. Jobs must ask in the order of the queue. */
  cheapest(job: JobRecord): readonly PreemptionCandidate[] | null {
    this.#job = job;
    const { nodeCount, sameLabel } = job.spec;
    this.#catchUp();
    if (nodeCount > 1) {
      for (const offer of this.#byNode.values()) this.#renew(offer);
      const [cheapest = null] = byDomain([...this.#byPrice.keys()], sameLabel)
        .filter(({ length }) => length >= nodeCount)
        .map((offers) => this.#cheapestTogether(offers, nodeCount))
        .toSorted((a, b) => priceOfAll(a) - priceOfAll(b));
      return cheapest;
    }
    for (let first = this.#byPrice.minKey(); first !== undefined; first = this.#byPrice.minKey())
      if (!this.#renew(first)) return [first];
    return null;
  }

  /**
   * Computes an offer again, and returns true, where the job may not preempt all of its victims. Each job that asks
   * may preempt fewer jobs than the one before, so offers only become dearer.
   */
  #renew({ node: name, victims }: PreemptionCandidate): boolean {
    const node = victims.every(({ job }) => isLessUrgent(job, this.#job))
      ? undefined
      : this.#draft.node(name);
    if (node !== undefined) this.#put(node);
    return node !== undefined;
  }

  /** Where the same victims free capacity on several nodes, each of these nodes costs only its share. */
  #cheapestTogether(offers: readonly PreemptionCandidate[], count: number): readonly PreemptionCandidate[] {
    const nodesFor = new Map<string, number>();
    const key = ({ victims }: PreemptionCandidate): string => victims.map(idOf).join(" ");
    for (const offer of offers) nodesFor.set(key(offer), (nodesFor.get(key(offer)) ?? 0) + 1);
    const shared = offers.map((offer) => {
      return { offer, share: offer.price / Math.min(count, nodesFor.get(key(offer)) ?? 1) };
    });
    return shared
      .toSorted((a, b) => a.share - b.share || compareOffers(a.offer, b.offer))
      .slice(0, count)
      .map(({ offer }) => offer);
  }

  #catchUp(): void {
    const { changed } = this.#draft;
    const changes = [
      ...changed.slice(this.#seenOfDraft),
      ...this.#pendingReleases.changed.slice(this.#seenOfReleases),
    ];
    this.#seenOfDraft = changed.length;
    this.#seenOfReleases = this.#pendingReleases.changed.length;
    for (const name of new Set(changes)) {
      const node = this.#draft.node(name);
      if (node !== undefined && isOpenTo(node.traits, this.#job)) this.#put(node);
    }
  }

  #put(node: FreeCapacity): void {
    const { id } = node.record;
    const before = this.#byNode.get(id);
    if (before !== undefined) this.#byPrice.delete(before);
    const offer = this.#offerOf(node);
    if (offer === null) {
      this.#byNode.delete(id);
    } else {
      this.#byNode.set(id, offer);
      this.#byPrice.set(offer, offer);
    }
  }

  /**
   * The candidate of one node, with the cheapest victims that free enough capacity. Null where even all possible victims do
   * not.
   */
  #offerOf(node: FreeCapacity): PreemptionCandidate | null {
    const { shape, priority } = this.#job.spec;
    const points = priorityPoints(priority);
    const { view, now, price: priceOf } = this.#plan;
    const since = standsSince(this.#job);
    const candidates: Victim[] = [];
    for (const holder of node.holders) {
      if (holder.points >= points || this.#pendingReleases.isLeaving(holder.job)) continue;
      const cost = view.preemptionCosts.get(holder.job);
      if (cost?.isPreemptible === true && cost.standsSince > since)
        candidates.push({ job: cost.job, price: priceOf(cost, now) });
    }
    if (!this.#pendingReleases.makePlace(node, shape, candidates.map(idOf))) return null;
    candidates.sort((a, b) => a.price - b.price || b.job.id - a.job.id);
    for (let count = 0; count <= candidates.length; count++) {
      const victims = candidates.slice(0, count);
      if (!this.#pendingReleases.makePlace(node, shape, victims.map(idOf))) continue;
      const needed = this.#pendingReleases.needed([node], shape, victims);
      const price = needed.reduce((sum, victim) => sum + victim.price, 0);
      return { node: node.record.id, traits: node.traits, victims: needed, price };
    }
    return null;
  }
}

/** The price of all victims, each counted once. */
function priceOfAll(offers: readonly PreemptionCandidate[]): number {
  const prices = new Map(offers.flatMap(({ victims }) => victims.map(({ job, price }) => [job.id, price])));
  return prices.values().reduce((sum, price) => sum + price, 0);
}

function idOf({ job }: Victim): JobId {
  return job.id;
}

function compareOffers(a: PreemptionCandidate, b: PreemptionCandidate): number {
  return a.price - b.price || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);
}
