import { demandOf, type Demand } from "../autoscale/demand.ts";
import type { JobId, NodeId, PoolId } from "../../model/ids.ts";
import { alternativesOf } from "../../model/job/alternatives.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import { activeAttempt, type JobRecord, type ReservedPart } from "../../model/job/job.ts";
import { byName } from "../preempt/planning.ts";
import { Draft } from "../placement/draft.ts";
import { firstObjection, isOpenTo } from "../placement/filters.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { orderGang } from "../placement/near-checkpoint.ts";
import { Queue } from "../queue/order.ts";
import { QuotaHeadroom } from "../queue/quota-headroom.ts";
import { isLargeEnough } from "../../state/capacity.ts";
import { lagsAt } from "../../state/queue-order.ts";
import type { JobClass } from "../../state/indexes/job-index.ts";
import { allBranches, representatives } from "../../state/indexes/order-index.ts";
import { backoffUntil } from "../../state/interruption.ts";
import { areTogether } from "../../state/nodes/domains.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { accessIn } from "../../state/reservation.ts";
import { findJobsNearLimit, findLeavingJobs, type LeavingJob } from "./leaving-jobs.ts";
import { listPlanned, listTakings, placeJob, placeJobInReservation } from "../placement/components.ts";

/** The nodes on which a job's next attempt will probably start. */
export interface NextNodes {
  /** With the spec of the alternative by which it would start. */
  readonly job: JobRecord;
  /** By the index of the part. Null where the node of a part is too uncertain. */
  readonly nodes: readonly (NodeId | null)[];
  /** The scheduler keeps these nodes for it (`state.room` or `destinationOf`), so they may use its registry credentials. */
  readonly isReserved: boolean;
}

/** At most this many queued jobs of a pool are tried, besides those that have a reservation or leave their nodes. */
export const TURNS_PER_POOL_MAX = 16;
/** A guess counts on the time limits of at most this many further jobs. */
const LIMITS_PER_TURN_MAX = 8;

/**
 * Places the head of the queue as if the jobs that are paused, ending or being drained had left. A job that does not
 * fit may also count on time limits that are near. Failing that, it gets the free nodes of its reservation, or the only
 * nodes that could ever take it. The most urgent first.
 *
 * @param now Unix ms
 */
export function guessNextNodes(view: PlanView, now: number): readonly NextNodes[] {
  const draft = new Draft(view, now);
  const leaving = findLeavingJobs(view, draft, now);
  const hasQueue = allBranches(view.indexedQueue()).length > 0;
  if (!hasQueue && leaving.every(({ requeued }) => requeued === null)) return [];
  return new Guesses(view, draft, now).make(leaving);
}

class Guesses {
  readonly #view: PlanView;
  readonly #draft: Draft;
  readonly #now: number;
  readonly #quotaHeadroom: QuotaHeadroom;
  readonly #guesses = new Map<JobId, NextNodes>();
  /** The nodes of all guesses. */
  readonly #claimed = new Set<NodeId>();
  /** The jobs near their time limit that still hold their nodes on the draft, the earliest first. */
  readonly #nearLimit: Set<JobRecord>;
  #demand: Demand | undefined;

  constructor(view: PlanView, draft: Draft, now: number) {
    this.#view = view;
    this.#draft = draft;
    this.#now = now;
    this.#quotaHeadroom = new QuotaHeadroom(view);
    this.#nearLimit = new Set(findJobsNearLimit(view, now));
  }

  make(leaving: readonly LeavingJob[]): readonly NextNodes[] {
    for (const { job } of leaving) this.#release(job);
    const requeued = leaving.flatMap((one) => one.requeued ?? []);
    // Victims leave for these jobs, wherever they stand in the queue.
    const coming = [...representatives(this.#view.indexedQueue()), ...requeued].filter(isComing);
    for (const job of coming) if (this.#isAllowed(job) && !this.#place(job)) this.#keepReservation(job);
    const waiting = this.#placeQueue(requeued.filter((job) => !isComing(job)));
    for (const job of waiting) if (job.spec.sidecars === undefined) this.#guessOnlyNodes(job);
    return [...this.#guesses.values()];
  }

  /** Returns the jobs that had a turn and do not fit. */
  #placeQueue(requeued: readonly JobRecord[]): readonly JobRecord[] {
    const view = this.#view;
    const branches = [...allBranches(view.indexedQueue()), ...requeued.map(classOfRequeued)];
    const queue = new Queue(branches, lagsAt(view, this.#now), accessIn(view));
    const queued = representatives(view.indexedQueue());
    const turnsLeft = new Map<PoolId, number>(queued.map(({ spec }) => [spec.pool, TURNS_PER_POOL_MAX]));
    // These jobs have a turn wherever they stand.
    const reserving = queued.filter((job) => reservationOf(job).length > 0 && !isComing(job));
    const owed = new Set([...requeued, ...reserving].map(({ id }) => id));
    const waiting: JobRecord[] = [];
    while (turnsLeft.size > 0 || owed.size > 0) {
      const job = queue.next();
      if (job === null) break;
      const isOwed = owed.delete(job.id);
      if (isComing(job) || backoffUntil(job, this.#now) !== null) continue;
      const ways = alternativesOf(job).filter((by) => this.#isAllowed(by));
      if (ways.length === 0) {
        queue.pass();
        continue;
      }
      const hasTurn = takeTurn(turnsLeft, job.spec.pool) || isOwed;
      if (hasTurn && ways.some((by) => this.#place(by))) continue;
      if (hasTurn && this.#placeAfterLimits(ways)) continue;
      if (hasTurn && !this.#keepReservation(job)) waiting.push(job);
      queue.refuse();
    }
    return waiting;
  }

  /** Lets jobs reach their time limit, one after another, until one of the alternatives fits. */
  #placeAfterLimits(ways: readonly JobRecord[]): boolean {
    const checkpoint = this.#draft.checkpoint();
    const pools = new Set(ways.map(({ spec }) => spec.pool));
    const ended: JobRecord[] = [];
    const candidates = this.#nearLimit.values().filter(({ spec }) => pools.has(spec.pool));
    for (const job of candidates.take(LIMITS_PER_TURN_MAX)) {
      this.#release(job);
      ended.push(job);
      if (!ways.some((by) => this.#place(by))) continue;
      for (const one of ended) this.#nearLimit.delete(one);
      return true;
    }
    this.#draft.rollback(checkpoint);
    return false;
  }

  /** Otherwise a later job would count on their time limits, although the nodes are reserved. */
  #releaseNearLimitOn(nodes: ReadonlySet<NodeId>): void {
    for (const job of this.#nearLimit) {
      if (activeAttempt(job)?.parts.some(({ node }) => nodes.has(node)) !== true) continue;
      this.#release(job);
      this.#nearLimit.delete(job);
    }
  }

  #release(job: JobRecord): void {
    for (const { node } of activeAttempt(job)?.parts ?? []) this.#draft.release(node, job.id);
  }

  /** A job that leaves its nodes has its quota already. */
  #isAllowed(job: JobRecord): boolean {
    return this.#isLeaving(job) || this.#quotaHeadroom.permitsAll(job, listTakings(this.#view, job));
  }

  #isLeaving({ id }: JobRecord): boolean {
    return this.#view.liveJob(id)?.state.kind !== "queued";
  }

  #place(job: JobRecord): boolean {
    const [view, attempt] = [this.#view, job.attempts + 1];
    const inReservation = placeJobInReservation(view, this.#draft, job, attempt);
    const isReserved = inReservation.kind === "placed";
    const placement = isReserved ? inReservation : placeJob(view, this.#draft, job, attempt);
    if (placement.kind === "waits") return false;
    for (const { job: one, gpus, parts } of listTakings(view, job, placement)) {
      if (!this.#isLeaving(job)) this.#quotaHeadroom.take(one, gpus);
      this.#add({ job: one, nodes: parts.map(({ node }) => node), isReserved });
    }
    return true;
  }

  /**
   * Guesses the reserved nodes that are free: the scheduler exchanges the others when any job ends earlier. False if
   * none is.
   */
  #keepReservation(job: JobRecord): boolean {
    if (job.spec.sidecars !== undefined)
      return listPlanned(this.#view, job).filter((one) => this.#keepReservation(one)).length > 0;
    const parts = reservationOf(job);
    this.#releaseNearLimitOn(new Set(parts.map(({ node }) => node)));
    const reserved = parts.flatMap(({ node }) => this.#draft.node(node) ?? []);
    const gang = orderGang(this.#draft, job, reserved);
    const nodes = gang.map(({ record, traits }) => (firstObjection(traits, job) === null ? record.id : null));
    keepFree(this.#draft, job, parts);
    const isKnown = nodes.length === job.spec.nodeCount && nodes.some((node) => node !== null);
    if (isKnown) this.#add({ job, nodes, isReserved: true });
    return isKnown;
  }

  /** Guesses busy nodes if the job can go to no others, and no other guess counts on them. */
  #guessOnlyNodes(job: JobRecord): void {
    const ways = alternativesOf(job).map((by) => ({ by, nodes: this.#findPossibleNodes(by) }));
    const [way, other] = ways.filter(({ by, nodes }) => nodes.length >= by.spec.nodeCount);
    if (way === undefined || other !== undefined) return;
    const { by, nodes: possible } = way;
    if (possible.length > by.spec.nodeCount || !areTogether(possible, by.spec.sameLabel)) return;
    if (possible.some(({ record }) => this.#claimed.has(record.id))) return;
    if (!this.#isAllowed(by) || this.#awaitsMachine(job)) return;
    const gang = orderGang(this.#draft, by, possible.toSorted(byName));
    const nodes = gang.map(({ record }) => record.id);
    const isReserved = nodes.every((id) => reservationOf(by).some(({ node }) => node === id));
    this.#add({ job: by, nodes, isReserved });
  }

  /** The nodes that would take a part if they were empty: at most one more than the job needs. */
  #findPossibleNodes(job: JobRecord): readonly FreeCapacity[] {
    return Iterator.from(this.#draft.groups(job))
      .filter(({ traits }) => isOpenTo(traits, job))
      .flatMap((group) => group.nodes())
      .filter(({ record }) => isLargeEnough(record, job.spec.shape))
      .take(job.spec.nodeCount + 1)
      .toArray();
  }

  #awaitsMachine({ id, spec }: JobRecord): boolean {
    if (!this.#view.cloud.plans.has(spec.pool)) return false;
    this.#demand ??= demandOf(this.#view, this.#now);
    return this.#demand.awaiting.has(id);
  }

  #add(guess: NextNodes): void {
    const { id, spec } = guess.job;
    const job = { ...(this.#view.liveJob(id) ?? guess.job), spec };
    this.#guesses.set(id, { ...guess, job });
    for (const node of guess.nodes) if (node !== null) this.#claimed.add(node);
  }
}

/** False if the pool has no turn left. A pool leaves the map with its last turn. */
function takeTurn(turnsLeft: Map<PoolId, number>, pool: PoolId): boolean {
  const left = turnsLeft.get(pool) ?? 0;
  if (left > 1) turnsLeft.set(pool, left - 1);
  else turnsLeft.delete(pool);
  return left > 0;
}

function reservationOf({ state }: JobRecord): readonly ReservedPart[] {
  return state.kind === "queued" ? (state.room ?? []) : [];
}

/** The job starts in its reservation as soon as the jobs that were told to leave have left. */
function isComing(job: JobRecord): boolean {
  return findReservation(job)?.kind === "immediate";
}

function classOfRequeued(job: JobRecord): JobClass {
  const request = `requeued job ${job.id}`;
  return { priority: job.spec.priority, request, jobs: () => [job] };
}
