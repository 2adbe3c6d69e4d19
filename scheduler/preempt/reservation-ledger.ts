import type { JobId } from "../model/ids.ts";
import type { JobReservation } from "../model/job/job-reservation.ts";
import type { JobRecord, ReservedPart } from "../model/job/job.ts";
import { isReturning } from "../model/job/short-job.ts";
import type { Placement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { listHeldParts } from "../state/last-preemption.ts";
import { PendingReleases } from "./pending-releases.ts";
import { isInFairPool, type Planning } from "./planning.ts";
import { holdingOf, type Holding } from "./shares.ts";

/** A job with a future reservation, which others may backfill until `freeAt` (Unix ms). */
export interface Lender {
  readonly job: JobRecord;
  readonly parts: readonly ReservedPart[];
  readonly freeAt: number;
}

/**
 * Books the reservations of one plan, and decides nothing. The free part of a reservation is taken on the draft, and
 * the rest is promised in `pendingReleases`. So no job that is served later gets either.
 */
export class ReservationLedger {
  readonly pendingReleases = new PendingReleases();
  readonly #plan: Planning;
  readonly #lenders: Lender[] = [];
  readonly #startingNext = new Set<JobId>();

  constructor(plan: Planning) {
    this.#plan = plan;
  }

  /** The future reservations so far, in the order of the queue. */
  get lenders(): readonly Lender[] {
    return this.#lenders;
  }

  /** Whether the job, in a fair pool, is sure to start on its reservation. A later reservation there waits for its end. */
  startsNext(job: JobId): boolean {
    return this.#startingNext.has(job);
  }

  isWithinQuota(job: JobRecord, parts: readonly ReservedPart[]): boolean {
    return this.#plan.quotaHeadroom.permits(job, countGpus(parts));
  }

  /** Every reservation counts against the job's quotas. Only an immediate one counts towards its user's share. */
  book(job: JobRecord, reservation: JobReservation): void {
    const { kind, parts } = reservation;
    const startsNext = kind === "immediate" ? isInFairPool(this.#plan, job) : isReturning(job);
    this.#keep(job, parts, { startsNext });
    this.#plan.quotaHeadroom.take(job, countGpus(parts));
    if (kind === "immediate") this.#countShare(job, holdingOf(job, parts), 1);
    else if (reservation.freeAt > this.#plan.now)
      this.#lenders.push({ job, parts, freeAt: reservation.freeAt });
  }

  /** Books a reservation that lies on those of the lenders. The job comes first, and the lenders keep the rest. */
  bookAhead(lenders: readonly Lender[], job: JobRecord, reservation: JobReservation): void {
    this.#open(lenders);
    this.book(job, reservation);
    for (const lender of lenders) this.#keep(lender.job, lender.parts, { startsNext: false });
  }

  /** Undoes `book` for an immediate reservation. */
  cancel(job: JobRecord, parts: readonly ReservedPart[]): void {
    for (const { node } of parts) this.#plan.draft.release(node, job.id);
    this.pendingReleases.forgive(job.id, parts);
    this.#plan.quotaHeadroom.giveBack(job, countGpus(parts));
    this.#countShare(job, holdingOf(job, parts), -1);
  }

  /** Notes that the job leaves its nodes. With a destination, it keeps its user's share. */
  leave(job: JobRecord, destination?: readonly ReservedPart[]): void {
    this.pendingReleases.leave(job);
    if (destination === undefined) this.#countShare(job, holdingOf(job), -1);
    else this.#keep(job, destination, { startsNext: true });
  }

  /** Keeps the nodes of a short job's victim while it leaves them. Once it is queued, it has a future reservation. */
  keepForReturn(job: JobRecord): void {
    this.#keep(job, listHeldParts(job), { startsNext: true });
  }

  /** Calls `place` while the lenders' GPUs are free on the draft. The lenders keep those that it leaves. */
  lend(lenders: readonly Lender[], place: () => Placement): Placement {
    const { draft } = this.#plan;
    const checkpoint = draft.checkpoint();
    this.#open(lenders);
    const placement = place();
    if (placement.kind === "waits") draft.rollback(checkpoint);
    else for (const { job, parts } of lenders) keepFree(draft, job, parts);
    return placement;
  }

  #open(lenders: readonly Lender[]): void {
    for (const { job, parts } of lenders)
      for (const { node } of parts) this.#plan.draft.release(node, job.id);
  }

  #keep(job: JobRecord, parts: readonly ReservedPart[], { startsNext }: { startsNext: boolean }): void {
    const isLeaving = (other: JobId): boolean => this.pendingReleases.isLeaving(other);
    const missing = keepFree(this.#plan.draft, job, parts, startsNext ? isLeaving : undefined);
    this.pendingReleases.owe(job.id, missing);
    if (startsNext) this.#startingNext.add(job.id);
  }

  #countShare(job: JobRecord, change: Holding, sign: 1 | -1): void {
    if (isInFairPool(this.#plan, job)) this.#plan.shares.count(job, change, sign);
  }
}

/** Whole nodes may have more GPUs than the job asks for, and more than its workspace may have. */
function countGpus(parts: readonly ReservedPart[]): number {
  return parts.reduce((sum, { gpus }) => sum + gpus, 0);
}
