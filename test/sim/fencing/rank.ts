import type { Daemon } from "./daemon.ts";
import { DRIFT, KILL_MS } from "./times.ts";

const POLL_MS = 200;

/** One rank with its shim, which works without a daemon. */
export class Rank {
  readonly job: number;
  readonly attempt: number;
  /** On tmpfs: the time of the boot clock at which the rank must end. */
  deadlineMs: number;
  /** Those of its deadline. The node may take other witnesses between that deadline and the kill. */
  witnesses: readonly number[];
  readonly #daemon: Daemon;
  /** In true time. */
  readonly startedAtMs: number;
  #isAlive = true;

  constructor(daemon: Daemon, job: number, attempt: number, deadlineMs: number) {
    this.job = job;
    this.attempt = attempt;
    this.deadlineMs = deadlineMs;
    this.witnesses = daemon.node.lease.relied.members;
    this.#daemon = daemon;
    this.startedAtMs = daemon.world.timeline.nowMs;
    daemon.world.truth.started(this);
    this.#look();
  }

  get isAlive(): boolean {
    return this.#isAlive;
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
    this.#endWithin(KILL_MS / DRIFT, "order");
  }

  losePower(): void {
    this.#end("power");
  }

  /** The shim notices a passed deadline a little later, and kills the rank. Both together take at most K. */
  #look(): void {
    const { machine, world, random } = this.#daemon;
    const { timeline } = world;
    if (!this.#isAlive) return;
    if (timeline.nowMs < machine.wakesAtMs)
      return timeline.after(machine.wakesAtMs - timeline.nowMs, () => this.#look());
    const leftMs = (this.deadlineMs - machine.bootMs) / machine.rate;
    if (leftMs > 0) return timeline.after(leftMs + random.next() * POLL_MS, () => this.#look());
    const lateMs = Math.min(-leftMs, timeline.nowMs - machine.wakesAtMs);
    this.#endWithin(KILL_MS / DRIFT - lateMs, "deadline");
  }

  #endWithin(ms: number, why: "order" | "deadline"): void {
    const { world, random } = this.#daemon;
    const share = random.chance(0.3) ? 1 : random.next();
    world.timeline.after(Math.floor(share * ms), () => this.#end(why));
  }

  #end(why: "order" | "deadline" | "power"): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#daemon.world.truth.ended(this, why);
  }
}
