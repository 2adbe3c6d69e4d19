import type { FutureReservation } from "../../model/job/job-reservation.ts";
import type { JobRecord, ReservedPart } from "../../model/job/job.ts";
import { runsUntil } from "../../model/job/time-limits.ts";
import { firstObjection, isOpenTo } from "../placement/filters.ts";
import { areTogether, byDomain } from "../../state/nodes/domains.ts";
import type { FreeCapacity, Traits } from "../../state/planning/free-capacity.ts";
import { backfillsFor, whyProtected } from "../../state/protection.ts";
import { isReserved } from "./pending-releases.ts";
import { byName, partsOn, type Planning, startRenting } from "./planning.ts";
import type { ReservationLedger } from "./reservation-ledger.ts";
import {
  joinReservations,
  listPlanned,
  listTakings,
  placeJob,
  sortHardestFirst,
  splitReservation,
  type Reserved,
} from "../placement/components.ts";
import { listLiveRecords } from "../../state/components.ts";
import { listComponents } from "../../model/job/components.ts";

/** How long a job without a limit is expected to run when it has just begun. */
const ASSUMED_RUN_MS = 10 * 60_000;

/** Estimates when nodes have capacity for a waiting job, if it preempts nobody but backfill. Times are Unix ms. */
export class FreeTimes {
  readonly #plan: Planning;
  readonly #ledger: ReservationLedger;

  constructor(plan: Planning, ledger: ReservationLedger) {
    this.#plan = plan;
    this.#ledger = ledger;
  }

  /** The nodes that become free first; null where there are not enough. */
  findEarliest(job: JobRecord): FutureReservation | null {
    if (job.spec.sidecars !== undefined) return this.#findEarliestTogether(job);
    const { nodeCount, sameLabel } = job.spec;
    const places: { readonly node: FreeCapacity; readonly traits: Traits; readonly freeAt: number }[] = [];
    for (const group of this.#plan.draft.groups(job)) {
      if (!isOpenTo(group.traits, job)) continue;
      for (const node of group.nodes()) {
        const freeAt = this.#estimateNode(node, job);
        if (freeAt !== null) places.push({ node, traits: group.traits, freeAt });
      }
    }
    places.sort((a, b) => a.freeAt - b.freeAt || byName(a.node, b.node));
    const [first] = byDomain(places, sameLabel)
      .filter(({ length }) => length >= nodeCount)
      .map((domain) => domain.slice(0, nodeCount))
      .toSorted((a, b) => (a.at(-1)?.freeAt ?? 0) - (b.at(-1)?.freeAt ?? 0));
    if (first === undefined) return null;
    const parts = partsOn(job, first.map(({ node }) => node).toSorted(byName));
    const freeAt = Math.max(...first.map((place) => place.freeAt));
    return this.#ledger.isWithinQuota(job, parts) ? { kind: "future", parts, freeAt } : null;
  }

  /** When each of the parts should be free, the latest first. Null where the job can no longer have them all. */
  estimateParts(job: JobRecord, parts: readonly ReservedPart[]): readonly number[] | null {
    if (job.spec.sidecars !== undefined) return this.#estimateTogether(job, parts);
    const nodes = this.#findNodes(parts).filter(({ traits }) => isOpenTo(traits, job));
    const times = nodes.flatMap((node) => this.#estimateNode(node, job) ?? []);
    const isWhole =
      times.length === job.spec.nodeCount &&
      areTogether(nodes, job.spec.sameLabel) &&
      this.#ledger.isWithinQuota(job, parts);
    return isWhole ? times.toSorted((a, b) => b - a) : null;
  }

  /** How many nodes outside these parts would take a part of the job now, at most. */
  countFreeBeside(job: JobRecord, parts: readonly ReservedPart[]): number {
    if (job.spec.sidecars !== undefined) return parts.length;
    const fits = ({ traits }: Pick<FreeCapacity, "traits">): boolean => firstObjection(traits, job) === null;
    const inside = this.#findNodes(parts).filter(fits);
    const groups = [...this.#plan.draft.groups(job)].filter(fits);
    return groups.reduce((sum, { size }) => sum + size, 0) - inside.length;
  }

  /** The nodes that become free first may leave a later component none. Then those count on which all would fit if nothing ran. */
  #findEarliestTogether(job: JobRecord): FutureReservation | null {
    const components = sortHardestFirst(listPlanned(this.#plan.view, job));
    const rent = startRenting(this.#plan);
    const chosen = this.#ledger.suppose<Pick<Reserved, "parts">>(
      components,
      (one) => this.findEarliest(one) ?? (rent(one) ? { parts: [] } : null),
    );
    const parts = joinReservations(chosen ?? this.#placeOnEmptyNodes(job));
    const [freeAt] = this.#estimateTogether(job, parts) ?? [];
    return freeAt === undefined ? null : { kind: "future", parts, freeAt };
  }

  #placeOnEmptyNodes(job: JobRecord): readonly Reserved[] {
    const { view, draft } = this.#plan;
    const checkpoint = draft.checkpoint();
    const pools = new Set(listComponents(job.spec).map(({ pool }) => pool));
    for (const { record, holders } of Array.from(draft.nodes()))
      for (const holder of record.facts && pools.has(record.facts.pool) ? holders : [])
        if (!isReserved(holder)) draft.release(record.id, holder.job);
    const placement = placeJob(view, draft, job, job.attempts + 1);
    draft.rollback(checkpoint);
    if (placement.kind === "waits") return [];
    return listTakings(view, job, placement).map((one) => ({
      job: one.job,
      parts: partsOn(one.job, this.#findNodes(one.parts)),
    }));
  }

  #estimateTogether(job: JobRecord, parts: readonly ReservedPart[]): readonly number[] | null {
    if (parts.length === 0 || !this.#ledger.isWithinQuota(job, parts)) return null;
    const reserved = new Map(
      splitReservation(this.#plan.view, job, parts).map((one) => [one.job, one.parts]),
    );
    const rent = startRenting(this.#plan);
    const chosen = this.#ledger.suppose([...reserved.keys()], (one) => {
      const own = reserved.get(one) ?? [];
      const isToBeRented = own.length === 0 && rent(one);
      const times = isToBeRented ? [] : this.estimateParts(one, own);
      return times && { parts: own, times };
    });
    return chosen?.flatMap(({ times }) => times).toSorted((a, b) => b - a) ?? null;
  }

  #findNodes(parts: readonly Pick<ReservedPart, "node">[]): readonly FreeCapacity[] {
    return parts.flatMap(({ node }) => this.#plan.draft.node(node) ?? []);
  }

  /** Null where the node is too small, or its capacity is promised to others. */
  #estimateNode(node: FreeCapacity, waiting: JobRecord): number | null {
    const { view, now } = this.#plan;
    const { pendingReleases } = this.#ledger;
    const ends = pendingReleases
      .staying(node)
      .filter((holder) => !isReserved(holder) || this.#ledger.startsNext(holder.job))
      .map(({ job }) => ({ job, at: estimateEnd(this.#plan, view.liveJob(job), waiting) }))
      .toSorted((a, b) => a.at - b.at);
    for (let count = 0; count <= ends.length; count++) {
      const gone = ends.slice(0, count).map(({ job }) => job);
      if (pendingReleases.willFit(node, waiting, gone)) return ends[count - 1]?.at ?? now;
    }
    return null;
  }
}

/**
 * A job should end at its limit, if it has one. Without a limit it is expected to run for as long again as it has
 * run. A job that has not started is never near its end, because its expected end moves on with `now`.
 */
function estimateEnd({ view, now }: Planning, holder: JobRecord | undefined, waiting: JobRecord): number {
  const records = holder === undefined ? [] : listLiveRecords(view, holder);
  const [job] = records;
  if (job === undefined) return now + ASSUMED_RUN_MS;
  // Just after `now`, because it has not been told to leave yet.
  if (backfillsFor(job, waiting) && whyProtected(view, job, waiting, "backfill", now) === null)
    return now + 1;
  const ranMs = job.state.kind === "running" ? now - job.state.startedAt : 0;
  const limitMs = (job.spec.maxRunSeconds ?? 0) * 1_000;
  const until = Math.min(...records.map((one) => runsUntil(one) ?? Infinity));
  return until < Infinity ? until : now + Math.max(ranMs, ASSUMED_RUN_MS, limitMs);
}
