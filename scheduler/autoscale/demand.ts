import { defined, given } from "../../model/defined.ts";
import { alternativesOf } from "../../model/job/alternatives.ts";
import {
  findPlan,
  isReserved,
  listChoices,
  recentTrouble,
  type Choice,
  type ChosenPlan,
} from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import { backOffUntil, type PoolPlan } from "../../model/pool/pool-plan.ts";
import { nodeId, type JobId, type NodeId, type PoolId } from "../../model/ids.ts";
import { activeAttempt, type JobRecord, type JobSpec } from "../../model/job/job.ts";
import { Draft, emptyNode } from "../placement/draft.ts";
import { firstObjection, isOpenTo } from "../placement/filters.ts";
import { countNodes, findPlacement, type Placement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { movingJobs } from "../preempt/move-up.ts";
import { QuotaHeadroom } from "../queue/quota-headroom.ts";
import { Queue } from "../queue/order.ts";
import { expectedNode, isOnItsWay, machineHeadroom, possibleNodes } from "../../state/cloud/expected-node.ts";
import { lagsAt } from "../../state/queue-order.ts";
import { allBranches } from "../../state/indexes/order-index.ts";
import { backoffUntil } from "../../state/interruption.ts";
import { nextAttempt } from "../../state/numbering.ts";
import { accessIn } from "../../state/reservation.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { listHeldNodes, type HeldNodes } from "../../state/held-nodes.ts";
import { mayFitNewMachine } from "../../model/job/disk-shortage.ts";
import {
  listAllParts,
  listPlanned,
  listTakings,
  placeJob,
  sortHardestFirst,
  splitReservation,
  type Reserved,
  packOnDraft,
} from "../placement/components.ts";
import { listLiveRecords } from "../../state/components.ts";
import { isSidecar, listComponents } from "../../model/job/components.ts";
import { isInShortage } from "./shortage.ts";

/** What the waiting jobs would start on. */
export interface Demand {
  /** Nodes and machines that a waiting job needs, each with one such job. */
  readonly needed: ReadonlyMap<NodeId, JobId>;
  /** Machines to ask for, one entry each. */
  readonly missing: readonly (Order & { readonly job: JobId })[];
  /** The jobs that will start on a machine that has not joined yet. */
  readonly awaiting: ReadonlySet<JobId>;
  /** The pools in which a job of several nodes waits. */
  readonly withGangs: ReadonlySet<PoolId>;
}

type Order = Pick<Machine, "pool" | "spot" | "choice">;

/**
 * Places the queue, in its order, on the nodes and the machines that are on their way. Where a gang does not fit, it adds
 * as many machines as the whole gang lacks in one choice, or none if its pool may not have that many. Reserved machines come first, then spot machines.
 *
 * It runs when the cycle can place nothing more, so each job that it places waits for a machine.
 */
export function demandOf(view: PlanView, now: number): Demand {
  const draft = new Draft(view);
  for (const job of view.jobsRetryingSpace()) draft.closeTightNodes(job);
  for (const machine of view.cloud.machines.values()) {
    const plan = findPlan(view.cloud.plans, machine);
    if (plan !== undefined && isOnItsWay(machine, view))
      draft.add(expectedNode(plan, machine.name, machine.spot));
  }
  const growth = new Growth(view, draft, now);
  const quotaHeadroom = new QuotaHeadroom(view);
  const needed = new Map<NodeId, JobId>();
  const awaiting = new Set<JobId>();
  const withGangs = new Set<PoolId>();
  const isExpected = (name: NodeId): boolean => draft.node(name)?.record !== view.nodes.get(name);

  const place = (job: JobRecord): boolean => {
    const { spec } = job;
    if (!quotaHeadroom.permitsAll(job, listTakings(view, job))) return false;
    if (spec.nodeCount > 1 || spec.sidecars) for (const { pool } of listComponents(spec)) withGangs.add(pool);
    const checkpoint = draft.checkpoint();
    const attempt = nextAttempt(view, job);
    const placement = placeJob(view, draft, job, attempt, quotaHeadroom.forPlacing(job));
    if (placement.kind === "waits") return growth.complete(job, placement.fits, () => place(job));
    const takings = listTakings(view, job, placement);
    if (!quotaHeadroom.permitsAll(job, takings)) {
      draft.rollback(checkpoint);
      return false;
    }
    for (const taking of takings) quotaHeadroom.take(taking.job, taking.gpus);
    const nodes = listAllParts(placement).map(({ node }) => node);
    for (const node of spec.sidecars ? growth.keepScarceFirst(nodes) : nodes) needed.set(node, job.id);
    if (nodes.some(isExpected)) awaiting.add(job.id);
    return true;
  };

  // A gang that leaves its nodes needs others in a moment, so their boot overlaps its grace period.
  for (const job of movingJobs(view)) {
    if (job.held !== undefined || isSidecar(job)) continue;
    for (const one of listLiveRecords(view, job)) {
      const parts = activeAttempt(one)?.parts ?? [];
      for (const { node } of parts) draft.release(node, one.id);
      quotaHeadroom.giveBack(one, parts.flatMap(({ gpus }) => gpus).length);
    }
    place(job);
  }

  const held = new Map(listHeldNodes(view, now).map((one) => [one.job.id, one]));
  const keep = ({ job, parts }: HeldNodes): void => {
    for (const one of splitReservation(view, job, parts)) keepFree(draft, one.job, one.parts);
    for (const { node } of parts) needed.set(node, job.id);
  };
  held.forEach(keep);

  const queue = new Queue(allBranches(view.indexedQueue()), lagsAt(view, now), accessIn(view));
  for (let job = queue.next(); job !== null; job = queue.next()) {
    const own = held.get(job.id);
    const reserved = own === undefined ? [] : splitReservation(view, job, own.parts);
    if (
      backoffUntil(job, now) !== null ||
      (own !== undefined && reserved.every((one) => areOpen(draft, one)))
    )
      continue;
    for (const { node, sidecar = job.id } of own?.parts ?? []) draft.release(node, sidecar);
    if (alternativesOf(job).some(place)) continue;
    if (own !== undefined) keep(own);
    queue.refuse();
  }
  const missing = growth.asked.flatMap(({ name, ...order }) => {
    const job = needed.get(name);
    return job === undefined ? [] : [{ ...order, job }];
  });
  return { needed, missing, awaiting, withGangs };
}

/** A reservation outlasts the loss or the drain of its nodes. Its job then needs others. */
function areOpen(draft: Draft, { job, parts }: Reserved): boolean {
  return parts.every(({ node }) => {
    const traits = draft.node(node)?.traits;
    return traits !== undefined && isOpenTo(traits, job);
  });
}

/** The tasks of an array that wait for a server try again together, but each holds a node only for seconds. */
const ORDER_AFTER_OUTAGE_MS = 60_000;

/** From when (Unix ms) the job may have machines ordered, if its back-off is for a server that is down; else null. */
export function ordersFrom({ state, history }: JobRecord): number | null {
  const outcome = history.at(-1)?.outcome;
  const isRemote = outcome?.kind === "retry" && outcome.cause.kind === "outage" && outcome.node === undefined;
  return isRemote && state.kind === "queued" && state.notBefore !== null
    ? state.notBefore + ORDER_AFTER_OUTAGE_MS
    : null;
}

function mayOrder(job: JobRecord, now: number): boolean {
  const waitMs = (ordersFrom(job) ?? 0) - now;
  // A longer wait comes from a clock that was set back.
  return mayFitNewMachine(job) && (waitMs <= 0 || waitMs > ORDER_AFTER_OUTAGE_MS);
}

/** Whether the components would fit on the draft together once their pools have the machines that are on their way, or may be ordered now. */
export function couldRent(
  view: PlanView,
  draft: Draft,
  components: readonly JobRecord[],
  now: number,
): boolean {
  const mayAsk = (chosen: ChosenPlan): boolean =>
    !isInShortage(chosen, defined({ choice: chosen.choice?.name }), now) &&
    [true, false].some(
      (spot) => isOpen(chosen, spot, now) && (spot ? chosen.spot : chosen.dedicated).most > 0,
    );
  const pools = new Set(components.map(({ spec }) => spec.pool));
  const plans = [...pools].flatMap((pool) => view.cloud.plans.get(pool) ?? []);
  const mayAskAll = plans.length === pools.size && plans.every((plan) => rankChoices(plan, now).some(mayAsk));
  if (!mayAskAll || !components.every(mayFitNewMachine)) return false;
  const coming = plans.flatMap((plan) => possibleNodes(plan, view)).map(emptyNode);
  return coming.length > 0 && packOnDraft(draft, components, coming) !== null;
}

/** Whether the mesh may ask for so many such machines of the pool now. */
export function isOpen(plan: PoolPlan, spot: boolean, now: number, count = 1): boolean {
  if (plan.paused === true || plan.listFailure !== undefined) return false;
  const { trouble, drained, leaving } = plan;
  const others = spot ? "dedicated" : "spot";
  const { until = 0, gangsUntil = 0 } = trouble ?? {};
  const isTroubled = Math.max(until, count > 1 ? gangsUntil : 0) > now && trouble?.only !== others;
  return leaving === undefined && drained === undefined && !isTroubled && backOffUntil(plan) <= now;
}

/**
 * The choices in the order in which they are tried: reservations, the others by preference, and those that have failed in turn.
 *
 * @param since Unix ms; earlier failures do not count, so that each job begins with the preferred choice
 */
export function rankChoices(plan: PoolPlan, now: number, since = 0): readonly ChosenPlan[] {
  // A trouble of the pool itself means that its provider does not answer.
  if (plan.choices?.length && (plan.trouble?.until ?? 0) > now) return [];
  const rank = (chosen: ChosenPlan): number => {
    if (isReserved(chosen) && isOpen(chosen, false, now)) return -1;
    const failedAt = Math.max(recentTrouble(chosen, now)?.at ?? 0, chosen.choice?.failures?.at ?? 0);
    return failedAt < since ? 0 : failedAt;
  };
  return listChoices(plan).toSorted((a, b) => rank(a) - rank(b));
}

/** The machines that the pools could still get. */
class Growth {
  readonly asked: (Order & { readonly name: NodeId })[] = [];
  readonly #view: PlanView;
  readonly #draft: Draft;
  readonly #now: number;
  #headroom = new Map<PoolId, { dedicated: number; spot: number }>();
  #isGrowing = false;

  constructor(view: PlanView, draft: Draft, now: number) {
    this.#view = view;
    this.#draft = draft;
    this.#now = now;
  }

  /** Adds the machines that the gang lacks, first in the choice that has most of it. @param fits nodes that it has */
  complete(job: JobRecord, fits: number, helps: () => boolean): boolean {
    const { spec } = job;
    if (spec.sidecars !== undefined) return this.#completeComponents(job, helps);
    const plan = this.#view.cloud.plans.get(spec.pool);
    if (this.#isGrowing || plan === undefined || !mayOrder(job, this.#now)) return false;
    const countIn = ({ name }: Choice): number =>
      countNodes(
        [...this.#draft.groups(job)].filter(
          ({ traits }) => traits.kind?.choice === name && firstObjection(traits, job) === null,
        ),
      );
    return rankChoices(plan, this.#now, job.submittedAt)
      .map((chosen) => ({ chosen, lacks: spec.nodeCount - (given(chosen.choice, countIn) ?? fits) }))
      .toSorted((a, b) => a.lacks - b.lacks)
      .some(({ chosen, lacks }) => lacks > 0 && this.#grow(chosen, lacks, spec, helps));
  }

  /**
   * Of the nodes of a job with components, those that it needs now. While a provider is short of its machines, it needs only
   * these. Else the machines of other pools would be ordered and kept for each vain try.
   */
  keepScarceFirst(nodes: readonly NodeId[]): readonly NodeId[] {
    const { plans, machines } = this.#view.cloud;
    const findOrder = (name: NodeId): Order | undefined =>
      machines.get(name) ?? this.asked.find((one) => one.name === name);
    const scarcePools = nodes.flatMap((name) => {
      const order = (machines.get(name)?.state.kind ?? "asked") === "asked" ? findOrder(name) : undefined;
      const plan = order && plans.get(order.pool);
      return plan && isInShortage(plan, order, this.#now) ? plan.pool : [];
    });
    return scarcePools.length === 0
      ? nodes
      : nodes.filter((name) => scarcePools.some((pool) => pool === findOrder(name)?.pool));
  }

  /** Adds machines for one component after another, each in its own pool, and takes all back unless the whole job fits. */
  #completeComponents(job: JobRecord, helps: () => boolean): boolean {
    if (this.#isGrowing) return false;
    const components = sortHardestFirst(listPlanned(this.#view, job));
    const [before, headroom] = [this.asked.length, new Map(this.#headroom)];
    const partCount = components.reduce((sum, { spec }) => sum + spec.nodeCount, 0);
    while (this.asked.length - before < partCount && this.#growForFirstWaiting(components))
      if (this.#withoutGrowth(helps)) return true;
    this.#takeBack(before);
    this.#headroom = headroom;
    return false;
  }

  #growForFirstWaiting(components: readonly JobRecord[]): boolean {
    const checkpoint = this.#draft.checkpoint();
    const place = (one: JobRecord): Placement => findPlacement(this.#draft, one);
    let hasGrown = false;
    for (const one of components) {
      const placement = place(one);
      if (placement.kind === "placed") continue;
      // Fewer machines than this component lacks may do, if all are packed otherwise.
      hasGrown =
        this.complete(one, placement.fits, () => place(one).kind === "placed") ||
        this.complete(one, one.spec.nodeCount - 1, () => true);
      break;
    }
    this.#draft.rollback(checkpoint);
    return hasGrown;
  }

  #withoutGrowth(helps: () => boolean): boolean {
    this.#isGrowing = true;
    const isEnough = helps();
    this.#isGrowing = false;
    return isEnough;
  }

  /** @param count how many of `asked` stay */
  #takeBack(count: number): void {
    for (const { name } of this.asked.splice(count)) this.#draft.remove(name);
  }

  /** Adds so many machines, and takes them back if that does not help. */
  #grow(plan: ChosenPlan, count: number, { pool, spot }: JobSpec, helps: () => boolean): boolean {
    const headroom = this.#headroom.get(pool) ?? machineHeadroom(plan, this.#view);
    const dedicated = spot === "only" || !isOpen(plan, false, this.#now, count) ? 0 : headroom.dedicated;
    const unreserved = isReserved(plan) ? Math.max(0, count - dedicated) : count;
    const spots =
      spot === "never" || !isOpen(plan, true, this.#now, count) ? 0 : Math.min(unreserved, headroom.spot);
    if (count - spots > dedicated) return false;
    const before = this.asked.length;
    for (let nth = 0; nth < count; nth += 1) this.#add(plan, nth < spots);
    const isEnough = this.#withoutGrowth(helps);
    if (isEnough)
      this.#headroom.set(pool, {
        dedicated: headroom.dedicated - (count - spots),
        spot: headroom.spot - spots,
      });
    else this.#takeBack(before);
    return isEnough;
  }

  #add(plan: ChosenPlan, spot: boolean): void {
    // No node has such a name. It comes after all others, so that free nodes are taken first.
    const name = nodeId(`~${String(this.asked.length).padStart(6, "0")}`);
    this.#draft.add(expectedNode(plan, name, spot));
    this.asked.push(defined({ name, pool: plan.pool, spot, choice: plan.choice?.name }));
  }
}
