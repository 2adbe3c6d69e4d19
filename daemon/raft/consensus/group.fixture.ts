import { decodeChange } from "./change-entry.ts";
import type { Write } from "./effects.ts";
import { EMPTY_BYTES } from "./entry.ts";
import type { Entry } from "./entry.ts";
import { allMembers, EMPTY_CONF_STATE } from "./membership.ts";
import type { ConfState } from "./membership.ts";
import { MemoryLog } from "./memory-log.fixture.ts";
import type { Message, MessageType, Snapshot } from "./message.ts";
import { RaftCore } from "./raft-core.ts";
import type { CoreStatus } from "./raft-core.ts";
import type { Settings } from "./settings.ts";

export const ELECTION_TICKS = 10;
/** The first members begin with a snapshot up to this entry, in term 1. */
export const START = 10;

export interface GroupOptions extends Partial<Omit<Settings, "id">> {
  readonly voters: readonly number[];
  readonly learners?: readonly number[];
  /** They run with an empty disk, and are no members yet. */
  readonly joining?: readonly number[];
  /** The terms of a member's entries after `START`. */
  readonly logs?: Readonly<Record<number, readonly number[]>>;
}

/** A core with its disk, and a record of all that it has done. */
export class TestMember {
  core: RaftCore;
  readonly disk: MemoryLog;
  /** While false, writes queue up. */
  diskWorks = true;
  /** While false, committed entries queue up. */
  applies = true;
  writes: Write[] = [];
  applied: Snapshot["metadata"];
  readonly commands: string[] = [];
  readonly reads: (readonly [name: string, index: number])[] = [];
  readonly lines: string[] = [];
  readonly #settings: Settings;
  readonly #send: (message: Message) => void;
  #toApply: (readonly Entry[])[] = [];

  constructor(settings: Settings, disk: MemoryLog, send: (message: Message) => void) {
    this.#settings = settings;
    this.#send = send;
    this.disk = disk;
    this.applied = disk.start;
    this.core = new RaftCore(settings, disk, disk.start.index);
  }

  get status(): CoreStatus {
    return this.core.status();
  }

  get membership(): ConfState {
    return this.applied.confState;
  }

  /** The terms of the durable entries. */
  get terms(): readonly number[] {
    return this.disk.stored.map(({ term }) => term);
  }

  propose(...commands: readonly string[]): ReturnType<RaftCore["propose"]> {
    return this.core.propose(commands.map(bytes));
  }

  read(name: string): void {
    this.core.read(bytes(name));
  }

  /** Each timeout is the longest possible. */
  tick(count: number): void {
    for (let done = 0; done < count; done++) this.core.tick(0.99);
  }

  compact(): void {
    this.disk.compactTo(this.applied);
  }

  restart(): void {
    this.writes = [];
    this.#toApply = [];
    this.applied = this.disk.start;
    this.core = new RaftCore(this.#settings, this.disk, this.disk.start.index);
  }

  /** Returns whether there was anything to do. */
  work(): boolean {
    if (this.core.hasEffects) this.#takeEffects();
    else if (this.applies && this.#toApply.length > 0) this.#apply(this.#toApply.shift()!);
    else if (this.diskWorks && this.writes.length > 0) this.finishWrite();
    else return false;
    return true;
  }

  finishWrite(): void {
    const write = this.writes.shift()!;
    this.disk.store(write);
    this.applied = write.snapshot?.metadata ?? this.applied;
    this.core.written(write);
    for (const answer of write.answers) this.#send(answer);
  }

  #takeEffects(): void {
    const { messages, write, toApply, reads, lines } = this.core.takeEffects();
    for (const message of messages) this.#send(message);
    if (write !== null) this.writes.push(write);
    if (toApply.length > 0) this.#toApply.push(toApply);
    for (const { name, index } of reads) this.reads.push([new TextDecoder().decode(name), index]);
    for (const { text } of lines) this.lines.push(text);
  }

  #apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const change = decodeChange(entry);
      const outcome = change === null ? null : this.core.applyChange(change);
      const confState = outcome?.ok === true ? outcome.membership : this.membership;
      this.applied = { index: entry.index, term: entry.term, confState };
      if (change === null && entry.data.length > 0) this.commands.push(new TextDecoder().decode(entry.data));
    }
    this.core.applied(entries);
  }
}

/** Members on a network that keeps the order of messages. Nothing happens outside `settle`. */
export class Group {
  /** Decides which messages get lost. */
  loses: (message: Message) => boolean = () => false;
  readonly #members = new Map<number, TestMember>();
  #sent: Message[] = [];
  readonly #inFlight: Message[] = [];

  constructor({ voters, learners = [], joining = [], logs = {}, ...changed }: GroupOptions) {
    const confState = { ...EMPTY_CONF_STATE, voters, learners };
    for (const id of [...allMembers(confState), ...joining]) {
      const blank = { index: 0, term: 0, confState: EMPTY_CONF_STATE };
      const start = joining.includes(id) ? blank : { index: START, term: 1, confState };
      const entries = (logs[id] ?? []).map((term, nth) => emptyEntry(START + 1 + nth, term));
      const settings = { ...SETTINGS, ...changed, id };
      const send = (message: Message): void => void this.#inFlight.push(message);
      this.#members.set(id, new TestMember(settings, new MemoryLog(start, entries), send));
    }
  }

  member(id: number): TestMember {
    return this.#members.get(id)!;
  }

  /** One field of each member's status. */
  all<Field extends keyof CoreStatus>(field: Field): readonly CoreStatus[Field][] {
    return [...this.#members.values()].map(({ status }) => status[field]);
  }

  /** Loses all messages from and to these members, and no others. */
  isolate(...ids: readonly number[]): void {
    this.loses = ({ from, to }) => ids.includes(from) || ids.includes(to);
  }

  heal(): void {
    this.isolate();
  }

  /** Lets a member campaign, and settles. */
  campaign(id: number): TestMember {
    this.member(id).core.campaign();
    this.settle();
    return this.member(id);
  }

  /** Ticks one member, and settles after each tick. */
  tick(id: number, count = 1): void {
    for (let done = 0; done < count; done++) {
      this.member(id).tick(1);
      this.settle();
    }
  }

  /** Runs until nothing is left to do. */
  settle(): void {
    this.#sent = [];
    for (;;) {
      if ([...this.#members.values()].some((member) => member.work())) continue;
      const message = this.#inFlight.shift();
      if (message === undefined) return;
      this.#sent.push(message);
      if (!this.loses(message)) this.#members.get(message.to)?.core.receive(message);
    }
  }

  /** The messages of this type in the last `settle`, the lost ones included. */
  sent(type: MessageType, where: Partial<Pick<Message, "from" | "to">> = {}): readonly Message[] {
    return this.#sent.filter(
      (sent) =>
        sent.type === type && sent.from === (where.from ?? sent.from) && sent.to === (where.to ?? sent.to),
    );
  }
}

export function emptyEntry(index: number, term: number): Entry {
  return { index, term, type: "EntryNormal", data: EMPTY_BYTES };
}

const SETTINGS: Omit<Settings, "id"> = {
  electionTicks: ELECTION_TICKS,
  heartbeatTicks: 1,
  messageBytesMax: 1000,
  applyingBytesMax: 1000,
  uncommittedBytesMax: 1000,
  inflightMessagesMax: 100,
  inflightBytesMax: 10_000,
  nameMember: (id) => `node-${id}`,
};

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
