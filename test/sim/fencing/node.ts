import type { Daemon } from "./daemon.ts";
import { Lease } from "./lease.ts";
import { Rank } from "./rank.ts";
import type { WitnessSet } from "./state.ts";

const BEAT_MS = 1_000;

/** A message from a node to the leader, once a second. */
export interface Renewal {
  readonly node: number;
  readonly boot: number;
  /** Null asks for a session: the daemon has started, or its last session has ended. */
  readonly session: number | null;
  /** Read from the boot clock before the renewal was sent. */
  readonly sentMs: number;
  /** The number of the set of witnesses on which the node relies. */
  readonly set: number;
  readonly over: readonly Pick<Order, "job" | "attempt">[];
}

/** What a node must do for an attempt. */
export interface Order {
  readonly job: number;
  readonly attempt: number;
  readonly kind: "run" | "end";
}

export type Answer =
  | { readonly kind: "welcome" | "acknowledged"; readonly session: number; readonly set: WitnessSet }
  | { readonly kind: "session is over" }
  /** Everything that the leader wants this node to do. */
  | {
      readonly kind: "orders";
      readonly session: number;
      readonly index: number;
      readonly orders: readonly Order[];
    };

/** The newest attempt of a job on this node; on disk. */
interface LocalPart {
  readonly attempt: number;
  readonly rank: Rank | null;
  isEnding: boolean;
}

/** What a daemon does for the ranks on its node. */
export class Node {
  readonly lease = new Lease();
  readonly #daemon: Daemon;
  readonly #parts = new Map<number, LocalPart>();
  #session: number | null = null;
  /** Orders that wait for a lease, and for the end of what runs here. */
  #orders: Extract<Answer, { kind: "orders" }> | null = null;

  constructor(daemon: Daemon) {
    this.#daemon = daemon;
  }

  start(): void {
    this.#session = null;
    this.#orders = null;
    this.lease.start();
    this.#daemon.machine.every(BEAT_MS, () => this.#beat());
  }

  losePower(): void {
    for (const { rank } of this.#parts.values()) rank?.losePower();
  }

  #beat(): void {
    const { world, id } = this.#daemon;
    const sentMs = this.#nowMs;
    this.lease.held(id, sentMs);
    this.#moveDeadline(() => this.lease.prolong(sentMs));
    this.#obey();
    for (const witness of this.lease.witnesses) {
      const asked = world.daemons[witness];
      if (asked === undefined || witness === id) continue;
      this.#daemon.ask<null>(
        asked,
        (reply) => {
          if (asked.witness.pinged(id)) reply(null);
        },
        () => this.lease.held(witness, sentMs),
      );
    }
    this.#renew();
  }

  /** Sends the renewal to all voters, because any of them may lead. */
  #renew(): void {
    const { world, machine } = this.#daemon;
    const over = [...this.#parts].filter(([, part]) => isOver(part));
    const renewal: Renewal = {
      node: machine.id,
      boot: machine.boot,
      session: this.#session,
      sentMs: this.#nowMs,
      set: this.#mayBeUnfenced && !this.#isOnlyWitness ? 0 : this.lease.relied.number,
      over: over.map(([job, { attempt }]) => ({ job, attempt })),
    };
    for (const voter of world.voters)
      this.#daemon.ask<Answer>(
        voter,
        (reply) => voter.leader?.renewed(renewal, reply),
        (answer) => this.#take(renewal, answer),
      );
  }

  #take(renewal: Renewal, answer: Answer): void {
    if (renewal.session !== this.#session) return;
    switch (answer.kind) {
      case "welcome":
        this.#session = answer.session;
        this.#daemon.witness.welcomed();
        this.lease.hearOf(answer.set, true);
        return this.#renew();
      case "session is over":
        this.#session = null;
        return this.#renew();
      case "acknowledged":
        this.#moveDeadline(() => this.lease.acknowledged(renewal.sentMs));
        this.lease.hearOf(answer.set, false);
        return this.#obey();
      case "orders":
        // A stream keeps its messages in order.
        if (answer.index >= (this.#orders?.index ?? 0)) this.#orders = answer;
        return this.#obey();
    }
  }

  /** A rank that has outlived its deadline is paused, and gets no new one from a lease alone. */
  #moveDeadline(move: () => void): void {
    const ranks = [...this.#parts.values()].flatMap(({ rank, isEnding }) =>
      rank === null || isEnding ? [] : rank,
    );
    const running = ranks.filter(({ deadlineMs }) => deadlineMs > this.#nowMs);
    move();
    for (const rank of running) this.#giveLease(rank);
  }

  #giveLease(rank: Rank): void {
    if (this.lease.deadlineMs <= this.#nowMs) return;
    rank.deadlineMs = this.#isOnlyWitness ? Infinity : this.lease.deadlineMs;
    rank.witnesses = this.lease.relied.members;
  }

  get #isOnlyWitness(): boolean {
    const { members } = this.lease.relied;
    return members.length === 1 && members[0] === this.#daemon.id;
  }

  get #mayBeUnfenced(): boolean {
    return [...this.#parts.values()].some(
      ({ rank }) => rank?.isAlive === true && rank.deadlineMs === Infinity,
    );
  }

  #obey(): void {
    if (this.#orders === null || this.#orders.session !== this.#session) return;
    const { orders } = this.#orders;
    // An attempt that the leader does not name was given up.
    for (const [job, part] of this.#parts)
      if (!orders.some((order) => order.job === job && order.attempt === part.attempt)) this.#end(part);
    for (const { job, attempt, kind } of orders) {
      const known = this.#parts.get(job);
      if (known?.attempt === attempt) {
        if (kind === "end") this.#end(known);
        else if (known.rank !== null && !known.isEnding) this.#giveLease(known.rank);
      } else if ((known?.attempt ?? 0) < attempt && [...this.#parts.values()].every(isOver)) {
        // An attempt that should already end never begins.
        if (kind === "end") this.#parts.set(job, { attempt, rank: null, isEnding: true });
        else if (this.#nowMs < this.lease.deadlineMs) this.#start(job, attempt);
      }
    }
  }

  #start(job: number, attempt: number): void {
    const rank = new Rank(this.#daemon, job, attempt, this.lease.deadlineMs);
    this.#parts.set(job, { attempt, rank, isEnding: false });
  }

  #end(part: LocalPart): void {
    if (part.isEnding) return;
    part.isEnding = true;
    part.rank?.kill();
  }

  get #nowMs(): number {
    return this.#daemon.machine.bootMs;
  }
}

function isOver({ rank, isEnding }: LocalPart): boolean {
  return rank === null ? isEnding : !rank.isAlive;
}
