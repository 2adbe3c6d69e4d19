import type { JobId, PoolId } from "../../model/ids.ts";
import type {
  FutureReservation,
  JobReservation,
  ReturnReservation,
} from "../../model/job/job-reservation.ts";
import type { JobRecord, ReservedPart } from "../../model/job/job.ts";
import type { Placement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { listHeldParts } from "../../state/last-preemption.ts";
import { PendingReleases, type Victim } from "./pending-releases.ts";
import { isInFairPool, type Planning } from "./planning.ts";
import { holdingOf, type Holding, requestedBy } from "./shares.ts";
import { splitReservation, type Reserved } from "../placement/components.ts";
import { listLiveRecords } from "../../state/components.ts";

/** A reservation that others may backfill, with its job. Each component of a job is a lender of its own. */
export type Lender = (FutureReservation | ReturnReservation) & { readonly job: JobRecord };

/**
 * Books the reservations of one plan, and decides nothing. The free part of a reservation is taken on the draft, and
 * the rest is promised in `pendingReleases`. So no job that is served later gets either.
 */
export class ReservationLedger {
  readonly pendingReleases = new PendingReleases();
  readonly #plan: Planning;
  #lenders: Lender[] = [];
  readonly #startingNext = new Set<JobId>();
  readonly #poolsWithComingReturn = new Set<PoolId>();

  constructor(plan: Planning) {
    this.#plan = plan;
  }

  /** In the order in which they get free GPUs: the returns, and then the others as they stand in the queue. */
  get lenders(): readonly Lender[] {
    return this.#lenders;
  }

  /** Whether the job, in a fair pool, is sure to start on its reservation. A later reservation there waits for its end. */
  startsNext(job: JobId): boolean {
    return this.#startingNext.has(job);
  }

  isWithinQuota(job: JobRecord, parts: readonly ReservedPart[]): boolean {
    const takings = splitReservation(this.#plan.view, job, parts).map((one) => ({
      ...one,
      gpus: countGpus(one.parts),
    }));
    return this.#plan.quotaHeadroom.permitsAll(job, takings);
  }

  /**
   * Plans the reservations of components on top of each other, and then takes all of them back. So they are booked only together.
   *
   * @param choose the parts of one component, and the jobs that must leave for it; null if it gets none
   * @returns null unless each component has got parts
   */
  suppose<Choice extends Pick<Reserved, "parts"> & { readonly victims?: readonly Victim[] }>(
    components: readonly JobRecord[],
    choose: (component: JobRecord) => Choice | null,
  ): readonly (Choice & Reserved)[] | null {
    const { view, draft, shares } = this.#plan;
    const checkpoint = draft.checkpoint();
    const undo = [this.pendingReleases.checkpoint(), shares.checkpoint()];
    // Shares are compared with that of the whole job.
    for (const job of components) this.#countShare(job, requestedBy(job), 1);
    const chosen: (Choice & Reserved)[] = [];
    for (const job of components) {
      this.#countShare(job, requestedBy(job), -1);
      const choice = choose(job);
      if (choice === null) break;
      for (const victim of choice.victims ?? [])
        for (const one of listLiveRecords(view, victim.job)) this.leave(one);
      this.#keep(job, choice.parts);
      this.#countShare(job, holdingOf(job, choice.parts), 1);
      chosen.push({ ...choice, job });
    }
    draft.rollback(checkpoint);
    for (const rollback of undo) rollback();
    return chosen.length === components.length ? chosen : null;
  }

  /** Every reservation counts against the job's quotas. Only an immediate one counts towards its user's share. */
  book(whole: JobRecord, reservation: JobReservation): void {
    for (const { job, parts } of this.#split(whole, reservation))
      this.#bookOne(job, { ...reservation, parts });
  }

  #bookOne(job: JobRecord, reservation: JobReservation): void {
    const { kind, parts } = reservation;
    if (kind !== "future" && isInFairPool(this.#plan, job)) this.#startingNext.add(job.id);
    this.#keep(job, parts);
    this.#plan.quotaHeadroom.take(job, countGpus(parts));
    if (kind === "immediate") this.#countShare(job, holdingOf(job, parts), 1);
    else if (kind === "return") this.#lenders.unshift({ ...reservation, job });
    else if (reservation.freeAt > this.#plan.now) this.#lenders.push({ ...reservation, job });
  }

  /** Books a reservation that lies on those of the lenders. The job comes first, and the lenders keep the rest. */
  bookAhead(lenders: readonly Lender[], job: JobRecord, reservation: JobReservation): void {
    this.#open(lenders);
    this.book(job, reservation);
    for (const lender of lenders) this.#keep(lender.job, lender.parts);
  }

  /** Undoes `book`. */
  cancel(whole: JobRecord, reservation: JobReservation): void {
    for (const { job, parts } of this.#split(whole, reservation))
      this.#cancelOne(job, reservation.kind, parts);
  }

  #cancelOne(job: JobRecord, kind: JobReservation["kind"], parts: readonly ReservedPart[]): void {
    for (const { node } of parts) this.#plan.draft.release(node, job.id);
    this.pendingReleases.forgive(job.id, parts);
    this.#plan.quotaHeadroom.giveBack(job, countGpus(parts));
    if (kind === "immediate") this.#countShare(job, holdingOf(job, parts), -1);
    else this.#lenders = this.#lenders.filter((lender) => lender.job.id !== job.id);
  }

  /** Notes that the job leaves its nodes. With a destination, it keeps its user's share. */
  leave(job: JobRecord, destination?: readonly ReservedPart[]): void {
    this.pendingReleases.leave(job);
    if (destination === undefined) return this.#countShare(job, holdingOf(job), -1);
    this.#startingNext.add(job.id);
    this.#keep(job, destination);
  }

  /** Keeps the nodes of a short job's victim while it leaves them. Only once it is queued can others backfill them. */
  keepForReturn(job: JobRecord): void {
    this.#startingNext.add(job.id);
    this.#keep(job, listHeldParts(job));
    this.#poolsWithComingReturn.add(job.spec.pool);
  }

  /** Whether the victim of a short job is just leaving its nodes in this pool. */
  hasComingReturn(pool: PoolId): boolean {
    return this.#poolsWithComingReturn.has(pool);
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

  #split(job: JobRecord, { parts }: JobReservation): readonly Reserved[] {
    return splitReservation(this.#plan.view, job, parts);
  }

  #open(lenders: readonly Lender[]): void {
    for (const { job, parts } of lenders)
      for (const { node } of parts) this.#plan.draft.release(node, job.id);
  }

  #keep(job: JobRecord, parts: readonly ReservedPart[]): void {
    const isLeaving = (other: JobId): boolean => this.pendingReleases.isLeaving(other);
    const missing = keepFree(this.#plan.draft, job, parts, this.startsNext(job.id) ? isLeaving : undefined);
    this.pendingReleases.owe(job.id, missing);
  }

  #countShare(job: JobRecord, change: Holding, sign: 1 | -1): void {
    if (isInFairPool(this.#plan, job)) this.#plan.shares.count(job, change, sign);
  }
}

/** Whole nodes may have more GPUs than the job asks for, and more than its workspace may have. */
function countGpus(parts: readonly ReservedPart[]): number {
  return parts.reduce((sum, { gpus }) => sum + gpus, 0);
}
