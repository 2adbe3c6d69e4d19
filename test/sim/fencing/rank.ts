import type { Daemon } from "./daemon.ts";
import { DRIFT, KILL_MS } from "./times.ts";

const POLL_MS = 200;

/** One rank with its shim, which works without a daemon. */
export class Rank {
  readonly job: number;
  readonly attempt: number;
  /** On tmpfs: the time of the boot clock from which the rank must not run. */
  #deadlineMs: number;
  /** Those of its deadline. */
  witnesses: readonly number[];
  readonly #daemon: Daemon;
  /** When it started or was last thawed, in true time. */
  startedAtMs: number;
  #state: "running" | "frozen" | "ended" = "running";
  /** Rises when the shim begins to wait for something else. */
  #wait = 0;

  constructor(daemon: Daemon, job: number, attempt: number, deadlineMs: number) {
    this.job = job;
    this.attempt = attempt;
    this.#deadlineMs = deadlineMs;
    this.witnesses = daemon.node.lease.relied.members;
    this.#daemon = daemon;
    this.startedAtMs = daemon.world.timeline.nowMs;
    daemon.world.truth.started(this);
    this.#look();
  }

  get isAlive(): boolean {
    return this.#state !== "ended";
  }

  get isFrozen(): boolean {
    return this.#state === "frozen";
  }

  get deadlineMs(): number {
    return this.#deadlineMs;
  }

  /** The shim sees the new value at its next look. */
  set deadlineMs(atMs: number) {
    const mustLook = this.isFrozen || atMs < this.#deadlineMs;
    this.#deadlineMs = atMs;
    if (mustLook) this.#lookAfter(this.#daemon.random.next() * POLL_MS);
  }

  get node(): number {
    return this.#daemon.id;
  }

  /**
   * Whether the rank may outlive its deadline: its machine sleeps, or has just woken up and its shim had no time to
   * check.
   */
  get isExcused(): boolean {
    const { machine, world } = this.#daemon;
    return this.startedAtMs < machine.wakesAtMs && world.timeline.nowMs < machine.wakesAtMs + KILL_MS;
  }

  /** Called when the daemon orders it. */
  kill(): void {
    this.#within(KILL_MS / DRIFT, () => this.#end("order"));
  }

  losePower(): void {
    this.#end("power");
  }

  /** The shim notices a passed deadline a little later, and freezes the rank. Both together take at most K. */
  #look(): void {
    const { machine, world, random } = this.#daemon;
    const { timeline } = world;
    if (!this.isAlive) return;
    if (timeline.nowMs < machine.wakesAtMs) return this.#lookAfter(machine.wakesAtMs - timeline.nowMs);
    const leftMs = (this.#deadlineMs - machine.bootMs) / machine.rate;
    if (leftMs > 0) {
      if (this.isFrozen) this.#thaw();
      if (leftMs < Infinity) this.#lookAfter(leftMs + random.next() * POLL_MS);
    } else if (!this.isFrozen) {
      const lateMs = Math.min(-leftMs, timeline.nowMs - machine.wakesAtMs);
      const { witnesses } = this;
      this.#within(KILL_MS / DRIFT - lateMs, () => this.#freeze(witnesses));
    }
  }

  #lookAfter(ms: number): void {
    const wait = ++this.#wait;
    this.#daemon.world.timeline.after(ms, () => {
      if (wait === this.#wait) this.#look();
    });
  }

  /** The witnesses are those of the deadline that has passed. The node may have others by now. */
  #freeze(witnesses: readonly number[]): void {
    if (this.#state !== "running") return;
    this.#state = "frozen";
    this.#daemon.world.truth.frozen(this, witnesses);
    // The deadline may have moved meanwhile.
    this.#lookAfter(POLL_MS);
  }

  #thaw(): void {
    const { timeline, truth } = this.#daemon.world;
    this.#state = "running";
    this.startedAtMs = timeline.nowMs;
    truth.thawed(this);
  }

  #within(ms: number, action: () => void): void {
    const { world, random } = this.#daemon;
    const share = random.chance(0.3) ? 1 : random.next();
    world.timeline.after(Math.floor(share * ms), action);
  }

  #end(why: "order" | "power"): void {
    if (!this.isAlive) return;
    this.#state = "ended";
    this.#daemon.world.truth.ended(this, why);
  }
}
