import type { Session } from "../../../model/ids.ts";

const RENEWALS_OUTSTANDING_MAX = 64;
/** An instant of the boot clock that no machine reaches: a hundred years. */
export const NEVER_MS = 100 * 365 * 24 * 3_600_000;

/**
 * `prolonged`: the deadline had not passed, and is later now. `begun`: there was none or it had passed, and all that
 * ran under it is paused.
 */
type LeaseMove = "prolonged" | "begun";

/**
 * The node's right to run ranks. It lasts until `leaseMs` after the node sent the newest renewal that a leader
 * accepted, and longer while the witnesses hold the node. Only a leader begins a lease: when one has run out, the node
 * may have been declared lost, and then nothing here may start or resume. All times are in ms of the boot clock, so that a
 * suspended machine gains no time.
 */
export class Lease {
  readonly #sent = new Map<number, number>();
  #deadlineMs = 0;
  #leaseMs = 0;
  #sequence = 0;
  #session: Session | null = null;
  #recoveryEpoch = 0;
  #number = 0;

  /** Rises each time that a lease begins. So it stays the same exactly as long as the deadline never passes. */
  get number(): number {
    return this.#number;
  }

  /** The session for which renewals are sent; null until a leader has accepted this daemon. */
  get session(): Session | null {
    return this.#session;
  }

  /** Of the leader that has last accepted this daemon. */
  get recoveryEpoch(): number {
    return this.#recoveryEpoch;
  }

  /** The node has registered. Renewals are numbered from 1 again, and the deadline that it already has stays valid. */
  begin(leaseMs: number, session: Session, recoveryEpoch = 0): void {
    this.#sent.clear();
    this.#sequence = 0;
    this.#leaseMs = leaseMs;
    this.#session = session;
    this.#recoveryEpoch = recoveryEpoch;
  }

  /** Notes a renewal that is sent at `nowMs` (read before sending), and returns its number. */
  send(nowMs: number): number {
    this.#sequence += 1;
    this.#sent.set(this.#sequence, nowMs);
    const oldest = this.#sequence - RENEWALS_OUTSTANDING_MAX;
    if (oldest > 0) this.#sent.delete(oldest);
    return this.#sequence;
  }

  /** The leader has accepted that renewal. Null if the deadline did not move. */
  accept(sequence: number, nowMs: number): LeaseMove | null {
    const sentAt = this.#sent.get(sequence);
    if (sentAt === undefined) return null;
    for (const number of this.#sent.keys()) if (number <= sequence) this.#sent.delete(number);
    const deadlineMs = sentAt + this.#leaseMs;
    if (deadlineMs <= this.#deadlineMs) return null;
    const move = this.#deadlineMs > nowMs ? "prolonged" : "begun";
    if (move === "begun") this.#number += 1;
    this.#deadlineMs = deadlineMs;
    return move;
  }

  /** More than half of the witnesses have answered pings sent at `sinceMs` or later, which counts for `leaseMs`. */
  hold(sinceMs: number, leaseMs: number, nowMs: number): LeaseMove | null {
    const deadlineMs = sinceMs + leaseMs;
    if (this.#deadlineMs <= nowMs || deadlineMs <= this.#deadlineMs) return null;
    this.#deadlineMs = deadlineMs;
    return "prolonged";
  }

  /** Takes over the deadline that an earlier daemon of this node had. */
  resume(deadlineMs: number): void {
    this.#deadlineMs = Math.max(this.#deadlineMs, deadlineMs);
  }

  /** After this instant nothing may run; 0 if no renewal was ever accepted. */
  deadlineMs(): number {
    return this.#deadlineMs;
  }
}
