import * as grpc from "@grpc/grpc-js";
import type { Logger } from "../../../runtime/logger.ts";
import { session } from "../../../scheduler/model/ids.ts";
import type { NodeFacts } from "../../../scheduler/model/node/node.ts";
import type { FromAgent } from "../../../proto/gen/gpumesh/v1/FromAgent.ts";
import type { FromLeader__Output } from "../../../proto/gen/gpumesh/v1/FromLeader.ts";
import type { PartActivity } from "../../../proto/gen/gpumesh/v1/PartActivity.ts";
import type { PartStatus } from "../../../proto/gen/gpumesh/v1/PartStatus.ts";
import { namedLeaderSlackMs, REDIAL, silenceMaxMs, spreadMs } from "../../mesh/dial-policy.ts";
import type { Directory, Member } from "../../mesh/members/directory.ts";
import type { PeerConnection, Peers } from "../../mesh/peers.ts";
import { membersOf, usersOf, removedOf, witnessesOf } from "../../mesh/members/directory-wire.ts";
import { Callees } from "./callees.ts";
import type { Callee } from "./callees.ts";
import type { Lease } from "./lease.ts";
import type { Report } from "./reports.ts";
import { Reports } from "./reports.ts";
import type { GpuReading } from "../../../proto/gen/gpumesh/v1/GpuReading.ts";

/** As often as GPUs are sampled. */
const READINGS_EVERY_MS = 5_000;
const RENEWAL_INTERVAL_MS = 1_000;

export interface LinkOptions {
  readonly self: string;
  readonly peers: Pick<Peers, "connection" | "connectionThrough" | "drop">;
  readonly directory: Directory;
  readonly lease: Lease;
  /** Generation of the newest set of witnesses on this node's disk. */
  readonly witnessGeneration: () => number;
  readonly facts: () => NodeFacts;
  /** Everything in the ledger, for the leader to compare with its own state. */
  readonly statuses: () => readonly PartStatus[];
  /** What the parts do, as a renewal reports it. */
  readonly activities: () => Record<string, PartActivity>;
  /** As in the hello. */
  readonly absentMs: () => number;
  /** By uuid. */
  readonly gpuReadings?: () => Record<string, GpuReading>;
  readonly bootClockMs: () => number;
  /** Called with an order, or with the notice that a report was settled. */
  readonly onOrder: (message: FromLeader__Output) => void;
  /** Called with the reason when the mesh has excluded this daemon: it must exit. */
  readonly onLeftBehind: (reason: string) => void;
  /** Called when a leader has accepted this daemon. */
  readonly onWelcome: () => void;
  /** Called when the lease's deadline has moved. */
  readonly onLease: () => void;
  /** What the leader's wall clock showed a moment ago, Unix ms. */
  readonly onLeaderClock?: ((nowMs: number) => void) | undefined;
  /** Called with the settings of the node's pool as JSON: its set-up task and health checks. Each session repeats them. */
  readonly onPoolSettings?: ((settingsJson: string) => void) | undefined;
  readonly log: Logger;
}

/** The leader that this daemon knows, and its term. */
export interface KnownLeader {
  readonly name: string;
  readonly term: number;
}

/**
 * The daemon's permanent connection to the leader. It calls one member after the other, follows their hints to the
 * leader, registers, renews the lease and passes orders on. It redials a lost connection at once, then with growing
 * delays.
 */
export class Link {
  readonly #options: LinkOptions;
  readonly #reports = new Reports();
  #stream: grpc.ClientDuplexStream<FromAgent, FromLeader__Output> | null = null;
  #leader: KnownLeader | null = null;
  #toldFacts = "";
  /** The members as a leader has last sent them. The directory may differ, because it also has found addresses. */
  #members: { readonly digest: string; readonly all: readonly Member[] } = { digest: "", all: [] };
  readonly #callees: Callees;
  /** The member that is called now. */
  #callee: Callee | null = null;
  /** The next directory is the first one of this registration. */
  #takesWitnesses = false;
  /** Closes the connection, if only this link uses it. */
  #closeLine: (() => void) | null = null;
  #delayMs = REDIAL.firstMs;
  #timer: NodeJS.Timeout | null = null;
  #renewals: NodeJS.Timeout | null = null;
  #dialledAtMs = 0;
  #lastAcceptedMs = 0;
  #readingsSentMs = -Infinity;
  #stopped = false;

  constructor(options: LinkOptions) {
    this.#options = options;
    this.#callees = new Callees(options.directory);
  }

  start(): void {
    this.#dial();
  }

  stop(): void {
    this.#stopped = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#hangUp();
  }

  /** The leader at the other end of the open connection, or null. */
  leader(): KnownLeader | null {
    return this.#leader;
  }

  /** Sends a report as soon as the connection is open, and repeats it until the leader has settled it. */
  report(report: Report): void {
    this.#reports.add(report);
    this.#sendReports();
  }

  /**
   * Sends a new hello on the open connection if the node's facts have changed since the last one. The leader handles
   * later reports after these facts.
   */
  sendFacts(): void {
    if (this.#leader === null || this.#stream === null) return;
    const factsJson = JSON.stringify(this.#options.facts());
    if (factsJson === this.#toldFacts) return;
    this.#toldFacts = factsJson;
    this.#stream.write({ hello: { factsJson, parts: [] } });
  }

  #dial(): void {
    if (this.#stopped) return;
    const { peers } = this.#options;
    const callee = this.#callees.next();
    this.#callee = callee;
    this.#dialledAtMs = this.#options.bootClockMs();
    if (callee === null) return this.#redial();
    if (callee.through === null) return this.#open(callee, peers.connection(callee.name));
    peers.connectionThrough(callee.through, callee.name).then(
      (line) => {
        if (this.#stopped) return line?.close();
        this.#closeLine = line?.close ?? null;
        this.#open(callee, line);
      },
      () => this.#redial(),
    );
  }

  #open({ name, through }: Callee, line: PeerConnection | null): void {
    if (line === null) return this.#redial();
    if (through !== null)
      this.#options.log(`${name} does not answer directly: connecting through ${through}`);
    const stream = line.peer.session();
    this.#stream = stream;
    // Silence counts from now on, so that the link also leaves a member that accepts the call and never answers.
    this.#lastAcceptedMs = this.#options.bootClockMs();
    stream.on("data", (message: FromLeader__Output) => this.#receive(name, stream, message));
    stream.on("error", ({ code, details }: grpc.ServiceError) => {
      if (code === grpc.status.PERMISSION_DENIED && stream === this.#stream)
        this.#options.onLeftBehind(details);
      this.#lost(stream);
    });
    stream.on("end", () => this.#lost(stream));
    this.#toldFacts = JSON.stringify(this.#options.facts());
    const members = { digest: this.#members.digest };
    const [parts, absentMs] = [[...this.#options.statuses()], this.#options.absentMs()];
    stream.write({ hello: { factsJson: this.#toldFacts, parts, members, absentMs } });
    this.#reports.carried(this.#lastAcceptedMs);
    // setImmediate: messages that arrived while this process was held up are read before the silence is measured.
    this.#renewals = setInterval(() => setImmediate(() => this.#renew(stream)), RENEWAL_INTERVAL_MS);
  }

  #receive(
    from: string,
    stream: grpc.ClientDuplexStream<FromAgent, FromLeader__Output>,
    message: FromLeader__Output,
  ): void {
    if (stream !== this.#stream) return;
    if (message.notLeader) {
      this.#callees.sentTo(message.notLeader.leader, from);
      this.#lost(stream);
    } else if (message.leftBehind) {
      this.#options.onLeftBehind(message.leftBehind.reason);
    } else if (message.welcome) {
      // The session may not rely on an older set of witnesses: nobody asks those any more.
      this.#takesWitnesses = true;
      this.#options.directory.takeNextWitnesses();
      this.#leader = { name: from, term: message.welcome.term };
      this.#delayMs = REDIAL.firstMs;
      this.#options.lease.begin(message.welcome.leaseMs, session(message.welcome.session));
      this.#options.log(`leader is ${from} (term ${message.welcome.term})`);
      this.#options.onWelcome();
      this.sendFacts();
      this.#renew(stream);
    } else if (message.settled) {
      this.#reports.settle(message.settled);
      this.#options.onOrder(message);
    } else if (message.renewalAccepted) {
      this.#lastAcceptedMs = this.#options.bootClockMs();
      const { sequence, nowMs } = message.renewalAccepted;
      // Leaders of older versions do not send it.
      if (nowMs > 0) this.#options.onLeaderClock?.(nowMs);
      if (this.#options.lease.accept(sequence, this.#lastAcceptedMs) !== null) this.#options.onLease();
    } else if (message.directory) {
      const { directory } = message;
      this.#members = { digest: directory.digest, all: membersOf(directory, this.#members.all) };
      this.#options.directory.replace(
        this.#members.all,
        witnessesOf(directory),
        removedOf(directory),
        usersOf(directory),
      );
      if (this.#takesWitnesses) this.#options.directory.takeNextWitnesses();
      this.#takesWitnesses = false;
    } else if (message.pool) {
      this.#options.onPoolSettings?.(message.pool.settingsJson);
    } else {
      this.#options.onOrder(message);
    }
  }

  #renew(stream: grpc.ClientDuplexStream<FromAgent, FromLeader__Output>): void {
    if (stream !== this.#stream) return;
    const now = this.#options.bootClockMs();
    const { directory } = this.#options;
    const slackMs = this.#callee?.isHinted ? namedLeaderSlackMs(directory, now - this.#dialledAtMs) : 0;
    if (now - this.#lastAcceptedMs > silenceMaxMs(directory, "leader") + slackMs) return this.#silent(stream);
    if (this.#leader === null) return;
    const { lease, witnessGeneration, activities } = this.#options;
    const renewal = {
      witnessGeneration: witnessGeneration(),
      wallMs: Date.now(),
      activities: activities(),
      gpuReadings: this.#dueReadings(now),
    };
    stream.write({ renewal: { sequence: lease.send(now), ...renewal } });
    this.#sendReports();
  }

  #dueReadings(now: number): Record<string, GpuReading> {
    if (now - this.#readingsSentMs < READINGS_EVERY_MS) return {};
    this.#readingsSentMs = now;
    return this.#options.gpuReadings?.() ?? {};
  }

  #sendReports(): void {
    if (this.#leader === null) return;
    for (const report of this.#reports.due(this.#options.bootClockMs())) this.#stream?.write({ report });
  }

  /** Drops the connection too: TCP may take long to notice that nothing comes through. */
  #silent(stream: grpc.ClientDuplexStream<FromAgent, FromLeader__Output>): void {
    if (this.#callee !== null) {
      this.#callees.isSilent(this.#callee);
      this.#options.peers.drop(this.#callee.name);
    }
    this.#lost(stream);
  }

  #lost(stream: grpc.ClientDuplexStream<FromAgent, FromLeader__Output>): void {
    if (stream !== this.#stream) return;
    const leader = this.#leader;
    if (leader !== null) this.#options.log(`the connection to ${leader.name} is lost`, "warn");
    this.#hangUp();
    this.#redial(leader === null ? 0 : spreadMs(this.#options.directory));
  }

  #hangUp(): void {
    const stream = this.#stream;
    this.#stream = null;
    this.#leader = null;
    if (this.#renewals !== null) clearInterval(this.#renewals);
    this.#renewals = null;
    stream?.cancel();
    this.#closeLine?.();
    this.#closeLine = null;
  }

  #redial(extraMs = 0): void {
    if (this.#stopped) return;
    // If two members name each other as the leader, this daemon must not call them in turn without a pause.
    const delay = this.#callees.hasHint && this.#callee?.isHinted !== true ? 0 : this.#delayMs;
    // A call that timed out has waited already. So one is always under way when the network returns.
    const waitedMs = this.#options.bootClockMs() - this.#dialledAtMs;
    this.#delayMs = Math.min(this.#delayMs * 2, REDIAL.maxMs);
    this.#timer = setTimeout(() => this.#dial(), Math.max(0, delay - waitedMs) + extraMs);
  }
}
