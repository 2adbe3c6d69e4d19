import type { ApplyResult, Command } from "../../../model/command.ts";
import { apply } from "../../../state/apply.ts";
import { recordsOf, restoreState } from "../../../state/records.ts";
import { JobDisk } from "../../../daemon/state-store/testing/job-disk.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { MemberChange, MemberProgress, Members } from "../../../daemon/state-store/store.ts";
import type { Clock } from "../clock.ts";
import type { Process } from "../process.ts";
import type { Random } from "../random.ts";
import { ModelStore } from "./model-store.ts";

/** Whether messages of one member reach another; members are given by their numbers. */
export type IsOpen = (from: number, to: number) => boolean;

/** A change that was proposed to a leader, until it is committed or given up. */
export interface Proposal {
  readonly change: Change;
  readonly store: ModelStore;
  /** A majority has it, so every later leader has it too. */
  isDurable: boolean;
}

export type Change =
  | { readonly kind: "command"; readonly command: Command; readonly settle: (result: ApplyResult) => void }
  | { readonly kind: "members"; readonly members: Members; readonly settle: () => void };

const TICK_MS = 100;
/** A voter that has heard no leader for this time votes for another one. A while later it starts an election itself. */
const ELECTION_TIMEOUT_MS = 1_000;
/** How long it takes to notice by its ended streams that a leader's process has died. */
const DEATH_NOTICED_MS = 200;
const RETRY_MS = 100;
/** A leader that gets no answer from a majority for this time steps down. */
const LEADER_TIMEOUT_MS = 1_500;

/**
 * A model of raft with its guarantees but without its messages. There is one order of commands, and a new leader is
 * elected when a majority has not heard the old one. A replaced leader believes that it leads until it learns of the
 * new one, or notices that nobody answers. Until then nothing that it proposes or asks is confirmed.
 */
export class Consensus {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #isOpen: IsOpen;
  readonly #meanRoundMs: number;
  readonly #onProposed: (view: StateView, command: Command) => void;
  readonly #onCommand: (command: Command, apply: () => ApplyResult) => ApplyResult;
  readonly #onElected: (leader: number) => void;
  readonly #stores = new Map<number, ModelStore>();
  readonly disk = new JobDisk();
  readonly #state = this.disk.state;
  /** When each voter last heard the leader. */
  readonly #heardAt = new Map<number, number>();
  readonly #electionTimeoutMs = new Map<number, number>();
  readonly #answeredAt = new Map<number, number>();
  #proposals: Proposal[] = [];
  #members: Members;
  #term = 1;
  #leader: number | null = null;
  #index = 0;

  constructor(options: {
    readonly clock: Clock;
    readonly random: Random;
    readonly isOpen: IsOpen;
    /** The mean time in ms until a majority has an entry, or has confirmed the leader. */
    readonly roundMs: number;
    readonly voters: readonly number[];
    /** The commands committed before the run. */
    readonly meshBootstrap: readonly Command[];
    /** Called when a member that believes that it leads proposes a command, with the state that it sees. */
    readonly onProposed: (view: StateView, command: Command) => void;
    /** Called for each committed command. It must call `apply`, and can check the effect. */
    readonly onCommand: (command: Command, apply: () => ApplyResult) => ApplyResult;
    readonly onElected: (leader: number) => void;
  }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#isOpen = options.isOpen;
    this.#meanRoundMs = options.roundMs;
    this.#onProposed = options.onProposed;
    this.#onCommand = options.onCommand;
    this.#onElected = options.onElected;
    this.#members = { voters: options.voters, learners: [], joint: false };
    for (const command of options.meshBootstrap) apply(this.#state, command, ++this.#index);
    this.#tick();
  }

  get term(): number {
    return this.#term;
  }
  get leader(): number | null {
    return this.#leader;
  }
  get members(): Members {
    return this.#members;
  }
  get lastIndex(): number {
    return this.#index;
  }
  /** The committed state, as seen by the leader and by every member that keeps up with it. */
  get view(): StateView {
    return this.#state;
  }

  /** Creates the store of a member whose process has just started. */
  join(member: number, process: Process): ModelStore {
    const store = new ModelStore(this, member, process);
    this.#stores.set(member, store);
    this.#heardAt.set(member, this.#clock.now);
    return store;
  }

  /** A member's process has ended. `isNoticed` is true if its machine still runs and tells the others. */
  left(member: number, isNoticed: boolean): void {
    this.#stores.delete(member);
    if (member !== this.#leader || !isNoticed) return;
    this.#clock.after(this.#random.between(0.2, 1) * DEATH_NOTICED_MS, () => {
      if (this.#leader !== member || this.#stores.has(member)) return;
      for (const voter of this.#members.voters) this.#heardAt.set(voter, -Infinity);
    });
  }

  /** Proposes this change to the leader of the store. */
  propose(store: ModelStore, change: Change): void {
    if (change.kind === "command") this.#onProposed(store.view(), change.command);
    if (!this.#isLeading(store)) return;
    const proposal = { change, store, isDurable: false };
    this.#proposals.push(proposal);
    this.#replicate(store, () => {
      proposal.isDurable = true;
      return () => this.#commitUpTo(proposal);
    });
  }

  /**
   * Calls `confirmed` in the store's process when a majority has confirmed, after this call, that the store leads. If
   * it does not lead, it is never called.
   */
  confirm(store: ModelStore, confirmed: () => void): void {
    this.#replicate(store, () => confirmed);
  }

  /**
   * Asks the leader up to which index a member must apply. There is no answer if the member and the leader cannot reach
   * each other.
   */
  confirmFor({ member, process }: ModelStore, confirmed: () => void): void {
    const leader = this.#leader;
    process.post("io", this.#roundMs(), () => {
      if (leader !== null && leader === this.#leader && this.#isAnsweredBy(member, leader)) confirmed();
    });
  }

  progress(): ReadonlyMap<number, MemberProgress> {
    const { voters, learners } = this.#members;
    const silentMs = (member: number): number | null => {
      if (member === this.#leader) return 0;
      const answeredAt = this.#answeredAt.get(member);
      return answeredAt === undefined ? null : this.#clock.now - answeredAt;
    };
    return new Map(
      [...voters, ...learners].map((member) => {
        const silent = silentMs(member);
        return [member, { match: silent === null ? 0 : this.#index, silentMs: silent }];
      }),
    );
  }

  /** Hands the lead to `heir`, if it can take over at once. */
  async transferLeader(store: ModelStore, heir: number | undefined): Promise<boolean> {
    const { voters } = this.#members;
    const to = heir ?? voters.find((voter) => this.#isAnsweredBy(store.member, voter));
    if (to === undefined || to === store.member || !voters.includes(to)) return false;
    return new Promise((resolve) => {
      store.process.post("io", this.#roundMs(), () => {
        const can = this.#isLeading(store) && this.#isAnsweredBy(store.member, to) && this.#hasQuorum(to);
        if (can) this.#elect(to);
        resolve(can);
      });
    });
  }

  membersAfter(changes: readonly MemberChange[]): Members {
    const voters = new Set(this.#members.voters);
    const learners = new Set(this.#members.learners);
    for (const { kind, member } of changes) {
      voters.delete(member);
      learners.delete(member);
      if (kind === "addVoter") voters.add(member);
      if (kind === "addLearner") learners.add(member);
    }
    const ascending = (members: ReadonlySet<number>): number[] => [...members].toSorted((a, b) => a - b);
    return { voters: ascending(voters), learners: ascending(learners), joint: false };
  }

  get isChangingMembers(): boolean {
    return this.#proposals.some(({ change }) => change.kind === "members");
  }

  /** A copy of the present state, for a member that will not learn of anything newer. */
  copyOfView(): StateView {
    return restoreState(recordsOf(this.#state), this.#state.version);
  }

  /**
   * One round to a majority and back. `reached` is called when the majority has the entry. The function that it returns
   * is called when the store's process learns this. Neither is called if the store no longer leads.
   */
  #replicate(store: ModelStore, reached: () => () => void): void {
    const { process, term } = store;
    const there = this.#roundMs() / 2;
    process.device(there, () => {
      if (!process.alive || !this.#isLeading(store)) return;
      if (!this.#hasQuorum(store.member)) {
        process.device(RETRY_MS, () => this.#replicate(store, reached));
        return;
      }
      const heard = reached();
      process.post("io", there, () => {
        if (store.term === term) heard();
      });
    });
  }

  /** Commits in the order of the proposals. All proposals before a durable one are durable too. */
  #commitUpTo(proposal: Proposal): void {
    const end = this.#proposals.indexOf(proposal) + 1;
    for (const each of this.#proposals.splice(0, end)) this.#commit(each, true);
  }

  #commit({ change, store }: Proposal, isAnswered: boolean): void {
    const index = ++this.#index;
    if (change.kind === "members") {
      this.#members = change.members;
      if (isAnswered) change.settle();
    } else {
      const result = this.#onCommand(change.command, () => apply(this.#state, change.command, index));
      this.disk.flush();
      if (isAnswered) change.settle(result);
    }
    if (isAnswered) store.applied();
  }

  #isLeading(store: ModelStore): boolean {
    return (
      this.#leader === store.member && this.#stores.get(store.member) === store && this.#term === store.term
    );
  }

  /** Whether messages of a member reach another one, which must be running, and the answers come back. */
  #isAnsweredBy(member: number, other: number): boolean {
    const there = this.#stores.get(other)?.process;
    return there?.isPaused === false && this.#isOpen(member, other) && this.#isOpen(other, member);
  }

  #hasQuorum(member: number): boolean {
    const { voters } = this.#members;
    const answering = voters.filter((voter) => voter === member || this.#isAnsweredBy(member, voter));
    return 2 * answering.length > voters.length;
  }

  #tick(): void {
    this.#clock.after(TICK_MS, () => this.#tick());
    const leader = this.#leader;
    const store = leader === null ? undefined : this.#stores.get(leader);
    if (store !== undefined && this.#isLeading(store) && !store.process.isPaused) this.#heartbeat(store);
    for (const each of this.#stores.values()) this.#tellOfLeader(each);
    for (const voter of this.#members.voters) {
      const electionTimeoutMs =
        this.#electionTimeoutMs.get(voter) ?? ELECTION_TIMEOUT_MS * this.#random.between(1, 2);
      this.#electionTimeoutMs.set(voter, electionTimeoutMs);
      const hasTimedOut = this.#clock.now - (this.#heardAt.get(voter) ?? 0) >= electionTimeoutMs;
      if (hasTimedOut && this.#canBeElected(voter)) return this.#elect(voter);
    }
  }

  #heartbeat(leader: ModelStore): void {
    const { now } = this.#clock;
    for (const member of this.#stores.keys()) {
      if (member === leader.member || this.#isOpen(leader.member, member)) this.#heardAt.set(member, now);
      if (this.#isAnsweredBy(leader.member, member)) this.#answeredAt.set(member, now);
    }
    if (this.#hasQuorum(leader.member)) leader.unansweredMs = 0;
  }

  /** Tells a member that wrongly believes that it leads: it hears a newer leader, or notices that nobody answers. */
  #tellOfLeader(store: ModelStore): void {
    const { member, process, term } = store;
    const leader = this.#leader;
    if (term < this.#term && leader !== null && leader !== member && this.#isAnsweredBy(member, leader)) {
      return store.follow(this.#term, leader);
    }
    if (!store.leads || process.isPaused) return;
    store.unansweredMs += TICK_MS;
    if (store.unansweredMs <= LEADER_TIMEOUT_MS) return;
    store.follow(term, null);
    if (leader === member) this.#leader = null;
  }

  #canBeElected(candidate: number): boolean {
    if (this.#stores.get(candidate)?.process.isPaused !== false) return false;
    const { voters } = this.#members;
    const votes = voters.filter((voter) => {
      const hearsNone = this.#clock.now - (this.#heardAt.get(voter) ?? 0) >= ELECTION_TIMEOUT_MS;
      return hearsNone && (voter === candidate || this.#isAnsweredBy(candidate, voter));
    });
    return 2 * votes.length > voters.length;
  }

  /**
   * From now on only the new leader counts. It has everything that a majority had, and perhaps some proposals that
   * fewer members had. The other proposals of the old leader are lost.
   */
  #elect(leader: number): void {
    for (const store of this.#stores.values()) if (store.member !== leader) store.freeze();
    const kept = this.#proposals.findLastIndex(({ isDurable }) => isDurable) + 1;
    const more = this.#random.chance(0.5) ? this.#random.below(this.#proposals.length - kept + 1) : 0;
    for (const proposal of this.#proposals.slice(0, kept + more)) this.#commit(proposal, false);
    this.#proposals = [];
    this.#term += 1 + this.#random.below(2);
    this.#leader = leader;
    this.#electionTimeoutMs.clear();
    const { now } = this.#clock;
    for (const voter of this.#members.voters) this.#heardAt.set(voter, now);
    const store = this.#stores.get(leader);
    if (store === undefined) return;
    store.elected(this.#term);
    this.#index++;
    // It leads once its first entry is committed.
    this.#replicate(store, () => () => {
      store.lead();
      this.#onElected(leader);
    });
  }

  #roundMs(): number {
    return 0.1 + this.#random.around(this.#meanRoundMs);
  }
}
