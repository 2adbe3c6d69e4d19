import { upgradeRecord } from "../../migration/upgrade-record.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import { FORMAT, WHY_OUTDATED } from "../../model/format.ts";
import type { JobId } from "../../model/ids.ts";
import { isTerminal, type JobSummary, type SpecSummary } from "../../model/job/job.ts";
import { inShort } from "../../model/job/removal.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { apply } from "../../state/apply.ts";
import { EventWatch } from "../../state/events/event-watch.ts";
import { formatOf } from "../../state/format.ts";
import { recordAt, recordKey, removeRecord, restoreRecord } from "../../state/records.ts";
import type { StateRecord } from "../../state/records.ts";
import { createState } from "../../state/state.ts";
import type { RecordKey, StateView } from "../../state/state-view.ts";
import type { State } from "../../state/state.ts";
import { LogError } from "../raft/log/raft-log.ts";
import type { RecordChange, Restoration } from "../raft/state-machine.ts";

/**
 * The key of the state's version. It has a record of its own because entries of the log that are no commands raise it
 * too.
 */
const VERSION_KEY = "version";

const SPECS_SHARED_MAX = 1_000;

/** A command's index in the log, and its time (Unix ms). */
export interface CommandStamp {
  readonly index: number;
  readonly at: number;
}

/** Today's state machine, as raft's `StateMachine` needs it. Commands go in, and records come out, each as JSON under its key. */
export class ReplicatedState {
  /** A record that another state machine wrote has its bytes. */
  #changed = new Map<RecordKey, Uint8Array | null>();
  /** The records that the present command has written or removed. */
  readonly #touched = new Set<RecordKey>();
  #state = createState((key) => this.#noteChange(key));
  #storedVersion = 0;
  readonly #specs = new Map<string, SpecSummary>();
  /** Ended jobs whose whole records were handed out to be stored. */
  #handedOut: JobId[] = [];
  #events = new EventWatch();
  readonly #onEvents: (events: readonly MeshEvent[]) => void;

  /** @param onEvents gets what the commands bring about */
  constructor(onEvents: (events: readonly MeshEvent[]) => void = () => undefined) {
    this.#onEvents = onEvents;
  }

  /** The present state. A snapshot from the leader replaces it with another object. */
  get view(): StateView {
    return this.#state;
  }

  apply(command: Command, index: number): ApplyResult {
    this.#touched.clear();
    const result = apply(this.#state, command, index);
    this.#conclude({ index, at: command.at });
    return result;
  }

  /**
   * Takes over the records that another state machine has written for a command. They are stored byte for byte.
   *
   * @param goOn may change the state further, as a part of that command
   */
  follow(changes: readonly RecordChange[], command: CommandStamp, goOn: (state: State) => void): void {
    const records = changes.filter(({ key }) => key !== VERSION_KEY);
    this.#state.advance(command.index);
    this.#touched.clear();
    // The ids of events follow this order.
    for (const { key } of records) this.#touched.add(key as RecordKey);
    for (const { key, value } of records) if (value === null) removeRecord(this.#state, key as RecordKey);
    for (const { value } of records) if (value !== null) restoreRecord(this.#state, decodeRecord(value));
    for (const { key, value } of records) this.#changed.set(key as RecordKey, value);
    goOn(this.#state);
    this.#conclude(command);
  }

  #conclude(command: CommandStamp): void {
    checkFormat(this.#state);
    const events = this.#events.eventsOf(this.#state, this.#touched, command);
    if (events.length > 0) this.#onEvents(events);
  }

  #noteChange(key: RecordKey): void {
    this.#changed.set(key, null);
    this.#touched.add(key);
  }

  takeChanges(): readonly RecordChange[] {
    const changes: RecordChange[] = [];
    this.#forgetDetails();
    for (const [key, bytes] of this.#changed) {
      const record = recordAt(this.#state, key);
      if (record?.kind === "job" && hasDetails(record.job)) this.#handedOut.push(record.job.id);
      changes.push({ key, value: record === null ? null : (bytes ?? encode(record)) });
    }
    this.#changed.clear();
    const { version } = this.#state;
    if (version !== this.#storedVersion) changes.push({ key: VERSION_KEY, value: encode(version) });
    this.#storedVersion = version;
    return changes;
  }

  /** The changes of the last call are on the disk by now, so the details of ended jobs are there too. */
  #forgetDetails(): void {
    for (const id of this.#handedOut) {
      const key: RecordKey = `job/${id}`;
      const job = this.#state.jobs.get(id);
      if (job === undefined || this.#changed.has(key)) continue;
      restoreRecord(this.#state, { kind: "job", job: this.#inShort(job) });
      this.#changed.delete(key);
    }
    this.#handedOut = [];
  }

  /** Jobs that are alike share what is left of their specification. */
  #inShort(job: JobSummary): JobSummary {
    const short = inShort(job);
    const text = JSON.stringify(short.spec);
    const spec = this.#specs.get(text) ?? short.spec;
    if (this.#specs.size >= SPECS_SHARED_MAX) this.#specs.clear();
    this.#specs.set(text, spec);
    return { ...short, spec };
  }

  restore(): Restoration {
    let listening = false;
    const events = new EventWatch();
    let version = 0;
    const state: State = createState((key) => void (listening && this.#noteChange(key)));
    return {
      put: (key, value) => {
        if (key === VERSION_KEY) {
          version = decode(value) as number;
          return;
        }
        const record = decodeRecord(value);
        if (recordKey(record) !== key) throw outdated(`the record ${key} is unknown to this daemon`);
        events.restored(recordKey(record), record);
        const isEnded = record.kind === "job" && hasDetails(record.job);
        restoreRecord(state, isEnded ? { kind: "job", job: this.#inShort(record.job) } : record);
      },
      finish: () => {
        checkFormat(state);
        if (version > 0) state.advance(version);
        listening = true;
        this.#state = state;
        this.#changed = new Map();
        this.#events = events;
        this.#handedOut = [];
        this.#storedVersion = version;
      },
    };
  }
}

/** True for an ended job of which only the outcome is needed in memory. */
function hasDetails({ state, removed, isShort }: JobSummary): boolean {
  return isTerminal(state) && removed === undefined && isShort === undefined;
}

/** The job of a stored record. */
export function storedJob(value: Uint8Array): JobSummary {
  const record = decodeRecord(value);
  if (record.kind !== "job") throw new Error(`a record of a job was stored as ${record.kind}`);
  return record.job;
}

/** If a newer format is in force, this member might apply the next command differently from the others. */
function checkFormat(view: StateView): void {
  const format = formatOf(view);
  if (format > FORMAT)
    throw outdated(`format ${format} is in force, but this daemon knows formats only up to ${FORMAT}`);
}

function outdated(what: string): LogError {
  return new LogError("outdated", `${WHY_OUTDATED} (${what})`);
}

function encode(value: StateRecord | number): Buffer {
  return Buffer.from(JSON.stringify(value), "utf8");
}

export function decodeRecord(bytes: Uint8Array): StateRecord {
  return upgradeRecord(decode(bytes) as StateRecord);
}

/** The bytes were encoded above, and the log has verified their checksum. */
function decode(bytes: Uint8Array): unknown {
  return JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("utf8"));
}
