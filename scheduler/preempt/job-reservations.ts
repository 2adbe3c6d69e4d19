import { priorityPoints, type JobRecord, type ReservedPart, type NodeShape } from "../model/job/job.ts";
import { runsUntil } from "../model/job/time-limits.ts";
import type { Draft } from "../placement/draft.ts";
import { firstObjection, isOpenTo } from "../placement/filters.ts";
import { findPlacement, type Placement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { demandOn, type Allocation } from "../state/capacity.ts";
import { areTogether, byDomain } from "../state/nodes/domains.ts";
import { ownerOf } from "../model/queueing/need.ts";
import { lendsUntil } from "../state/queue-order.ts";
import type { PlanView } from "../state/planning/what-if.ts";
import type { Traits, FreeCapacity } from "../state/planning/free-capacity.ts";
import { PendingReleases } from "./pending-releases.ts";
import { savedBy } from "./grace.ts";
import { PreemptionCandidates, type Planning } from "./candidates.ts";

/** The jobs that have to leave, and what the waiting job gets on each node afterwards. */
export interface JobReservation {
  readonly victims: readonly JobRecord[];
  readonly parts: readonly ReservedPart[];
  /**
   * When (Unix ms) the place should be free, or when the victims should have saved their work. Null where they have
   * to leave now.
   */
  readonly freeAt: number | null;
}

/** After this time in the queue, a job that needs much no longer lets smaller jobs go ahead. */
export const STARVATION_LIMIT_MS = 10 * 60_000;
/** How long a job without a limit is expected to run when it has just begun. */
const ASSUMED_RUN_MS = 10 * 60_000;

/** @param now Unix ms */
export function isStarving({ state }: JobRecord, now: number): boolean {
  return state.kind === "queued" && now - state.since >= STARVATION_LIMIT_MS;
}

/**
 * The places that the scheduler keeps for queued jobs until other jobs have left. Whatever is free of such a place is
 * taken on the draft of the cycle, so that no job that is served later gets it.
 */
export class JobReservations {
  readonly #plan: Planning;
  readonly #view: PlanView;
  readonly #draft: Draft;
  readonly #now: number;
  readonly #pendingReleases: PendingReleases;
  readonly #offers = new Map<string, PreemptionCandidates>();
  /** Jobs that wait until others have ended by themselves. */
  readonly #waiting: {
    readonly job: JobRecord;
    readonly parts: readonly ReservedPart[];
    readonly freeAt: number;
  }[] = [];

  /** @param leaving jobs whose attempts this cycle has already ended */
  constructor(plan: Planning, leaving: Iterable<JobRecord>) {
    this.#plan = plan;
    this.#view = plan.view;
    this.#draft = plan.draft;
    this.#now = plan.now;
    this.#pendingReleases = new PendingReleases([...leaving, ...plan.view.endingJobs()]);
  }

  /**
   * Finds a place for a job that does not fit, and takes it on the draft at once. Returns `kept` where the place that
   * an earlier cycle gave the job is still right, and null where the job has to wait without a place.
   */
  of(job: JobRecord): JobReservation | "kept" | null {
    if (job.state.kind !== "queued") return null;
    const { room: reserved = [], roomFreeAt = null } = job.state;
    const ends = this.#endsOf(job, reserved);
    const [end = Infinity] = ends;
    // All jobs that still hold a part of the place are already leaving.
    if (end <= this.#now) {
      this.#take(job, reserved, null);
      return "kept";
    }
    const made = this.#make(job);
    if (made !== null) return isSame(made, reserved, roomFreeAt) ? "kept" : made;
    if (roomFreeAt === null) return this.#mayWait(job) ? this.#wait(job) : null;
    // A new estimate alone is no reason to write a new entry to the log.
    const isGood = end < Infinity && roomFreeAt > this.#now;
    const muchEarlier = isGood ? roomFreeAt - STARVATION_LIMIT_MS : Infinity;
    const hopedFor = ends[this.#freeBeside(job, reserved)] ?? this.#now;
    const other = hopedFor <= muchEarlier ? this.#wait(job, muchEarlier) : null;
    if (other !== null || !isGood) return other;
    this.#take(job, reserved, roomFreeAt);
    return "kept";
  }

  /**
   * The place that costs the least lost work, without victims that could as well stay. Takes it on the draft at once.
   * Returns null where jobs of lower priority do not free enough capacity.
   */
  #make(job: JobRecord): JobReservation | null {
    const { pool, priority, shape } = job.spec;
    if (Math.min(...this.#view.pointsIn(pool)) >= priorityPoints(priority)) return null;

    const chosen = this.#offersFor(job).cheapest(job);
    if (chosen === null) return null;
    const nodes = chosen.flatMap(({ node }) => this.#draft.node(node) ?? []).toSorted(byName);
    const all = new Map(chosen.flatMap(({ victims }) => victims.map((victim) => [victim.job.id, victim])));
    const victims = this.#pendingReleases
      .needed(nodes, shape, [...all.values()])
      .map((victim) => victim.job)
      .toSorted((a, b) => a.id - b.id);
    const parts = nodes.map(({ record }) => ({ node: record.id, ...demandOn(shape, record) }));
    if (!this.#mayTake(job, parts)) return null;
    const preemptionCosts = victims.flatMap(({ id }) => this.#view.preemptionCosts.get(id) ?? []);
    const freeAt = savedBy(job, preemptionCosts, this.#plan);
    const leaving = freeAt === null ? victims : [];
    for (const victim of leaving) this.#pendingReleases.leave(victim);
    this.#take(job, parts, freeAt);
    return { victims: leaving, parts, freeAt };
  }

  /**
   * Whether the scheduler keeps a place for the job until others have ended. Without one, smaller jobs would go ahead
   * of it for ever. As in EASY backfilling, only one job of each pool has such a place.
   */
  #mayWait(job: JobRecord): boolean {
    const isFirst = this.#waiting.every((other) => other.job.spec.pool !== job.spec.pool);
    return isFirst && isStarving(job, this.#now);
  }

  /** The places that become free first. Returns null where there are not enough of them before `by` (Unix ms). */
  #wait(job: JobRecord, by = Infinity): JobReservation | null {
    const { nodeCount, shape, sameLabel } = job.spec;
    const places: { readonly node: FreeCapacity; readonly traits: Traits; readonly freeAt: number }[] = [];
    for (const group of this.#draft.groups(job.spec)) {
      if (!isOpenTo(group.traits, job)) continue;
      for (const node of group.nodes()) {
        const freeAt = this.#freeAt(node, shape);
        if (freeAt !== null) places.push({ node, traits: group.traits, freeAt });
      }
    }
    places.sort((a, b) => a.freeAt - b.freeAt || byName(a.node, b.node));
    const [first] = byDomain(places, sameLabel)
      .filter(({ length }) => length >= nodeCount)
      .map((domain) => domain.slice(0, nodeCount))
      .toSorted((a, b) => (a.at(-1)?.freeAt ?? 0) - (b.at(-1)?.freeAt ?? 0));
    if (first === undefined) return null;
    const nodes = first.map(({ node }) => node).toSorted(byName);
    const parts = nodes.map(({ record }) => ({ node: record.id, ...demandOn(shape, record) }));
    const freeAt = Math.max(...first.map((place) => place.freeAt));
    if (freeAt > by || !this.#mayTake(job, parts)) return null;
    this.#take(job, parts, freeAt);
    return { victims: [], parts, freeAt };
  }

  /**
   * Places a short job where places are kept for jobs that wait for others to end. The short job must end before
   * those places are needed, unless they are lent to it.
   */
  backfill(job: JobRecord, attempt: number): Placement {
    const endsAt = this.#now + (job.spec.maxRunSeconds ?? Infinity) * 1_000;
    const reservations = this.#waiting.filter(
      ({ job: waiting, freeAt }) => endsAt <= freeAt || this.#lends(waiting, job),
    );
    if (reservations.length === 0) return { kind: "waits", fits: 0 };
    const checkpoint = this.#draft.checkpoint();
    for (const { job: waiting, parts } of reservations) {
      for (const { node } of parts) this.#draft.release(node, waiting.id);
    }
    const placement = findPlacement(this.#draft, job, attempt, this.#plan.quotaHeadroom.forPlacing(job));
    if (placement.kind === "waits") this.#draft.rollback(checkpoint);
    else for (const { job: waiting, parts } of reservations) keepFree(this.#draft, waiting, parts);
    return placement;
  }

  /**
   * Whether a waiting job lets another one of its owner have its place. Without time limits nobody can promise to end in
   * time, and the place might stand half empty for weeks.
   */
  #lends(waiting: JobRecord, job: JobRecord): boolean {
    const { maxRunSeconds, pool, priority } = job.spec;
    if (maxRunSeconds !== undefined || ownerOf(waiting) !== ownerOf(job)) return false;
    const mayPreempt = Math.min(...this.#view.pointsIn(pool)) < priorityPoints(priority);
    return !mayPreempt && job.queuedFrom < (lendsUntil(this.#view, waiting) ?? 0);
  }

  /**
   * When (Unix ms) each part of the place should be free, the latest first. Empty where the job cannot have this
   * place.
   */
  #endsOf(job: JobRecord, reserved: readonly ReservedPart[]): readonly number[] {
    const ends = reserved.flatMap(({ node: name }) => {
      const node = this.#draft.node(name);
      const isOpen = node !== undefined && isOpenTo(node.traits, job);
      return isOpen ? (this.#freeAt(node, job.spec.shape) ?? []) : [];
    });
    const nodes = reserved.flatMap(({ node }) => this.#draft.node(node) ?? []);
    const isWhole =
      ends.length === job.spec.nodeCount &&
      areTogether(nodes, job.spec.sameLabel) &&
      this.#mayTake(job, reserved);
    return isWhole ? ends.toSorted((a, b) => b - a) : [];
  }

  /** How many other nodes, outside the place, would take a part of the job now. */
  #freeBeside(job: JobRecord, reserved: readonly ReservedPart[]): number {
    const fits = ({ traits }: Pick<FreeCapacity, "traits">): boolean => firstObjection(traits, job) === null;
    const own = reserved.flatMap(({ node }) => this.#draft.node(node) ?? []).filter(fits);
    const groups = [...this.#draft.groups(job.spec)].filter(fits);
    return groups.reduce((sum, { size }) => sum + size, 0) - own.length;
  }

  /**
   * When (Unix ms) the node should have capacity for this shape. Null where the node is too small, or what becomes free
   * is promised to others.
   */
  #freeAt(node: FreeCapacity, shape: NodeShape): number | null {
    const ends = this.#pendingReleases
      .staying(node)
      .filter(isPlaced)
      .map(({ job }) => ({ job, at: expectedEnd(this.#view.liveJob(job), this.#now) }))
      .toSorted((a, b) => a.at - b.at);
    for (let count = 0; count <= ends.length; count++) {
      const gone = ends.slice(0, count).map(({ job }) => job);
      if (this.#pendingReleases.makePlace(node, shape, gone)) return ends[count - 1]?.at ?? this.#now;
    }
    return null;
  }

  /**
   * The offers for jobs of one user and workspace. `PreemptionCandidates` relies on the order of their time in the queue. Where a
   * newer job came first because it needs less, an older one may preempt more, and gets offers of its own.
   */
  #offersFor(job: JobRecord): PreemptionCandidates {
    const { pool, priority, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, workspace, alternatives } =
      job.spec;
    // How late a job stands in the queue depends on the pool that it prefers.
    const nodes = [pool, shape, gpu, spot, nodeLabels, nodeNames, sameLabel, alternatives?.[0]?.pool];
    const key = JSON.stringify([nodes, priority, workspace, job.submittedBy]);
    const known = this.#offers.get(key);
    const offers =
      known?.isFor(job) === true ? known : new PreemptionCandidates(job, this.#plan, this.#pendingReleases);
    this.#offers.set(key, offers);
    return offers;
  }

  #mayTake(job: JobRecord, parts: readonly ReservedPart[]): boolean {
    return this.#plan.quotaHeadroom.permits(job, gpusOf(parts));
  }

  #take(job: JobRecord, parts: readonly ReservedPart[], freeAt: number | null): void {
    this.#pendingReleases.owe(keepFree(this.#draft, job, parts));
    this.#plan.quotaHeadroom.take(job, gpusOf(parts));
    if (freeAt !== null && freeAt > this.#now) this.#waiting.push({ job, parts, freeAt });
  }
}

function isSame(
  { parts, freeAt }: JobReservation,
  reserved: readonly ReservedPart[],
  roomFreeAt: number | null,
): boolean {
  return freeAt !== null && freeAt === roomFreeAt && JSON.stringify(parts) === JSON.stringify(reserved);
}

/** False for an allocation that only reserves capacity for a queued job. */
function isPlaced({ attempt }: Allocation): boolean {
  return attempt > 0;
}

/**
 * When (Unix ms) a job should end: at its limit, if it has one. Without a limit it is expected to run for as long
 * again as it has run. A job that has not started is never near its end, because its expected end moves on with
 * `now`.
 */
function expectedEnd(job: JobRecord | undefined, now: number): number {
  const until = job === undefined ? null : runsUntil(job);
  const ranMs = job?.state.kind === "running" ? now - job.state.startedAt : 0;
  return until ?? now + Math.max(ranMs, ASSUMED_RUN_MS, (job?.spec.maxRunSeconds ?? 0) * 1_000);
}

/** Whole nodes may have more GPUs than the job asks for, and more than its workspace may have. */
function gpusOf(parts: readonly ReservedPart[]): number {
  return parts.reduce((sum, { gpus }) => sum + gpus, 0);
}

function byName(a: FreeCapacity, b: FreeCapacity): number {
  return a.record.id < b.record.id ? -1 : 1;
}
