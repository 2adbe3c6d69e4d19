import type { Daemon } from "./daemon.ts";
import { ExpiryDetector } from "./expiry-detector.ts";
import type { Answer, Order, Renewal } from "./node.ts";
import type { Command, State } from "./state.ts";
import { isFree } from "./state.ts";

const BEAT_MS = 200;

/** What a daemon does while it believes that it leads. */
export class Leader {
  readonly term: number;
  readonly #daemon: Daemon;
  readonly #expiry: ExpiryDetector;
  /** The newest state that it knows to be committed; null until its first round has confirmed its term. */
  #state: State | null = null;
  /** The number of the newest heartbeat round to the voters. */
  #round = 0;
  readonly #confirmed = new Map<number, number>();
  #waiting: { readonly round: number; readonly action: () => void }[] = [];
  /** Whether its last proposal is not committed yet. */
  #isWorking = false;
  /** For each expired session with a paused part: since when this leader waits for its node. */
  readonly #waitsSinceMs = new Map<number, number>();
  /** For each session, the number of the set of witnesses on which it relies. */
  readonly #relied = new Map<number, number>();

  constructor(daemon: Daemon, term: number) {
    this.term = term;
    this.#daemon = daemon;
    this.#expiry = new ExpiryDetector(daemon, this);
    const { raft } = daemon.world;
    raft.elect(term);
    const opening = raft.newest;
    this.#toLog(() => this.afterNextRound(() => (this.#state = opening)));
    daemon.machine.every(BEAT_MS, () => this.#beat());
  }

  /** Calls `action` when a majority has confirmed, in a round that has not begun yet, that this daemon leads. */
  afterNextRound(action: () => void): void {
    this.#after(this.#round + 1, action);
  }

  propose(command: Command, then: () => void = () => {}): void {
    const { raft } = this.#daemon.world;
    this.#toLog(() => {
      const proposal = raft.append(this.term, command);
      this.afterNextRound(() => {
        raft.commit(proposal);
        if (proposal.state === null) return;
        if (proposal.state.index > (this.#state?.index ?? 0)) this.#state = proposal.state;
        then();
      });
    });
  }

  renewed(renewal: Renewal, reply: (answer: Answer) => void): void {
    const state = this.#state;
    const { node, boot, session, set, over } = renewal;
    if (state === null) return;
    if (session === null) {
      return this.propose({ kind: "register", node, boot }, () => {
        const known = this.#state?.nodes.get(node);
        if (known?.kind === "ready" && known.boot === boot)
          reply({ kind: "welcome", session: known.session, set: this.#newestSet });
      });
    }
    if (!isOpen(state, node, session)) return reply({ kind: "session is over" });
    this.#expiry.heard(session);
    this.#relied.set(session, set);
    for (const { job, attempt } of over)
      if (ordersFor(state, node).some((order) => order.job === job && order.attempt === attempt))
        this.propose({ kind: "over", job, attempt, node });
    this.afterNextRound(() => {
      const present = this.#state ?? state;
      if (!isOpen(present, node, session) || this.#expiry.isExpiring(session)) return;
      reply({ kind: "acknowledged", session, set: this.#newestSet });
      reply({ kind: "orders", session, index: present.index, orders: ordersFor(present, node) });
    });
  }

  get #newestSet(): State["sets"][number] {
    const set = this.#state?.sets.at(-1);
    if (set === undefined) throw new Error("there are no witnesses");
    return set;
  }

  #beat(): void {
    if (!this.#leads) return;
    const { world, id } = this.#daemon;
    const round = ++this.#round;
    for (const voter of world.voters) {
      this.#daemon.ask<boolean>(
        voter,
        (reply) => reply(voter.voter.hear(this.term)),
        (isConfirmed) => {
          if (isConfirmed) this.#confirm(voter.id, round);
          else if (this.#leads) this.#daemon.leader = null;
        },
      );
    }
    if (this.#state === null) return;
    this.#expiry.look(this.#state);
    this.#endWaits(this.#state);
    const step = this.#isWorking ? null : this.#nextStep(this.#state, id);
    if (step === null) return;
    this.#isWorking = true;
    this.propose(step, () => (this.#isWorking = false));
  }

  #endWaits({ jobs }: State): void {
    const { machine, world } = this.#daemon;
    for (const { node, session, isPaused, isOver } of jobs.flatMap(({ parts }) => parts)) {
      if (isPaused !== true || isOver) continue;
      const sinceMs = this.#waitsSinceMs.get(session) ?? machine.monotonicMs;
      const isDue = machine.monotonicMs - sinceMs >= world.nodeTimeoutMs;
      this.#waitsSinceMs.set(session, isDue ? Infinity : sinceMs);
      if (!isDue) continue;
      world.meet({ kind: "give-up", node });
      this.propose({ kind: "give up", node, session });
    }
  }

  /** A change of witnesses ends when no node relies on the present ones. Jobs begin when enough nodes are free. */
  #nextStep(state: State, rotation: number): Command | null {
    const [present, next] = state.sets;
    const ready = [...state.nodes].filter(([, { kind }]) => kind === "ready");
    if (present !== undefined && next !== undefined) {
      const isRelied = ready.some(([, { session }]) => (this.#relied.get(session) ?? 0) < next.number);
      if (!isRelied) return { kind: "retire", number: present.number };
    }
    const free = ready.filter(([node, { session }]) => isFree(state, node, session));
    const job = state.jobs.find(({ parts, size }) => parts.length === 0 && size <= free.length);
    if (job === undefined) return null;
    const first = (rotation + job.attempt) % free.length;
    const chosen = [...free.slice(first), ...free.slice(0, first)].slice(0, job.size);
    const parts = chosen.map(([node, { session }]) => ({ node, session, isOver: false }));
    return { kind: "place", job: job.id, attempt: job.attempt + 1, parts };
  }

  get #leads(): boolean {
    return this.#daemon.leader === this;
  }

  #toLog(append: () => void): void {
    const { machine, world, random } = this.#daemon;
    const appended = machine.onlyNow(append);
    const isLate = random.chance(0.5);
    world.timeline.after(isLate ? world.diskMs : 0, () => machine.run(machine.id, () => appended(null)));
  }

  #after(round: number, action: () => void): void {
    this.#waiting.push({ round, action });
    this.#settle();
  }

  #confirm(voter: number, round: number): void {
    this.#confirmed.set(voter, Math.max(round, this.#confirmed.get(voter) ?? 0));
    this.#settle();
  }

  #settle(): void {
    const newestFirst = [...this.#confirmed.values()].toSorted((a, b) => b - a);
    const round = newestFirst[this.#daemon.world.majority - 1] ?? 0;
    const due = this.#waiting.filter((each) => each.round <= round);
    this.#waiting = this.#waiting.filter((each) => each.round > round);
    for (const { action } of due) if (this.#leads) action();
  }
}

function isOpen({ nodes }: State, node: number, session: number): boolean {
  const record = nodes.get(node);
  return record?.kind === "ready" && record.session === session;
}

function ordersFor({ jobs }: State, node: number): readonly Order[] {
  return jobs
    .filter(({ parts }) => parts.some((part) => part.node === node && !part.isOver))
    .map(({ id, attempt, parts }) => {
      return { job: id, attempt, kind: parts.some(({ isOver }) => isOver) ? "end" : "run" };
    });
}
