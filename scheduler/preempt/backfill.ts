import type { PlaceGang } from "../../model/command.ts";
import type { NodeId } from "../../model/ids.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import type { JobRecord } from "../../model/job/job.ts";
import type { JobAttempt, PreemptionRule } from "../../model/job/preemption.ts";
import type { Placement } from "../placement/gang.ts";
import { isLessUrgent } from "../../state/preemption.ts";
import { isResumable, mayBackfill } from "../../state/protection.ts";
import type { Planning } from "./planning.ts";
import type { Lender, ReservationLedger } from "./reservation-ledger.ts";
import { hasMissedStart } from "../../model/job/vain-preemptions.ts";
import { listAllParts, placeJob } from "../placement/components.ts";
import { mainId } from "../../model/job/components.ts";

/** With `backfills`, the job is preempted when one of those jobs can start. */
export type BackfillPlacement = Placement & Pick<PlaceGang, "backfills" | "isOnReturn">;

type Parts = readonly { readonly node: NodeId }[];

/** Why a job may use the reservation of another. */
type Terms =
  /** Its time limit ends before the lender needs the GPUs. */
  | "endsInTime"
  /** It resumes, and the lender preempts it. Only these terms need a record: the attempt's `backfills`. */
  | "preemptible"
  /** The lender is to return to its nodes, where the job would preempt it by priority. */
  | "moreUrgent";

const SAFE_TERMS = ["endsInTime", "moreUrgent"] as const;
/** Victims use their grace period first. Without this, no job with the short job's own limit would end in time. */
export const RETURN_SLACK_MS = 10 * 60_000;

/** The one place that says who may use whose reservation, and that records it. */
export class Backfill {
  readonly #plan: Planning;
  readonly #ledger: ReservationLedger;

  constructor(plan: Planning, ledger: ReservationLedger) {
    this.#plan = plan;
    this.#ledger = ledger;
  }

  /** Places the job on free GPUs of reservations: if possible, on those where it will not be preempted. */
  place(job: JobRecord, attempt: number): BackfillPlacement {
    const safe = this.#listLenders(job, ...SAFE_TERMS);
    const safePlacement = this.#placeOn(safe, job, attempt);
    if (safePlacement.kind === "placed") return safePlacement;
    const preempting = this.#listLenders(job, "preemptible");
    if (preempting.length === 0) return safePlacement;
    const all = this.#listLenders(job, ...SAFE_TERMS, "preemptible");
    const placement = this.#placeOn(all, job, attempt);
    if (placement.kind === "waits") return placement;
    return { ...placement, backfills: this.listPreempting(job, preempting, listAllParts(placement)) };
  }

  /** The lenders on whose reservations the job may preempt others by this rule. */
  listLendersFor(job: JobRecord, rule: PreemptionRule): readonly Lender[] {
    if (rule === "backfill") return [];
    if (rule === "priority") return this.#listLenders(job, "moreUrgent");
    const lenders = this.#listLenders(job, "endsInTime", "preemptible", "moreUrgent");
    // Two jobs cannot return to the same GPUs.
    return rule === "shortJob" ? lenders.filter(({ kind }) => kind === "future") : lenders;
  }

  /** The `backfills` of the job's attempt: those of the placement, and those of its own reservation if it starts there. */
  recordPlacement(job: JobRecord, placement: BackfillPlacement & { kind: "placed" }): readonly JobAttempt[] {
    const { parts, backfills = [] } = placement;
    const reservation = findReservation(job);
    if (reservation?.kind !== "immediate" || reservation.backfills === undefined) return backfills;
    const { view, now } = this.#plan;
    if (!shareNode(reservation.parts, parts) || !mayBackfill(view, job, now)) return backfills;
    const others = reservation.backfills.filter((one) => backfills.every((known) => known.job !== one.job));
    return [...backfills, ...others];
  }

  /** Whether the job is resumable, but its own history keeps it off some reservation. */
  isRestricted(job: JobRecord): boolean {
    const { view, now } = this.#plan;
    return (
      isResumable(job) &&
      this.#ledger.lenders.some(
        (lender) => lender.kind === "future" && !mayBackfill(view, job, now, lender.freeAt),
      )
    );
  }

  /** Those of the lenders that may preempt the job once it runs on these nodes. */
  listPreempting(job: JobRecord, lenders: readonly Lender[], parts: Parts): readonly JobAttempt[] {
    return lenders
      .filter((lender) => shareNode(lender.parts, parts) && this.#findTerms(job, lender) === "preemptible")
      .map(nameAttempt);
  }

  #listLenders(job: JobRecord, ...accepted: readonly Terms[]): readonly Lender[] {
    return this.#ledger.lenders.filter((lender) => {
      const terms = this.#findTerms(job, lender);
      return terms !== null && accepted.includes(terms);
    });
  }

  #findTerms(job: JobRecord, lender: Lender): Terms | null {
    const { view, now } = this.#plan;
    const limitMs = (job.spec.maxRunSeconds ?? Infinity) * 1_000;
    if (lender.kind === "return") {
      if (isLessUrgent(lender.job, job)) return "moreUrgent";
      if (hasMissedStart(job) || job.spec.component !== undefined) return null;
      return now + limitMs <= lender.freeAt + RETURN_SLACK_MS ? "endsInTime" : null;
    }
    if (now + limitMs <= lender.freeAt) return "endsInTime";
    return mayBackfill(view, job, now, lender.freeAt) ? "preemptible" : null;
  }

  #placeOn(lenders: readonly Lender[], job: JobRecord, attempt: number): BackfillPlacement {
    if (lenders.length === 0) return { kind: "waits", fits: 0 };
    const { view, draft, quotaHeadroom } = this.#plan;
    const placement = this.#ledger.lend(lenders, () =>
      placeJob(view, draft, job, attempt, quotaHeadroom.forPlacing(job)),
    );
    const isOnReturn =
      placement.kind === "placed" &&
      lenders.some(({ kind, parts }) => kind === "return" && shareNode(parts, placement.parts));
    return isOnReturn ? { ...placement, isOnReturn } : placement;
  }
}

function nameAttempt({ job }: { readonly job: JobRecord }): JobAttempt {
  return { job: mainId(job), attempt: job.attempts };
}

function shareNode(some: Parts, others: Parts): boolean {
  const nodes = new Set(some.map(({ node }) => node));
  return others.some(({ node }) => nodes.has(node));
}
