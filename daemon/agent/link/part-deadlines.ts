import type { Session } from "../../../model/ids.ts";
import { NEVER_MS, type Lease } from "./lease.ts";

/** A part's right to run. */
interface Grant {
  /** As `Lease.number`; null for a right that outlasts the lease. */
  readonly lease: number | null;
  /** Since when the part has had a right without a gap. */
  readonly sinceMs: number;
}

/**
 * Decides until when each part of this node may run. A part shares the node's lease while that has no gap. After a gap
 * the part is **paused**, and a new lease alone does not resume it: the leader may have started its job elsewhere. It
 * also takes an order for that part in the node's present session. All instants are ms of the boot clock.
 */
export class PartDeadlines {
  readonly #lease: Lease;
  readonly #nowMs: () => number;
  readonly #grants = new Map<string, Grant>();
  /** The session in which each part got its newest order to go on. */
  readonly #orderedIn = new Map<string, Session | null>();

  constructor(lease: Lease, bootClockMs: () => number) {
    this.#lease = lease;
    this.#nowMs = bootClockMs;
  }

  /** Takes over the deadline that an earlier daemon gave to the part. */
  adopt(part: string, deadlineMs: number): void {
    const isUnfenced = deadlineMs >= NEVER_MS;
    if (!isUnfenced) this.#lease.resume(deadlineMs);
    if (deadlineMs > this.#nowMs())
      this.#grants.set(part, { lease: isUnfenced ? null : this.#lease.number, sinceMs: -Infinity });
  }

  /** The leader of this session says that the part is the job's current attempt. */
  ordered(part: string, session: Session | null): void {
    this.#orderedIn.set(part, session);
  }

  /** The part may have been given up: it keeps the right that it has, but is never resumed. */
  revoke(part: string): void {
    this.#orderedIn.delete(part);
  }

  forget(part: string): void {
    this.#orderedIn.delete(part);
    this.#grants.delete(part);
  }

  /**
   * Gives the part the node's present lease, if it may have it. Null if it may not.
   *
   * @param isUnfenced nobody can start the job elsewhere without this node's word, so the part needs no deadline
   */
  renew(part: string, isUnfenced: boolean): "prolonged" | "resumed" | null {
    const { session, number } = this.#lease;
    const nowMs = this.#nowMs();
    const running = this.deadlineMs(part) > 0 ? this.#grants.get(part) : undefined;
    const isOrdered = session !== null && this.#orderedIn.get(part) === session;
    if (this.#lease.deadlineMs() <= nowMs || (running === undefined && !isOrdered)) return null;
    this.#grants.set(part, { lease: isUnfenced ? null : number, sinceMs: running?.sinceMs ?? nowMs });
    return running === undefined ? "resumed" : "prolonged";
  }

  /** 0 while the part is paused, or has yet to get a lease. */
  deadlineMs(part: string): number {
    const grant = this.#grants.get(part);
    if (grant?.lease === null) return NEVER_MS;
    const deadlineMs = this.#lease.deadlineMs();
    return grant?.lease === this.#lease.number && deadlineMs > this.#nowMs() ? deadlineMs : 0;
  }

  /** For how long the part has not been paused; 0 while it is. */
  runningMs(part: string): number {
    const grant = this.deadlineMs(part) > 0 ? this.#grants.get(part) : undefined;
    return grant === undefined ? 0 : this.#nowMs() - grant.sinceMs;
  }
}
