import sortedBTree from "sorted-btree";
import type { JobId, NodeId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { standsSince } from "../model/queueing/queue-position.ts";
import type { Draft } from "../placement/draft.ts";
import { isOpenTo } from "../placement/filters.ts";
import { shape as shapeFilter } from "../placement/filters/shape.ts";
import type { Allocation } from "../state/capacity.ts";
import { byDomain } from "../state/nodes/domains.ts";
import type { PreemptionCost } from "../state/planning/preemption-cost.ts";
import type { Traits, FreeCapacity } from "../state/planning/free-capacity.ts";
import type { PendingReleases, Victim } from "./pending-releases.ts";
import { byName, type Planning } from "./planning.ts";

const { default: BTree } = sortedBTree;

/** A place for one part of a gang, and the jobs that have to leave for it. */
interface PreemptionCandidate {
  readonly node: NodeId;
  readonly traits: Traits;
  readonly victims: readonly Victim[];
  /** The price of all victims together. */
  readonly price: number;
}

/** Says whom a job may preempt. Among the jobs that share candidates, no later one may preempt more. */
export interface VictimRule {
  /** The jobs whose reservations the job may use. */
  readonly lenders: readonly JobId[];
  /** A quick test of what a job holds on a node. `victim` decides on those that it does not spare. */
  readonly spares: (holder: Allocation, job: JobRecord) => boolean;
  /** The running job as a victim of `job`; null if it may not be one. */
  readonly victim: (cost: PreemptionCost, job: JobRecord) => Victim | null;
  /** Whether the job may preempt all of these together. `nodes` has an entry for each of its parts. */
  readonly permits: (job: JobRecord, victims: readonly Victim[], nodes: readonly FreeCapacity[]) => boolean;
  /** The last check, which may be slow. Returns the victims as they are to be preempted, or null. */
  readonly confirm: (
    job: JobRecord,
    victims: readonly Victim[],
    nodes: readonly FreeCapacity[],
  ) => readonly Victim[] | null;
}

/** The nodes for a whole gang, sorted by name, and the victims that are needed to free them. */
export interface VictimChoice {
  readonly nodes: readonly FreeCapacity[];
  readonly victims: readonly Victim[];
}

/** The search gives up after so many choices that the rule has not confirmed. */
const TRIES_MAX = 20;

/** The one search for victims: what each node offers, by one rule, to jobs that ask for the same. Stays up to date while a plan is made. */
export class PreemptionCandidates {
  readonly #rule: VictimRule;
  readonly #plan: Planning;
  readonly #draft: Draft;
  readonly #pendingReleases: PendingReleases;
  /** The job that asks now. */
  #job: JobRecord;
  readonly #byNode = new Map<NodeId, PreemptionCandidate>();
  readonly #byPrice = new BTree<PreemptionCandidate, PreemptionCandidate>([], compareOffers);
  #seenOfDraft: number;
  #seenOfReleases: number;

  constructor(job: JobRecord, rule: VictimRule, plan: Planning, pendingReleases: PendingReleases) {
    this.#rule = rule;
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

  /** The cheapest choice for the gang; null where there is none. Jobs must ask in the order of the queue. */
  cheapest(job: JobRecord): VictimChoice | null {
    this.#job = job;
    const { nodeCount, sameLabel } = job.spec;
    this.#catchUp();
    if (nodeCount === 1) return this.#choose(this.#inOrder())?.choice ?? null;
    for (const offer of this.#byNode.values()) this.#renew(offer);
    const [cheapest] = byDomain([...this.#byPrice.keys()], sameLabel)
      .filter(({ length }) => length >= nodeCount)
      .flatMap((offers) => this.#choose(byShareOfPrice(offers, nodeCount)) ?? [])
      .toSorted((a, b) => a.price - b.price);
    return cheapest?.choice ?? null;
  }

  /** The offers by price, each renewed when it has its turn. */
  *#inOrder(): Generator<PreemptionCandidate> {
    const after = (last?: PreemptionCandidate): PreemptionCandidate | undefined =>
      last === undefined ? this.#byPrice.minKey() : this.#byPrice.nextHigherKey(last);
    let last: PreemptionCandidate | undefined;
    for (let next = after(last); next !== undefined; next = after(last)) {
      if (this.#renew(next)) continue;
      last = next;
      yield next;
    }
  }

  /** Takes the first offers whose victims the rule lets go together. */
  #choose(
    offers: Iterable<PreemptionCandidate>,
  ): { readonly choice: VictimChoice; readonly price: number } | null {
    const job = this.#job;
    const nodes: FreeCapacity[] = [];
    const victims = new Map<JobId, Victim>();
    let tries = 0;
    for (const offer of offers) {
      const node = this.#draft.node(offer.node);
      if (node === undefined) continue;
      const more = offer.victims.filter((victim) => !victims.has(idOf(victim)));
      const isLast = nodes.length + 1 === job.spec.nodeCount;
      const needsCheck = more.some(({ rule }) => rule !== "priority");
      if (needsCheck && !this.#permits([...victims.values(), ...more], node)) continue;
      if (!isLast) {
        nodes.push(node);
        for (const victim of more) victims.set(idOf(victim), victim);
        continue;
      }
      const all = [...victims.values(), ...more];
      const choice = this.#confirm([...nodes, node], all);
      if (choice !== null) return { choice, price: priceOfAll(all) };
      if (++tries === TRIES_MAX) break;
    }
    return null;
  }

  #confirm(unsorted: readonly FreeCapacity[], offered: readonly Victim[]): VictimChoice | null {
    const job = this.#job;
    const nodes = unsorted.toSorted(byName);
    const needed = this.#pendingReleases.needed(nodes, job.spec.shape, offered, this.#rule.lenders);
    const victims = this.#rule.permits(job, needed, nodes) ? this.#rule.confirm(job, needed, nodes) : null;
    return victims === null ? null : { nodes, victims: victims.toSorted((a, b) => idOf(a) - idOf(b)) };
  }

  /** Supposes that the gang's other nodes are like this one. */
  #permits(victims: readonly Victim[], node: FreeCapacity): boolean {
    const job = this.#job;
    return this.#rule.permits(job, victims, Array<FreeCapacity>(job.spec.nodeCount).fill(node));
  }

  /**
   * Computes an offer again, and returns true, where it no longer holds for the job. Each job that asks may preempt
   * fewer jobs than the one before, so offers only become dearer.
   */
  #renew({ node: name, victims }: PreemptionCandidate): boolean {
    const node = this.#draft.node(name);
    const isSame = (victim: Victim): boolean => this.#victimOf(idOf(victim))?.price === victim.price;
    if (node === undefined || victims.every(isSame)) return false;
    this.#put(node);
    return true;
  }

  #victimOf(id: JobId): Victim | null {
    const cost = this.#pendingReleases.isLeaving(id) ? undefined : this.#plan.view.preemptionCosts.get(id);
    return cost === undefined ? null : this.#rule.victim(cost, this.#job);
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
    const { shape } = this.#job.spec;
    const { lenders } = this.#rule;
    const exposed = lenders.slice();
    for (const holder of node.holders) if (!this.#rule.spares(holder, this.#job)) exposed.push(holder.job);
    const isSettled = exposed.length === 0 && !this.#pendingReleases.isBeingLeft(node.record.id);
    if (isSettled && shape.kind === "share" && !shapeFilter.check(node.traits, this.#job)) return null;
    if (!this.#pendingReleases.willFit(node, shape, exposed)) return null;
    const candidates = exposed.map((id) => this.#victimOf(id)).filter((victim) => victim !== null);
    candidates.sort((a, b) => a.price - b.price || b.job.id - a.job.id);
    const victims: Victim[] = [];
    const gone = lenders.slice();
    while (!this.#pendingReleases.willFit(node, shape, gone)) {
      const next = candidates.shift();
      if (next === undefined) return null;
      if (next.rule !== "priority" && !this.#permits([...victims, next], node)) continue;
      victims.push(next);
      gone.push(idOf(next));
    }
    const needed = this.#pendingReleases.needed([node], shape, victims, lenders);
    return { node: node.record.id, traits: node.traits, victims: needed, price: priceOfAll(needed) };
  }
}

/** Where the same victims free capacity on several nodes, each of these nodes costs only its share. */
function byShareOfPrice(
  offers: readonly PreemptionCandidate[],
  count: number,
): readonly PreemptionCandidate[] {
  const nodesFor = new Map<string, number>();
  const key = ({ victims }: PreemptionCandidate): string => victims.map(idOf).join(" ");
  for (const offer of offers) nodesFor.set(key(offer), (nodesFor.get(key(offer)) ?? 0) + 1);
  const shared = offers.map((offer) => {
    return { offer, share: offer.price / Math.min(count, nodesFor.get(key(offer)) ?? 1) };
  });
  return shared
    .toSorted((a, b) => a.share - b.share || compareOffers(a.offer, b.offer))
    .map(({ offer }) => offer);
}

function priceOfAll(victims: readonly Victim[]): number {
  return victims.reduce((sum, { price }) => sum + price, 0);
}

function idOf({ job }: Victim): JobId {
  return job.id;
}

function compareOffers(a: PreemptionCandidate, b: PreemptionCandidate): number {
  return a.price - b.price || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);
}
