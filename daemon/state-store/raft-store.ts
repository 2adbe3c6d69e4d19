import { needsMigration } from "../../migration/migrate.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import { isWholeJob, type JobRecord, type JobSummary } from "../../model/job/job.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { recordKey } from "../../state/records.ts";
import type { StateView } from "../../state/state-view.ts";
import { RaftDriver } from "../raft/driver.ts";
import { DriverError } from "../raft/driver-error.ts";
import type { DriverErrorCode } from "../raft/driver-error.ts";
import type { DriverOptions, MembershipChange } from "../raft/driver-options.ts";
import type { RaftPosition, RaftStatus } from "../raft/driver-status.ts";
import { systemEnvironment } from "../raft/environment.ts";
import type { Environment } from "../raft/environment.ts";
import type { MemberStatus } from "../raft/member-status.ts";
import { Listeners } from "./listeners.ts";
import { MigratingState } from "./migrating-state.ts";
import { storedJob } from "./replicated-state.ts";
import { encodeCommand, PROPOSE_TIMEOUT_MS, READ_TIMEOUT_MS, StoreError } from "./store.ts";
import type { Leadership, MemberChange, MemberProgress, Members, Store, StoreErrorCode } from "./store.ts";

const MIGRATE_AGAIN_MS = 100;

export interface NewLeader {
  readonly leader: number;
  readonly term: number;
  /** The index of the first entry of its term. */
  readonly index: number;
}

/**
 * The store over raft. Commands are JSON entries in the log, and every member applies them to its own copy of the
 * state.
 */
export class RaftStore implements Store {
  readonly #state: MigratingState;
  readonly #driver: RaftDriver;
  readonly #environment: Environment;
  readonly #watchers = new Listeners<[]>();
  readonly #leadershipListeners = new Listeners<[Leadership]>();
  readonly #newLeaderListeners = new Listeners<[NewLeader]>();
  /** The known leaders of the terms whose first entry is not applied yet. */
  readonly #leaders = new Map<number, number>();
  #leadership: Leadership = { leads: false, term: 0, leader: null };
  #isMigrating = false;
  #isStopped = false;
  #notifying = false;

  private constructor(state: MigratingState, driver: RaftDriver, environment: Environment) {
    this.#state = state;
    this.#driver = driver;
    this.#environment = environment;
    driver.onApplied(() => this.#notifyLater());
    driver.onTerm((index, term) => this.#beginTerm(index, term));
    driver.onStatus((status) => this.#noteStatus(status));
    this.#noteStatus(driver.memberStatus());
  }

  /**
   * Opens the log, restores the state, and applies everything that is known to be committed. Rejects with a LogError.
   *
   * @param onEvents gets what the commands bring about
   */
  static async start(
    options: Omit<DriverOptions, "machine">,
    onEvents?: (events: readonly MeshEvent[]) => void,
  ): Promise<RaftStore> {
    const state = new MigratingState(onEvents);
    const driver = await RaftDriver.start({ ...options, machine: state });
    return new RaftStore(state, driver, options.environment ?? systemEnvironment);
  }

  async propose(command: Command, options: { readonly timeoutMs?: number } = {}): Promise<ApplyResult> {
    const entry = encodeCommand(command);
    const { timeoutMs = PROPOSE_TIMEOUT_MS } = options;
    const { result } = await this.#within(timeoutMs, "unknown-outcome", this.#driver.propose(entry));
    // The results of entries all come from `apply`.
    return result as ApplyResult;
  }

  view(): StateView {
    return this.#state.view;
  }

  async readBarrier(timeoutMs = READ_TIMEOUT_MS): Promise<void> {
    await this.#within(timeoutMs, "unavailable", this.#driver.readIndex());
  }

  async wholeJob(job: JobSummary): Promise<JobRecord | null> {
    if (isWholeJob(job)) return job;
    const bytes = await this.#driver.record(recordKey({ kind: "job", job }));
    const stored = bytes && storedJob(bytes);
    return stored !== null && isWholeJob(stored) ? stored : null;
  }

  watch(listener: () => void): () => void {
    return this.#watchers.add(listener);
  }

  leadership(): Leadership {
    return this.#leadership;
  }

  onLeadership(listener: (leadership: Leadership) => void): () => void {
    return this.#leadershipListeners.add(listener);
  }

  /**
   * Calls `listener` at the same place among the commands on every member, however far it lagged at the election. It
   * leaves out a leader that this member never heard. The listener must not propose.
   */
  onNewLeader(listener: (leader: NewLeader) => void): () => void {
    return this.#newLeaderListeners.add(listener);
  }

  members(): Members {
    const { voters, learners, votersOutgoing } = this.#driver.memberStatus().confState;
    if (votersOutgoing.length === 0) return { voters, learners, joint: false };
    return { voters, learners, joint: true, outgoing: votersOutgoing };
  }

  /** Whether raft counts the member's answers. During a change that includes voters that it removes. */
  isMember(number: number): boolean {
    const { voters, learners, votersOutgoing } = this.#driver.memberStatus().confState;
    return [...voters, ...learners, ...votersOutgoing].includes(number);
  }

  async changeMembers(
    changes: readonly MemberChange[],
    options: { readonly timeoutMs?: number } = {},
  ): Promise<void> {
    const { timeoutMs = PROPOSE_TIMEOUT_MS } = options;
    if (changes.length === 0) return;
    const change = { transition: "ConfChangeTransitionAuto", changes: changes.map(toConfChange) } as const;
    await this.#within(timeoutMs, "unknown-outcome", this.#driver.proposeConfChange(change));
  }

  memberProgress(): ReadonlyMap<number, MemberProgress> {
    return this.#driver.progress();
  }

  lastIndex(): number {
    return this.#driver.position().lastIndex;
  }

  /** How far this daemon's raft member has come. Cheap enough to call after every event. */
  position(): RaftPosition {
    return this.#driver.position();
  }

  /** The full status of this daemon's raft member, for display. */
  raftStatus(): RaftStatus {
    return this.#driver.status();
  }

  transferLeader(to?: number): Promise<boolean> {
    return this.#driver.transferLeader(to ?? null);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#driver.stop();
  }

  /** Settles like `promise`, with its DriverErrors turned into StoreErrors. Rejects with `code` after `timeoutMs`. */
  #within<T>(timeoutMs: number, code: StoreErrorCode, promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const cancel = this.#environment.after(timeoutMs, () => {
        const { leader } = this.#leadership;
        reject(new StoreError(code, `no answer within ${timeoutMs} ms; ${NEXT_STEP[code]}`, leader));
      });
      promise
        .finally(cancel)
        .then(resolve, (error: unknown) =>
          reject(error instanceof DriverError ? storeErrorOf(error) : error),
        );
    });
  }

  /** Not called within an apply, because the listeners may propose. */
  #notifyLater(): void {
    if (this.#notifying) return;
    this.#notifying = true;
    this.#environment.soon(() => {
      this.#notifying = false;
      this.#watchers.notify();
    });
  }

  #beginTerm(index: number, term: number): void {
    // The status is published only at the end of a turn.
    const now = this.#driver.position();
    const leader = (now.term === term ? now.leader : null) ?? this.#leaders.get(term);
    for (const known of this.#leaders.keys()) if (known <= term) this.#leaders.delete(known);
    if (leader !== undefined) this.#newLeaderListeners.notify({ leader, term, index });
  }

  #noteStatus({ leadsWithAppliedNoop, term, leader }: MemberStatus): void {
    if (leader !== null) this.#leaders.set(term, leader);
    const mustMigrate = leadsWithAppliedNoop && needsMigration(this.view());
    if (mustMigrate) this.#migrate();
    const before = this.#leadership;
    const now = { leads: leadsWithAppliedNoop && !mustMigrate, term, leader };
    if (now.leads === before.leads && now.term === before.term && now.leader === before.leader) return;
    this.#leadership = now;
    this.#leadershipListeners.notify(now);
  }

  /** Whatever became of the proposal, the state then says whether another is needed. */
  #migrate(): void {
    if (this.#isMigrating) return;
    this.#isMigrating = true;
    const lookAgain = (): void => {
      this.#isMigrating = false;
      if (!this.#isStopped) this.#noteStatus(this.#driver.memberStatus());
    };
    this.#driver
      .propose(encodeCommand({ kind: "migrate", at: Date.now() }))
      .then(lookAgain, () => this.#environment.after(MIGRATE_AGAIN_MS, lookAgain));
  }
}

const NEXT_STEP: Readonly<Record<StoreErrorCode, string>> = {
  "not-leader": "ask the leader",
  unavailable: "nothing was done: try again",
  "unknown-outcome": "it may still take effect: retry with the same request id",
  "too-large": "make it smaller",
  impossible: "ask for something else",
};

const CODES: Readonly<Record<DriverErrorCode, StoreErrorCode>> = {
  "not-leader": "not-leader",
  dropped: "unavailable",
  "unknown-outcome": "unknown-outcome",
  "too-large": "too-large",
  impossible: "impossible",
};

function storeErrorOf(error: DriverError): StoreError {
  return new StoreError(CODES[error.code], error.message, error.leader);
}

function toConfChange({ kind, member }: MemberChange): MembershipChange["changes"][number] {
  switch (kind) {
    case "addVoter":
      return { type: "ConfChangeAddNode", nodeId: member };
    case "addLearner":
      return { type: "ConfChangeAddLearnerNode", nodeId: member };
    case "remove":
      return { type: "ConfChangeRemoveNode", nodeId: member };
  }
}
