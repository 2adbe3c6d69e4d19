import sortedBTree from "sorted-btree";
import type { JobId, NodeId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { standsSince } from "../../model/queueing/queue-position.ts";
import { isOpenTo } from "../placement/filters.ts";
import { shape as shapeFilter } from "../placement/filters/shape.ts";
import { byDomain } from "../../state/nodes/domains.ts";
import type { Traits, FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PendingReleases, Victim } from "./pending-releases.ts";
import { byName, type Planning } from "./planning.ts";
import type { VictimRule } from "./victim-rules.ts";
import { wholeJobOf } from "../../state/capacity.ts";

const { default: BTree } = sortedBTree;

/** A node for one part of a gang, and the jobs that have to leave it. */
interface Candidate {
  readonly node: NodeId;
  readonly traits: Traits;
  readonly victims: readonly Victim[];
  /** The price of all victims together. */
  readonly price: number;
  /** Since when (Unix ms) the first of the victims stands in the queue. */
  readonly victimsSince: number;
}

/** The nodes for a whole gang, sorted by name, and the victims that are needed to free them, sorted by id. */
export interface VictimChoice {
  readonly nodes: readonly FreeCapacity[];
  readonly victims: readonly Victim[];
}

/** A waiting job, and the rule by which it looks for victims. */
export interface Preemptor {
  readonly job: JobRecord;
  readonly rule: VictimRule;
  /** The jobs whose reservations it may use. */
  readonly lenders: readonly JobId[];
}

/** The search gives up after so many choices that the rule has not confirmed. */
const TRIES_MAX = 20;

/**
 * The one search for victims, which is greedy and has three steps:
 *
 * 1. On each node, it takes the cheapest victims until one part of the gang fits. That is the node's candidate.
 * 2. It takes the cheapest candidates until the gang has enough nodes.
 * 3. It spares the victims that are not needed after all, the dearest first, and has the rule confirm the others.
 */
export class PreemptionCandidates {
  readonly #plan: Planning;
  readonly #pendingReleases: PendingReleases;
  #preemptor: Preemptor;
  readonly #byNode = new Map<NodeId, Candidate>();
  readonly #byPrice = new BTree<Candidate, Candidate>([], byPrice);
  /** How much of the two lists `changed` the candidates reflect. */
  #seen: { readonly draft: number; readonly releases: number };
  /** No candidate has an earlier `victimsSince`. */
  #victimsSince = Infinity;

  constructor(preemptor: Preemptor, plan: Planning, pendingReleases: PendingReleases) {
    this.#preemptor = preemptor;
    this.#plan = plan;
    this.#pendingReleases = pendingReleases;
    this.#seen = this.#countChanges();
    const { job } = preemptor;
    for (const group of plan.draft.groups(job)) {
      if (isOpenTo(group.traits, job)) for (const node of group.nodes()) this.#add(node);
    }
  }

  /** The cheapest choice for the gang; null where there is none. */
  findCheapest(): VictimChoice | null {
    const { nodeCount, sameLabel } = this.#preemptor.job.spec;
    if (nodeCount === 1) return this.#choose(this.#byPrice.keys())?.choice ?? null;
    const [cheapest] = byDomain([...this.#byPrice.keys()], sameLabel)
      .filter(({ length }) => length >= nodeCount)
      .flatMap((candidates) => this.#choose(sortBySharedPrice(candidates, nodeCount)) ?? [])
      .toSorted((a, b) => a.price - b.price);
    return cheapest?.choice ?? null;
  }

  /**
   * Turns the candidates of the priority rule into those of another job with the same request, priority and rights.
   * Step 1 is repeated only for nodes that have changed, or whose victims stand before that job in the queue.
   * Returns false, and does nothing, for a job that stands before the last one: it may have more victims on any node.
   */
  reuseFor(preemptor: Preemptor): boolean {
    const since = standsSince(preemptor.job);
    if (since < standsSince(this.#preemptor.job)) return false;
    this.#preemptor = preemptor;
    const outdated = new Set([
      ...this.#plan.draft.changed.slice(this.#seen.draft),
      ...this.#pendingReleases.changed.slice(this.#seen.releases),
    ]);
    this.#seen = this.#countChanges();
    if (this.#victimsSince <= since)
      for (const { node, victimsSince } of this.#byNode.values())
        if (victimsSince <= since) outdated.add(node);
    for (const id of outdated) {
      this.#remove(id);
      const node = this.#plan.draft.node(id);
      if (node !== undefined && isOpenTo(node.traits, preemptor.job)) this.#add(node);
    }
    return true;
  }

  /** Step 1. Null where even all possible victims do not free enough. */
  #findVictimsOn(node: FreeCapacity): readonly Victim[] | null {
    const { job, rule, lenders } = this.#preemptor;
    const { shape } = job.spec;
    const releases = this.#pendingReleases;
    // Most nodes fail one of two quick tests.
    const exposed = lenders.slice();
    for (const holder of node.holders)
      if (!rule.spares(holder) && (holder.main === undefined || !exposed.includes(holder.main)))
        exposed.push(wholeJobOf(holder));
    const staysAsItIs = exposed.length === 0 && !releases.isBeingLeft(node.record.id);
    if (staysAsItIs && shape.kind === "share" && !shapeFilter.check(node.traits, job)) return null;
    if (!releases.willFit(node, job, exposed)) return null;

    const possible = exposed.map((id) => this.#asVictim(id)).filter((victim) => victim !== null);
    possible.sort((a, b) => a.price - b.price || b.job.id - a.job.id);
    const victims: Victim[] = [];
    const gone = lenders.slice();
    while (!releases.willFit(node, job, gone)) {
      const next = possible.shift();
      if (next === undefined) return null;
      if (next.rule !== "priority" && !this.#permitsSoFar([...victims, next], node)) continue;
      victims.push(next);
      gone.push(next.job.id);
    }
    return releases.listNeeded([node], job, victims, lenders);
  }

  /** Step 2. If the rule does not confirm a choice, the next candidate replaces the last one. */
  #choose(candidates: Iterable<Candidate>): { readonly choice: VictimChoice; readonly price: number } | null {
    const nodes: FreeCapacity[] = [];
    const victims = new Map<JobId, Victim>();
    let tries = 0;
    for (const candidate of candidates) {
      const node = this.#plan.draft.node(candidate.node);
      if (node === undefined) continue;
      const more = candidate.victims.filter(({ job }) => !victims.has(job.id));
      const needsCheck = more.some(({ rule }) => rule !== "priority");
      if (needsCheck && !this.#permitsSoFar([...victims.values(), ...more], node)) continue;
      if (nodes.length + 1 < this.#preemptor.job.spec.nodeCount) {
        nodes.push(node);
        for (const victim of more) victims.set(victim.job.id, victim);
        continue;
      }
      const all = [...victims.values(), ...more];
      const choice = this.#confirm([...nodes, node].toSorted(byName), all);
      if (choice !== null) return { choice, price: sumPrices(all) };
      if (++tries === TRIES_MAX) break;
    }
    return null;
  }

  /** Step 3. */
  #confirm(nodes: readonly FreeCapacity[], chosen: readonly Victim[]): VictimChoice | null {
    const { job, rule, lenders } = this.#preemptor;
    const needed = this.#pendingReleases.listNeeded(nodes, job, chosen, lenders);
    const victims = rule.permits(needed, nodes) ? rule.confirm(needed, nodes) : null;
    return victims === null ? null : { nodes, victims: victims.toSorted((a, b) => a.job.id - b.job.id) };
  }

  /** Supposes that the gang's other nodes are like this one. */
  #permitsSoFar(victims: readonly Victim[], node: FreeCapacity): boolean {
    const { job, rule } = this.#preemptor;
    return rule.permits(victims, Array<FreeCapacity>(job.spec.nodeCount).fill(node));
  }

  #asVictim(id: JobId): Victim | null {
    const cost = this.#pendingReleases.isLeaving(id) ? undefined : this.#plan.view.preemptionCosts.get(id);
    return cost === undefined ? null : this.#preemptor.rule.asVictim(cost);
  }

  #add(node: FreeCapacity): void {
    const victims = this.#findVictimsOn(node);
    if (victims === null) return;
    const victimsSince = victims.reduce((since, { job }) => Math.min(since, standsSince(job)), Infinity);
    const candidate = {
      node: node.record.id,
      traits: node.traits,
      victims,
      price: sumPrices(victims),
      victimsSince,
    };
    this.#byNode.set(candidate.node, candidate);
    this.#byPrice.set(candidate, candidate);
    this.#victimsSince = Math.min(this.#victimsSince, victimsSince);
  }

  #remove(node: NodeId): void {
    const candidate = this.#byNode.get(node);
    if (candidate !== undefined) this.#byPrice.delete(candidate);
    this.#byNode.delete(node);
  }

  #countChanges(): { readonly draft: number; readonly releases: number } {
    return { draft: this.#plan.draft.changed.length, releases: this.#pendingReleases.changed.length };
  }
}

/** Where the same victims free capacity on several nodes, each of these nodes costs only its share. */
function sortBySharedPrice(candidates: readonly Candidate[], nodeCount: number): readonly Candidate[] {
  const byVictims = Map.groupBy(candidates, ({ victims }) => victims.map(({ job }) => job.id).join(" "));
  const priced = [...byVictims.values()].flatMap((same) =>
    same.map((candidate) => ({ candidate, share: candidate.price / Math.min(nodeCount, same.length) })),
  );
  priced.sort((a, b) => a.share - b.share || byPrice(a.candidate, b.candidate));
  return priced.map(({ candidate }) => candidate);
}

export function sumPrices(victims: readonly Victim[]): number {
  return victims.reduce((sum, { price }) => sum + price, 0);
}

function byPrice(a: Candidate, b: Candidate): number {
  return a.price - b.price || (a.node < b.node ? -1 : a.node > b.node ? 1 : 0);
}
