import type { Daemon } from "./daemon.ts";
import type { Leader } from "./leader.ts";
import type { State, WitnessSet } from "./state.ts";
import { DRIFT, KILL_MS, LEASE_MS, SLACK_MS } from "./times.ts";

const QUESTION_INTERVAL_MS = 500;

/** One question to all witnesses, about all nodes that were silent at that time. */
interface Question {
  readonly askedAtMs: { readonly boot: number; readonly monotonic: number };
  readonly sets: readonly WitnessSet[];
  /** For each session, the witnesses that granted the node no hold that was still valid at the time of the question. */
  readonly silent: ReadonlyMap<number, Set<number>>;
}

/** Finds the sessions that have certainly run out. */
export class ExpiryDetector {
  readonly #daemon: Daemon;
  readonly #leader: Leader;
  readonly #electedAtMs: number;
  /** For each session: when it was last heard, and the time of the question that found it without a lease. */
  readonly #heardAtMs = new Map<number, number>();
  readonly #leaselessAtMs = new Map<number, number>();
  readonly #expiring = new Set<number>();
  /** For each node the time since which this leader knows that it is dead. */
  readonly #deadSinceMs = new Map<number, number>();
  #nextQuestionMs = 0;

  constructor(daemon: Daemon, leader: Leader) {
    this.#daemon = daemon;
    this.#leader = leader;
    this.#electedAtMs = daemon.machine.monotonicMs;
  }

  heard(session: number): void {
    this.#heardAtMs.set(session, this.#nowMs);
    this.#leaselessAtMs.delete(session);
  }

  isExpiring(session: number): boolean {
    return this.#expiring.has(session);
  }

  look(state: State): void {
    const silent = new Map<number, number>();
    for (const [node, { kind, session }] of state.nodes) {
      if (kind !== "dead") this.#deadSinceMs.delete(node);
      else if (!this.#deadSinceMs.has(node)) this.#deadSinceMs.set(node, this.#nowMs);
      if (kind !== "ready" || this.#expiring.has(session)) continue;
      const leaselessAtMs = this.#leaselessAtMs.get(session);
      if (leaselessAtMs === undefined) {
        const heardAtMs = Math.max(this.#heardAtMs.get(session) ?? 0, this.#electedAtMs);
        if (this.#nowMs - heardAtMs >= DRIFT * LEASE_MS + SLACK_MS) silent.set(node, session);
      } else if (this.#nowMs - leaselessAtMs >= KILL_MS) {
        this.#expire(node, session);
      }
    }
    if (silent.size > 0 && this.#nowMs >= this.#nextQuestionMs) this.#ask(state.sets, silent);
  }

  #expire(node: number, session: number): void {
    this.#expiring.add(session);
    this.#leader.afterNextRound(() => {
      this.#daemon.world.meet({ kind: "expiry", node });
      this.#leader.propose({ kind: "expire", node, session });
    });
  }

  #ask(sets: readonly WitnessSet[], nodes: ReadonlyMap<number, number>): void {
    const { machine, world } = this.#daemon;
    this.#nextQuestionMs = this.#nowMs + QUESTION_INTERVAL_MS;
    const askedAtMs = { boot: machine.bootMs, monotonic: this.#nowMs };
    // A dead machine answers no pings.
    const dead = [...this.#deadSinceMs].filter(([, sinceMs]) => this.#nowMs - sinceMs >= DRIFT * LEASE_MS);
    const silent = new Map(
      [...nodes.values()].map((session) => [session, new Set(dead.map(([node]) => node))]),
    );
    const question = { askedAtMs, sets, silent };
    for (const witness of new Set(sets.flatMap(({ members }) => members))) {
      const asked = world.daemons[witness];
      if (asked === undefined) continue;
      this.#daemon.ask<ReadonlyMap<number, number>>(
        asked,
        (reply) => reply(new Map([...nodes.keys()].map((node) => [node, asked.witness.silentMs(node)]))),
        (silentMs) => {
          for (const [node, session] of nodes)
            this.#take(question, witness, node, session, silentMs.get(node) ?? 0);
        },
      );
    }
    for (const node of nodes.keys()) world.meet({ kind: "question", node });
  }

  /**
   * A witness has answered no ping of the node for this time. The node's own testimony is ignored, because it holds
   * itself.
   */
  #take(question: Question, witness: number, node: number, session: number, silentMs: number): void {
    const { askedAtMs, sets } = question;
    const silent = question.silent.get(session) ?? new Set();
    const sinceMs = this.#daemon.machine.bootMs - askedAtMs.boot;
    if (witness !== node && silentMs >= DRIFT * (LEASE_MS + sinceMs)) silent.add(witness);
    const areEnough = sets.every(
      ({ members }) => 2 * members.filter((member) => silent.has(member)).length >= members.length,
    );
    const isHeard = (this.#heardAtMs.get(session) ?? 0) >= askedAtMs.monotonic;
    if (areEnough && !isHeard) this.#leaselessAtMs.set(session, askedAtMs.monotonic);
  }

  get #nowMs(): number {
    return this.#daemon.machine.monotonicMs;
  }
}
