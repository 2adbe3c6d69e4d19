import type { Clock } from "../clock.ts";
import type { Random } from "../random.ts";
import type { Verdict } from "../verdict.ts";

/** One direction of a connection. Like TCP it keeps the order, and holds data that cannot be sent now. */
export class Way {
  busyUntil = 0;
  /** Each arrival delivers the oldest, so nothing overtakes data that has to be sent again. */
  readonly undelivered: (() => void)[] = [];
  /** The sender has lost its power, and with it all data that it would have sent again. */
  isDead = false;
  /** The time since which data is held. */
  heldSince = 0;
  held = 0;
}

/** One direction between two machines, shared by all connections in that direction. */
interface Lane {
  blocks: number;
  /** Rises whenever the lane is blocked again. */
  episode: number;
  lagMs: number;
  /** The time since which nothing has disturbed it; Infinity while something does. */
  clearSince: number;
  /** The connections that hold data. */
  readonly stuck: Set<Way>;
}

/** A connection without an answer is closed after a time in this range. */
const KEEPALIVE_MS = [10_000, 15_000] as const;
/**
 * The longest pause before TCP sends again after an interruption. The longer the interruption, the longer the pause.
 */
const RESEND_PAUSE_MS_MAX = 10_000;

/** The links between the machines. They delay, hold and cut data, separately in each direction. */
export class Links {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #verdict: Verdict;
  readonly #delayMs: number;
  readonly #onDead: (from: string, to: string) => void;
  readonly #lanes = new Map<string, Lane>();

  constructor(options: {
    readonly clock: Clock;
    readonly random: Random;
    readonly verdict: Verdict;
    /** The mean time in ms that a message takes. */
    readonly delayMs: number;
    /** Called when nothing has passed in this direction for so long that both ends close their connections. */
    readonly onDead: (from: string, to: string) => void;
  }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#verdict = options.verdict;
    this.#delayMs = options.delayMs;
    this.#onDead = options.onDead;
  }

  isOpen(from: string, to: string): boolean {
    return this.#lane(from, to).blocks === 0;
  }

  /**
   * The virtual time in ms since which data in this direction arrives without additional delay; Infinity while it does
   * not.
   */
  clearSince(from: string, to: string): number {
    return this.#lane(from, to).clearSince;
  }

  block(from: string, to: string): void {
    const lane = this.#lane(from, to);
    if (lane.blocks++ > 0) return;
    lane.clearSince = Infinity;
    const episode = ++lane.episode;
    this.#clock.after(this.#random.between(...KEEPALIVE_MS), () => {
      if (lane.blocks > 0 && lane.episode === episode) this.#onDead(from, to);
    });
  }

  unblock(from: string, to: string): void {
    const lane = this.#lane(from, to);
    if (lane.blocks === 0 || --lane.blocks > 0) return;
    this.#settle(lane);
    for (const way of lane.stuck) this.#release(way, lane);
    lane.stuck.clear();
  }

  /** Delays everything in this direction by this time; 0 ends it. */
  lag(from: string, to: string, byMs: number): void {
    const lane = this.#lane(from, to);
    lane.lagMs = byMs;
    this.#settle(lane);
  }

  heal(): void {
    for (const [key, lane] of this.#lanes) {
      const [from = "", to = ""] = key.split(" ");
      this.lag(from, to, 0);
      lane.blocks = Math.min(1, lane.blocks);
      this.unblock(from, to);
    }
  }

  /** Calls `deliver` when the data sent now has arrived. */
  carry(way: Way, from: string, to: string, deliver: () => void): void {
    way.undelivered.push(deliver);
    this.#transmit(way, this.#lane(from, to));
  }

  #transmit(way: Way, lane: Lane): void {
    if (lane.blocks > 0) return this.#hold(lane, way);
    const arrival = this.#clock.now + 0.05 + this.#random.around(this.#delayMs) + lane.lagMs;
    way.busyUntil = Math.max(arrival, way.busyUntil + 0.001);
    const { episode } = lane;
    this.#clock.after(way.busyUntil - this.#clock.now, () => {
      // Data in transit when the link broke must be sent again.
      if (lane.blocks > 0 && lane.episode !== episode) this.#hold(lane, way);
      else if (!way.isDead) way.undelivered.shift()?.();
    });
  }

  #hold(lane: Lane, way: Way): void {
    if (way.held++ === 0) way.heldSince = this.#clock.now;
    lane.stuck.add(way);
  }

  #release(way: Way, lane: Lane): void {
    const stuckMs = this.#clock.now - way.heldSince;
    const pauseMs = Math.min(RESEND_PAUSE_MS_MAX, stuckMs) * this.#random.next();
    way.busyUntil = Math.max(way.busyUntil, this.#clock.now + pauseMs);
    this.#verdict.mark("messages held up");
    for (; way.held > 0; way.held--) this.#transmit(way, lane);
  }

  #settle(lane: Lane): void {
    lane.clearSince = lane.blocks > 0 || lane.lagMs > 0 ? Infinity : this.#clock.now;
  }

  #lane(from: string, to: string): Lane {
    const key = `${from} ${to}`;
    let lane = this.#lanes.get(key);
    if (lane === undefined) {
      lane = { blocks: 0, episode: 0, lagMs: 0, clearSince: 0, stuck: new Set() };
      this.#lanes.set(key, lane);
    }
    return lane;
  }
}
