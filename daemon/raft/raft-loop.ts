import { Applier } from "./applier.ts";
import type { Change } from "./consensus/change-entry.ts";
import type { Effects, Write } from "./consensus/effects.ts";
import { describeMembership, NOBODY } from "./consensus/membership.ts";
import type { ConfState } from "./consensus/membership.ts";
import type { Message } from "./consensus/message.ts";
import type { Refusal } from "./consensus/proposals.ts";
import { RaftCore } from "./consensus/raft-core.ts";
import type { CoreStatus } from "./consensus/raft-core.ts";
import * as config from "./core-config.ts";
import { LogWriter } from "./log/log-writer.ts";
import type { LoopOptions } from "./loop-options.ts";
import type { AppliedPoint, Installation, LogBatch } from "./log/raft-log.ts";
import { PendingVotes } from "./pending-votes.ts";
import { dropped, mute, notLeader, unknownOutcome } from "./refusals.ts";
import type { MuteReason } from "./refusals.ts";
import { StatusBoard } from "./member-status.ts";
import type { Restoration } from "./state-machine.ts";
import { SyncedEntries } from "./log/synced-entries.ts";

const REPEAT_LINES_AFTER_MS = 60_000;

/** A received and staged snapshot, with the state restored from it. */
export interface ReceivedSnapshot extends Installation {
  readonly restoration: Restoration;
}

/**
 * The loop that connects the core with its log and its state machine: store, send, apply. It runs in turns of the event
 * loop, and each turn handles everything that arrived since the last one. Writes are asynchronous: the loop continues
 * while a batch is being synced, and votes and acknowledgements leave after the sync.
 *
 * A member whose disk hangs stops sending, so that the others elect a leader with a working disk
 * (hashicorp/raft#503). A slow disk only delays: no member gives up an election whose votes are still being stored.
 */
export class RaftLoop {
  readonly board: StatusBoard;
  readonly #options: LoopOptions;
  readonly #storage: SyncedEntries;
  readonly #writer: LogWriter;
  readonly #core: RaftCore;
  readonly #applier: Applier;
  readonly #pendingVotes: PendingVotes;
  /** The snapshot offered to the core, until the core takes it. */
  #offered: ReceivedSnapshot | null = null;
  /** Snapshots that the core has taken and that are not stored yet, by index. */
  readonly #taken = new Map<number, ReceivedSnapshot>();
  readonly #reported = new Set<string>();
  #ticks = 0;
  #hangReported = false;
  #turning = false;
  #turnScheduled = false;
  #ended = false;

  constructor(options: LoopOptions) {
    const { log, proposals } = options;
    this.#options = options;
    const { hardState, applied } = log.recovered;
    this.#storage = new SyncedEntries(log.recovered);
    this.board = new StatusBoard(hardState.term, applied.confState);
    this.#writer = new LogWriter({
      log,
      storage: this.#storage,
      environment: options.environment,
      compaction: options.compaction,
      electionTicks: options.timing.electionTicks,
      heldFrom: options.heldFrom,
      appliedFlushMs: config.APPLIED_FLUSH_MS,
      takeApplied: () => this.#takeApplied(),
      takeInstallation: (index) => this.#takeInstallation(index),
      onInstalled: ({ point }) => this.#installed(point),
      onWritten: (writes) => this.#written(writes),
      onFatal: (error) => this.#fail(error),
    });
    this.#core = new RaftCore(config.coreSettings(options), this.#storage, applied.index);
    this.#pendingVotes = new PendingVotes(() => this.#core.status(), hardState, options.timing.electionTicks);
    this.#applier = new Applier({
      proposals,
      apply: (entry) => options.machine.apply(entry),
      applyChange: (change) => this.#core.applyChange(change),
      onConfState: (index, confState) => {
        this.#storage.membershipChanged(index);
        this.#observeMembership(index, confState);
      },
      onTerm: options.onTerm,
      stored: applied,
    });
  }

  /** The index of the last applied entry. */
  get applied(): number {
    return this.#applier.applied.index;
  }

  /** The index of the last synced entry. */
  get lastIndex(): number {
    return this.#storage.lastIndex();
  }

  /** Why this member sends nothing now: its disk hangs, or peers refuse it. */
  get mute(): MuteReason | null {
    if (this.#writer.hangs) return "disk";
    return this.#options.silent() ? "refused" : null;
  }

  /** The commit index, and how much of the log each member is known to hold. */
  replication(): { readonly commit: number; readonly matches: ReadonlyMap<number, number> } {
    return { commit: this.#core.status().commit, matches: this.#core.matches() };
  }

  coreStatus(): CoreStatus {
    return this.#core.status();
  }

  /** Runs a turn after all input that is ready now has been handled. */
  schedule(): void {
    if (this.#turnScheduled) return;
    this.#turnScheduled = true;
    this.#options.environment.soon(() => {
      this.#turnScheduled = false;
      this.turn();
    });
  }

  /** Passes a message to the core, except MsgSnap: only `install` takes it, together with its records. */
  receive(received: Message): void {
    if (received.type === "MsgSnap") return;
    // The grant would leave together with this member's vote, and begin an election against the winner.
    if (received.type === "MsgPreVote" && this.#pendingVotes.own) return;
    this.#pendingVotes.received(received);
    this.#feed(() => this.#core.receive(received));
  }

  /** Offers a snapshot to the core. Returns false if the core does not need it. */
  install(received: Message, snapshot: ReceivedSnapshot): boolean {
    this.#offered = snapshot;
    this.#feed(() => this.#core.receive(received));
    this.turn();
    const taken = this.#offered === null;
    this.#offered = null;
    return taken;
  }

  reportSnapshot(member: number, succeeded: boolean): void {
    this.#feed(() => this.#core.snapshotEnded(member, succeeded));
  }

  /** Does nothing while votes are pending, or while the disk hangs and could not store this member's vote. */
  campaign(): void {
    if (!this.#writer.hangs && !this.#pendingVotes.any) this.#feed(() => this.#core.campaign());
  }

  forgetLeader(): void {
    this.#feed(() => this.#core.forgetLeader());
  }

  transferLeader(to: number): void {
    this.#feed(() => this.#core.transferLead(to));
  }

  reportUnreachable(member: number): void {
    this.#feed(() => this.#core.messageLost(member));
  }

  /** Gives the change to the core at once. Returns the core's refusal, or null. */
  proposeConfChange(change: Change): Refusal | null {
    let refusal: Refusal | null = null;
    this.#feed(() => {
      refusal = this.#core.proposeChange(change);
    });
    return refusal;
  }

  tick(): void {
    const { reads, timing, environment } = this.#options;
    this.#ticks++;
    if (this.#ticks % Math.ceil(REPEAT_LINES_AFTER_MS / timing.tickMs) === 0) this.#reported.clear();
    this.#writer.tick();
    this.#reportHang();
    this.#pendingVotes.tick();
    reads.tick();
    // Without ticks a leader sends no heartbeats, and a follower begins no election in which it could not vote.
    if (this.mute === null && !this.#pendingVotes.any)
      this.#feed(() => this.#core.tick(environment.random()));
    this.turn();
  }

  /** Gives the core everything that waits, then carries out its effects until there are none left. */
  turn(): void {
    if (this.#ended || this.#turning) return;
    this.#turning = true;
    this.#guard(() => {
      this.#proposeWaiting();
      this.#askReads();
      for (let count = 0; this.#core.hasEffects; count++) {
        if (count === this.#options.limits.effectsPerTurnMax) {
          this.schedule();
          break;
        }
        this.#carryOut(this.#core.takeEffects());
      }
      this.#publish();
    });
    this.#turning = false;
  }

  /** Stops: nothing is received, sent or applied any more. Waits for the write in flight. */
  async stop(): Promise<void> {
    this.#ended = true;
    await this.#writer.stop();
  }

  /** Stores first, so that the disk works in the meantime; then sends, then applies. */
  #carryOut({ messages, write, toApply, reads, lines }: Effects): void {
    this.#observeCore();
    for (const { level, text } of lines) this.#reportOnce(level, text);
    for (const { name, index } of reads) this.#options.reads.confirm(name, index);
    if (write !== null) {
      if (write.snapshot !== null) this.#take(write.snapshot.metadata.index);
      this.#writer.enqueue(write);
      this.#writer.pump();
    }
    this.#send(messages);
    if (toApply.length > 0) {
      for (const entry of toApply) this.#applier.apply(entry);
      this.#core.applied(toApply);
      this.#writer.noteApplied();
      this.#options.onApplied(this.applied);
    }
    this.#options.reads.applied(this.applied);
  }

  #observeMembership(index: number, confState: ConfState): void {
    const { report, nameMember } = this.#options;
    this.board.observe({ confState });
    report("info", `the membership at entry ${index}: ${describeMembership(confState, nameMember)}`);
  }

  #observeCore(): void {
    const { role, term, leader } = this.#core.status();
    const known = this.board.status;
    if (role === known.role && term === known.term && leader === (known.leader ?? NOBODY)) return;
    this.board.observe({ role, term, leader: leader === NOBODY ? null : leader });
  }

  #reportHang(): void {
    const { hangs } = this.#writer;
    if (hangs === this.#hangReported) return;
    this.#hangReported = hangs;
    this.#options.report(
      "warn",
      hangs
        ? "the disk of the raft log does not answer: this member stops sending messages"
        : "the disk answers again",
    );
  }

  /** A member that cannot win asks for votes every second, so a line comes once a minute, or after a change of status. */
  #reportOnce(level: "info" | "warn", text: string): void {
    if (this.#reported.has(text)) return;
    this.#reported.add(text);
    this.#options.report(level, text);
  }

  #send(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const { environment, send, sendSnapshot } = this.#options;
    const snapshots = messages.filter(({ type }) => type === "MsgSnap");
    // The core sends this member nothing more until it hears whether the snapshot arrived.
    const lose = ({ to }: Message): void => environment.soon(() => this.reportSnapshot(to, false));
    if (this.mute !== null) return snapshots.forEach(lose);
    send(snapshots.length === 0 ? messages : messages.filter(({ type }) => type !== "MsgSnap"));
    for (const snapshot of snapshots) sendSnapshot(snapshot);
  }

  #take(index: number): void {
    if (this.#offered?.point.index !== index) throw new Error(`the records of snapshot ${index} are missing`);
    this.#taken.set(index, this.#offered);
    this.#offered = null;
  }

  #takeInstallation(index: number): Installation {
    for (const [other, { staged }] of this.#taken) {
      if (other < index) {
        this.#taken.delete(other);
        void staged.discard();
      }
    }
    const taken = this.#taken.get(index);
    if (taken === undefined) throw new Error(`the records of snapshot ${index} are missing`);
    return taken;
  }

  /** Replaces the state within one step of the event loop, before any answer that waited for it leaves. */
  #installed(point: AppliedPoint): void {
    this.#taken.get(point.index)?.restoration.finish();
    this.#taken.delete(point.index);
    this.#applier.installed(point);
    this.#observeMembership(point.index, point.confState);
    this.#options.reads.applied(point.index);
    this.#options.onApplied(point.index);
  }

  #takeApplied(): LogBatch["applied"] {
    return { point: this.#applier.applied, changes: this.#options.machine.takeChanges() };
  }

  #written(writes: readonly Write[]): void {
    if (this.#ended) return;
    this.#guard(() => {
      for (const write of writes) {
        this.#pendingVotes.written(write);
        this.#core.written(write);
      }
      this.#send(writes.flatMap(({ answers }) => answers));
    });
    this.turn();
  }

  /** Passes input from outside to the core. The next turn handles the result. */
  #feed(input: () => void): void {
    if (this.#ended) return;
    this.#guard(input);
    this.schedule();
  }

  #proposeWaiting(): void {
    const { proposals, limits } = this.#options;
    if (!proposals.areWaiting) return;
    const { role, term, leader } = this.board.status;
    if (role !== "leader") return proposals.rejectWaiting(notLeader(leader));
    const reason = this.mute;
    if (reason !== null) return proposals.rejectWaiting(mute(reason, leader));
    while (proposals.areWaiting) {
      const batch = proposals.take(term, limits.proposalBatchBytesMax);
      const refusal = this.#core.propose(batch.map(({ entry }) => entry));
      if (refusal === null) continue;
      const error = dropped(refusal, leader);
      if (refusal === "backlog") this.#reportOnce("warn", `refusing requests: ${error.message}`);
      for (const { number } of batch) proposals.reject(number, error);
    }
  }

  #askReads(): void {
    if (this.board.status.leader === null || this.mute !== null) return;
    const context = this.#options.reads.begin();
    if (context !== null) this.#core.read(context);
  }

  /** Reacts to the status changes of the turn. */
  #publish(): void {
    const { proposals, reads } = this.#options;
    this.#observeCore();
    const changed = this.board.publish(this.#applier.applied.term);
    if (changed === null) return;
    this.#reported.clear();
    const { before, now } = changed;
    if (now.role === "pre-candidate" && before.role !== now.role)
      this.#options.report("info", `no leader is heard in term ${now.term}: asking for pre-votes`);
    if (now.role !== "leader" || now.term !== before.term) {
      proposals.rejectBefore(now.role === "leader" ? now.term : Infinity, unknownOutcome(now.leader));
    }
    if (now.term !== before.term || now.leader !== before.leader) {
      reads.restart();
      if (reads.size > 0) this.schedule();
    }
    this.board.notify();
  }

  /** Runs `action`; if it throws, an invariant is broken and this member ends. */
  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error)));
    }
  }

  #fail(error: Error): void {
    if (this.#ended) return;
    this.#ended = true;
    // Store nothing more: the state in memory may contain half of an entry.
    void this.#writer.stop();
    this.#options.onFatal(error);
  }
}
