import type { ApplyResult, Command } from "../../../model/command.ts";
import type { JobRecord, JobSummary } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import { Listeners } from "../../../daemon/state-store/listeners.ts";
import {
  decodeCommand,
  encodeCommand,
  PROPOSE_TIMEOUT_MS,
  READ_TIMEOUT_MS,
  StoreError,
} from "../../../daemon/state-store/store.ts";
import type {
  Leadership,
  MemberChange,
  MemberProgress,
  Members,
  Store,
  StoreErrorCode,
} from "../../../daemon/state-store/store.ts";
import type { Process } from "../process.ts";
import type { Consensus } from "./consensus.ts";

/** The store of one member's process on top of the modelled consensus. */
export class ModelStore implements Store {
  readonly member: number;
  readonly process: Process;
  /** The newest term that its raft has seen. */
  term = 0;
  /** For how long no majority has answered while it led. */
  unansweredMs = 0;
  readonly #consensus: Consensus;
  readonly #watchers = new Listeners<[]>();
  readonly #leadershipListeners = new Listeners<[Leadership]>();
  /** The open requests of a leader. They fail when the leadership ends. */
  readonly #pending = new Set<(error: StoreError) => void>();
  #leadership: Leadership = { leads: false, term: 0, leader: null };
  /** The state that it saw when others elected a new leader. Set until it learns of that leader. */
  #frozen: StateView | null = null;
  /** Whether it was elected and has not heard of another leader since. */
  #isElected = false;
  #told = "";
  #notifying = false;

  constructor(consensus: Consensus, member: number, process: Process) {
    this.#consensus = consensus;
    this.member = member;
    this.process = process;
  }

  get leads(): boolean {
    return this.#leadership.leads;
  }

  async propose(command: Command, options: { readonly timeoutMs?: number } = {}): Promise<ApplyResult> {
    this.#checkLeads();
    const entry = decodeCommand(encodeCommand(command));
    const { timeoutMs = PROPOSE_TIMEOUT_MS } = options;
    return this.#within(timeoutMs, "unknown-outcome", (settle) =>
      this.#consensus.propose(this, { kind: "command", command: entry, settle }),
    );
  }

  view(): StateView {
    return this.#frozen ?? this.#consensus.view;
  }

  readBarrier(timeoutMs = READ_TIMEOUT_MS): Promise<void> {
    return this.#within(timeoutMs, "unavailable", (settle) => {
      if (this.leads) this.#consensus.confirm(this, settle);
      else this.#consensus.confirmFor(this, settle);
    });
  }

  wholeJob(job: JobSummary): Promise<JobRecord | null> {
    return Promise.resolve(this.#consensus.disk.wholeJob(job));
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

  members(): Members {
    return this.#consensus.members;
  }

  async changeMembers(
    changes: readonly MemberChange[],
    options: { readonly timeoutMs?: number } = {},
  ): Promise<void> {
    this.#checkLeads();
    if (this.#consensus.isChangingMembers) throw new StoreError("unavailable", "another change is under way");
    const members = this.#consensus.membersAfter(changes);
    if (members.voters.length === 0) throw new StoreError("impossible", "no voter would be left");
    const { timeoutMs = PROPOSE_TIMEOUT_MS } = options;
    await this.#within<void>(timeoutMs, "unknown-outcome", (settle) =>
      this.#consensus.propose(this, { kind: "members", members, settle }),
    );
  }

  transferLeader(to?: number): Promise<boolean> {
    return this.leads ? this.#consensus.transferLeader(this, to) : Promise.resolve(false);
  }

  memberProgress(): ReadonlyMap<number, MemberProgress> {
    return this.leads ? this.#consensus.progress() : new Map();
  }

  lastIndex(): number {
    return this.#consensus.lastIndex;
  }

  /** One of its own changes was committed. Its watchers are notified soon. */
  applied(): void {
    if (this.#notifying) return;
    this.#notifying = true;
    this.process.environment.soon(() => {
      this.#notifying = false;
      this.#watchers.notify();
    });
  }

  /** Others have a new leader. Until this store learns that, it sees nothing newer. */
  freeze(): void {
    if (this.#isElected) this.#frozen ??= this.#consensus.copyOfView();
  }

  /** It is the leader of this term, but may not have applied everything committed before. */
  elected(term: number): void {
    this.term = term;
    this.#isElected = true;
    this.#frozen = null;
    this.unansweredMs = 0;
    this.process.post("io", 0, () => this.#become({ leads: false, term, leader: this.member }));
  }

  /** Its first entry is committed. */
  lead(): void {
    this.#become({ leads: true, term: this.term, leader: this.member });
  }

  /** Tells it, as soon as its process runs, which member leads now; null if it knows of none. */
  follow(term: number, leader: number | null): void {
    const announcement = `${term} ${String(leader)}`;
    if (this.#told === announcement) return;
    this.#told = announcement;
    this.process.post(leader === null ? "timer" : "io", 0, () => {
      if (this.term > term) return;
      this.term = term;
      this.#isElected = false;
      this.#frozen = null;
      this.#become({ leads: false, term, leader });
    });
  }

  #become(leadership: Leadership): void {
    const before = this.#leadership;
    this.#leadership = leadership;
    if (!leadership.leads) {
      const error = new StoreError("unknown-outcome", "the leadership changed", leadership.leader);
      for (const reject of this.#pending) reject(error);
    }
    const hasChanged = JSON.stringify(before) !== JSON.stringify(leadership);
    if (hasChanged) this.#leadershipListeners.notify(leadership);
  }

  #checkLeads(): void {
    const { leads, leader } = this.#leadership;
    if (!leads) throw new StoreError("not-leader", "this daemon does not lead", leader);
  }

  /** Resolves with the value that `ask` settles. Rejects with `code` after `timeoutMs`, or when the leadership ends. */
  #within<T>(timeoutMs: number, code: StoreErrorCode, ask: (settle: (value: T) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel();
        this.#pending.delete(fail);
      };
      const fail = ({ leader }: { readonly leader: number | null }): void => {
        end();
        reject(new StoreError(code, `no answer within ${timeoutMs} ms, or from this leader`, leader));
      };
      const cancel = this.process.environment.after(timeoutMs, () => fail(this.#leadership));
      this.#pending.add(fail);
      ask((value) => {
        end();
        resolve(value);
      });
    });
  }
}
