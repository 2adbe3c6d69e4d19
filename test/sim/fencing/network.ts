import type { Random } from "../random.ts";
import type { Machine } from "./machine.ts";
import type { Timeline } from "./timeline.ts";

/** Messages that wait longer for a cut link are lost with their connection. */
const HELD_MS_MAX = 20_000;

/** One direction between two machines. */
interface Link {
  cutUntilMs: number;
  /** Messages sent while the link was cut, which will be sent again. */
  held: { readonly sinceMs: number; readonly arrive: () => void }[];
}

/** The links between all machines. Messages overtake each other, and links can be cut in one direction or both. */
export class Network {
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #machines: readonly Machine[];
  readonly #delayMs: number;
  readonly #links = new Map<string, Link>();
  /** For each pair of caller and called machine. */
  readonly #blockedUntilMs = new Map<string, number>();

  /** @param delayMs the mean time that a message takes */
  constructor(timeline: Timeline, random: Random, machines: readonly Machine[], delayMs: number) {
    this.#timeline = timeline;
    this.#random = random;
    this.#machines = machines;
    this.#delayMs = delayMs;
  }

  /** Calls `arrive` in the daemon of `to`, if it runs by then. */
  send(from: number, to: number, arrive: () => void): void {
    const link = this.#link(from, to);
    const sinceMs = this.#timeline.nowMs;
    if (isOpen(link, sinceMs)) this.#deliver(from, to, arrive, from === to ? 0 : this.#delayMs);
    else if (this.#random.chance(0.5)) link.held.push({ sinceMs, arrive });
  }

  /**
   * Cuts the messages that come `in` to `one` or go `out` from it, `both`, or only its `calls`, for `forMs` from now
   * on.
   */
  cut(one: number, other: number, ways: "both" | "in" | "out" | "calls", forMs: number): void {
    if (one === other) return;
    const untilMs = this.#timeline.nowMs + Math.round(forMs);
    if (ways === "calls") return void this.#blockedUntilMs.set(`${one} ${other}`, untilMs);
    const links = [...(ways === "in" ? [] : [[one, other]]), ...(ways === "out" ? [] : [[other, one]])];
    for (const [from = one, to = other] of links) {
      const link = this.#link(from, to);
      if (untilMs <= link.cutUntilMs) continue;
      link.cutUntilMs = untilMs;
      this.#timeline.after(forMs, () => {
        if (link.cutUntilMs === untilMs) this.#open(from, to);
      });
    }
  }

  mend(one: number, other: number): void {
    this.#blockedUntilMs.delete(`${one} ${other}`);
    this.#open(one, other);
    this.#open(other, one);
  }

  /** Whether `to` accepts calls from `from`. A call carries messages in both directions. */
  takesCalls(from: number, to: number): boolean {
    return (this.#blockedUntilMs.get(`${from} ${to}`) ?? 0) <= this.#timeline.nowMs;
  }

  /** The true time since which everything on calls from `one` to `other` arrives; Infinity while it does not. */
  openSinceMs(one: number, other: number): number {
    const links = [this.#link(one, other), this.#link(other, one)];
    if (!links.every((link) => isOpen(link, this.#timeline.nowMs)) || !this.takesCalls(one, other))
      return Infinity;
    return Math.max(
      ...links.map(({ cutUntilMs }) => cutUntilMs),
      this.#blockedUntilMs.get(`${one} ${other}`) ?? 0,
    );
  }

  #open(from: number, to: number): void {
    const link = this.#link(from, to);
    const { nowMs } = this.#timeline;
    link.cutUntilMs = Math.min(link.cutUntilMs, nowMs);
    for (const { sinceMs, arrive } of link.held.splice(0))
      if (nowMs - sinceMs < HELD_MS_MAX) this.#deliver(from, to, arrive, this.#delayMs);
  }

  #deliver(from: number, to: number, arrive: () => void, meanMs: number): void {
    this.#timeline.after(this.#random.around(meanMs), () => this.#machines[to]?.run(from, arrive));
  }

  #link(from: number, to: number): Link {
    const key = `${from} ${to}`;
    let link = this.#links.get(key);
    if (link === undefined) this.#links.set(key, (link = { cutUntilMs: 0, held: [] }));
    return link;
  }
}

function isOpen({ cutUntilMs }: Link, nowMs: number): boolean {
  return cutUntilMs <= nowMs;
}
