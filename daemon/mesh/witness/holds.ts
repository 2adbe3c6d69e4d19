import type * as grpc from "@grpc/grpc-js";
import type { HoldAnswer__Output } from "../../../proto/gen/gpumesh/v1/HoldAnswer.ts";
import type { HoldPing } from "../../../proto/gen/gpumesh/v1/HoldPing.ts";
import { silenceMaxMs } from "../dial-policy.ts";
import type { Directory } from "../members/directory.ts";
import type { PeerConnection, Peers } from "../peers.ts";

const PING_INTERVAL_MS = 1_000;
/** With so many members, no ping is sent while renewals keep the lease fresh. Pings would be most of all messages. */
const PAUSES_FROM_MEMBERS = 16;
/** In a large mesh it counts as fresh for longer than one interval, at the price of a smaller reserve. */
const FRESH_LEASE_MS_IF_LARGE = 2_000;

export interface HoldsOptions {
  readonly self: string;
  readonly directory: Directory;
  readonly peers: Pick<Peers, "connection" | "drop">;
  /** Includes the time that the machine sleeps, so that a suspended machine gains no time. */
  readonly bootClockMs: () => number;
  /** When the lease ends. Without it, pings never pause. */
  readonly deadlineMs?: () => number;
  /**
   * Called when more than half of the witnesses have answered pings that were sent at `sinceMs` or later. This happens
   * once a second. The first time, and where pings may pause, it also happens as soon as it is true, because running
   * ranks may have little time left.
   */
  readonly onHeld: (sinceMs: number) => void;
}

/**
 * Pings the witnesses of the mesh once a second to prove that this node can be reached. The time that counts is when a
 * ping was sent, and not when the answer arrived: the witness may have answered at any time in between.
 */
export class Holds {
  readonly #options: HoldsOptions;
  readonly #lines = new Map<string, HoldLine>();
  readonly #outcome = Promise.withResolvers<void>();
  #timer: NodeJS.Timeout | null = null;
  #wasHeld = false;

  constructor(options: HoldsOptions) {
    this.#options = options;
  }

  start(): void {
    // Reads answers that arrived during a stall before it counts them.
    this.#timer = setInterval(() => setImmediate(() => this.#beat()), PING_INTERVAL_MS);
    this.#beat();
  }

  /** Resolves when this node is held, or when too many witnesses have failed to answer for it to be held now. */
  outcome(): Promise<void> {
    return this.#outcome.promise;
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    for (const line of this.#lines.values()) line.close();
    this.#lines.clear();
  }

  #beat(): void {
    if (this.#timer === null) return;
    const { self, directory, bootClockMs, deadlineMs } = this.#options;
    const nowMs = bootClockMs();
    const { members: next, leaseMs } = directory.nextWitnesses() ?? { members: [], leaseMs: 0 };
    // The next witnesses must hold this node first: otherwise it would rely on witnesses that it may not reach. Those that
    // have left the mesh meanwhile never will. The leader replaces the set once all nodes have taken it.
    const here = next.filter((name) => name === self || directory.byName(name) !== undefined);
    const nextSinceMs = this.#heldSince(here, nowMs);
    if (nextSinceMs !== null && nowMs < nextSinceMs + leaseMs) directory.takeNextWitnesses();
    this.#tell(nowMs);
    const members = [...new Set([...directory.witnesses().members, ...next])];
    for (const [name, line] of this.#lines) {
      if (members.includes(name)) continue;
      line.close();
      this.#lines.delete(name);
    }
    const leftMs = (deadlineMs?.() ?? nowMs) - nowMs;
    const freshMs = directory.isLarge() ? FRESH_LEASE_MS_IF_LARGE : PING_INTERVAL_MS;
    const pauses = this.#mayPause() && leftMs > directory.witnesses().leaseMs - freshMs;
    for (const name of members) {
      const line = name === self ? null : this.#lineTo(name);
      // A line is made ready before it is needed: a witness cannot shake hands with thousands of nodes within a lease.
      if (!pauses || line?.isReady === false) line?.ping(nowMs, silenceMaxMs(directory, "witness"));
    }
    this.#lookForFailure();
  }

  #mayPause(): boolean {
    const { directory } = this.#options;
    return directory.size() >= PAUSES_FROM_MEMBERS && directory.nextWitnesses() === null;
  }

  #heard(): void {
    if (this.#timer === null || (this.#wasHeld && !this.#mayPause())) return;
    this.#tell(this.#options.bootClockMs());
    this.#lookForFailure();
  }

  #tell(nowMs: number): void {
    const sinceMs = this.#heldSince(this.#options.directory.witnesses().members, nowMs);
    if (sinceMs === null) return;
    this.#wasHeld = true;
    this.#options.onHeld(sinceMs);
    this.#outcome.resolve();
  }

  #lookForFailure(): void {
    const { members } = this.#options.directory.witnesses();
    const mayHold = members.map((name) => (this.#lines.get(name)?.hasFailed === true ? null : 0));
    if (heldSince(mayHold) === null) this.#outcome.resolve();
  }

  #heldSince(witnesses: readonly string[], nowMs: number): number | null {
    const { self } = this.#options;
    const sentTo = (name: string): number | null =>
      name === self ? nowMs : (this.#lines.get(name)?.heldSinceMs ?? null);
    return heldSince(witnesses.map(sentTo));
  }

  #lineTo(name: string): HoldLine {
    let line = this.#lines.get(name);
    if (line === undefined) {
      line = new HoldLine(name, this.#options.peers, () => this.#heard());
      this.#lines.set(name, line);
    }
    return line;
  }
}

/**
 * The time since which more than half of the witnesses hold this node, or null if they do not. `sentMs` has one value
 * for each witness: when its newest answered ping was sent, or null if there is none.
 */
export function heldSince(sentMs: readonly (number | null)[]): number | null {
  const newestFirst = sentMs.filter((sent) => sent !== null).toSorted((a, b) => b - a);
  return newestFirst[Math.floor(sentMs.length / 2)] ?? null;
}

/** The pings to one witness. When a stream ends, a new one replaces it. */
class HoldLine {
  /** When the newest answered ping was sent; null before the first answer. */
  heldSinceMs: number | null = null;
  /** Whether a stream could not be opened, was silent, or has ended. */
  hasFailed = false;
  readonly #name: string;
  readonly #peers: HoldsOptions["peers"];
  /** Called when a ping was answered, and when a stream has ended. */
  readonly #onChange: () => void;
  #stream: grpc.ClientDuplexStream<HoldPing, HoldAnswer__Output> | null = null;
  /** The unanswered pings, oldest first. There are only a few, because a silent connection is soon replaced. */
  #pings: { readonly sequence: number; readonly sentMs: number }[] = [];
  #sequence = 0;
  #connection: PeerConnection | null = null;

  constructor(name: string, peers: HoldsOptions["peers"], onChange: () => void) {
    this.#name = name;
    this.#peers = peers;
    this.#onChange = onChange;
  }

  /** Whether its stream is open, and has answered every ping. The keepalive of gRPC ends a stream that breaks later. */
  get isReady(): boolean {
    return this.#stream !== null && this.#pings.length === 0;
  }

  /** A silent connection is replaced: after an interruption TCP waits ever longer to send again, and a lease does not last that long. */
  ping(nowMs: number, silentAfterMs: number): void {
    const [oldest] = this.#pings;
    if (oldest !== undefined && nowMs - oldest.sentMs >= silentAfterMs) {
      // While the connection is kept, a late answer on it still counts.
      const isKept = !this.#peers.drop(this.#name) && this.#peers.connection(this.#name) === this.#connection;
      if (!isKept) this.close();
      this.hasFailed = true;
    }
    this.#stream ??= this.#open();
    if (this.#stream === null) return;
    this.#sequence += 1;
    this.#pings.push({ sequence: this.#sequence, sentMs: nowMs });
    this.#stream.write({ sequence: this.#sequence });
  }

  close(): void {
    const stream = this.#stream;
    this.#stream = null;
    stream?.cancel();
  }

  #open(): grpc.ClientDuplexStream<HoldPing, HoldAnswer__Output> | null {
    this.#connection = this.#peers.connection(this.#name);
    const stream = this.#connection?.peer.hold() ?? null;
    this.#pings = [];
    this.hasFailed ||= stream === null;
    const over = (): void => {
      if (stream === this.#stream) this.#stream = null;
      this.hasFailed = true;
      this.#onChange();
    };
    stream?.on("error", over);
    stream?.on("end", over);
    stream?.on("data", ({ sequence }: HoldAnswer__Output) => {
      const answered = this.#pings.find((ping) => ping.sequence === sequence);
      if (stream !== this.#stream || answered === undefined) return;
      this.#pings = this.#pings.filter((ping) => ping.sequence > sequence);
      this.heldSinceMs = answered.sentMs;
      this.#onChange();
    });
    return stream;
  }
}
