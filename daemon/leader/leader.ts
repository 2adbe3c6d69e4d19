import { randomBytes } from "node:crypto";
import { Prefetching, prefetchThrough } from "./prefetch.ts";
import type { Logger } from "../../runtime/logger.ts";
import type { AddJoinToken, InitialiseMesh } from "../../model/command.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { MeshClock } from "../mesh/mesh-clock.ts";
import type { Leadership, Store } from "../state-store/store.ts";
import { startCaRotation } from "./ca-rotation.ts";
import { startBackups } from "../backup/schedule.ts";
import { startClockJumps } from "./clock-jumps.ts";
import { startEvictions } from "./evictions.ts";
import { startBootstrap } from "./bootstrap.ts";
import { startExports } from "./exports.ts";
import { startPoolLimits } from "./pool-limits.ts";
import type { Answers } from "./inquiry.ts";
import { Leases } from "./leases.ts";
import { startMachines, type MachineMaker } from "./machines.ts";
import { MarkStops } from "./mark-stops.ts";
import { startMembership } from "./membership.ts";
import { startRemovals } from "./removals.ts";
import { startScheduling } from "./scheduling.ts";
import type { SessionStream } from "./sessions.ts";
import { Sessions } from "./sessions.ts";
import { startSweeping } from "./sweeping.ts";
import { startNotifier, type NotifierOptions } from "../notify/notifier.ts";
import { startVoters } from "./voters.ts";
import { startWitnesses } from "./witnesses.ts";
import { reportClone } from "../mesh/dial.ts";
import type { Peers } from "../mesh/peers.ts";
import { Replication } from "./replication.ts";
import { startHangs } from "./hangs.ts";
import { startNodeTimeouts } from "./node-timeouts.ts";
import { startDiskShortages } from "./disk-shortages.ts";
import { HubDownloads } from "./hub-downloads.ts";

const TOKEN_BYTES = 24;

export interface LeaderOptions {
  readonly store: Store;
  readonly directory: Directory;
  /** Asks all these witnesses at the same time about all these nodes. */
  readonly inquire: (witnesses: readonly NodeId[], nodes: readonly NodeId[]) => Promise<Answers>;
  /** Delivers notifications; absent if this daemon sends none. */
  readonly notifier?: Pick<NotifierOptions, "events" | "deliver">;
  /** Makes machines for pools; absent where nobody does. */
  readonly maker?: MachineMaker;
  /** Reaches the nodes that copy results; absent where none does. */
  readonly peers?: Peers;
  readonly now: () => number;
  /** The source of `now`; absent where nobody watches for jumps. */
  readonly clock?: MeshClock | undefined;
  /** The first commands of a new mesh; null on every daemon except the bootstrap node. */
  readonly meshBootstrap: readonly (InitialiseMesh | AddJoinToken)[] | null;
  readonly log: Logger;
}

/**
 * Runs the leader's loops while this daemon leads, with a new set for each term. The loops share data only through the
 * store.
 */
export class Leader {
  readonly #options: LeaderOptions;
  readonly #unsubscribe: () => void;
  #term: {
    readonly number: number;
    readonly sessions: Sessions;
    readonly leases: Leases;
    readonly prefetching: Prefetching | undefined;
    readonly downloads: HubDownloads | undefined;
    readonly markStops: MarkStops | undefined;
    readonly stops: readonly (() => void)[];
  } | null = null;

  constructor(options: LeaderOptions) {
    this.#options = options;
    this.#unsubscribe = options.store.onLeadership((leadership) => this.#follow(leadership));
    this.#follow(options.store.leadership());
  }

  stop(): void {
    this.#unsubscribe();
    this.#end();
  }

  /** Accepts a daemon's session, or redirects the daemon to the leader. `name` and `member` are from its certificate. */
  acceptSession(stream: SessionStream, name: string, member?: number): void {
    if (this.#term !== null) return this.#term.sessions.accept(stream, name, member);
    const { directory, store } = this.#options;
    const leader = directory.members().find((member) => member.number === store.leadership().leader);
    stream.write({ notLeader: { leader: leader?.name ?? "", address: leader?.address ?? "" } });
    stream.end();
  }

  /** How long ago the node's newest renewal arrived; null while this daemon does not lead. */
  silentMs(node: NodeId): number | null {
    return this.#term?.leases.silentMs(node) ?? null;
  }

  /** Null while this daemon does not lead, or the node is not connected. */
  gpuMeterOf(node: NodeId): ReturnType<Sessions["gpuMeterOf"]> {
    return this.#term?.sessions.gpuMeterOf(node) ?? null;
  }

  /** See `Sessions.activityOf`; null while this daemon does not lead. */
  activityOf(node: NodeId, job: JobId, attempt: number): ReturnType<Sessions["activityOf"]> {
    return this.#term?.sessions.activityOf(node, job, attempt) ?? null;
  }

  /** Empty while this daemon does not lead. */
  downloadOf(key: string): string | undefined {
    return this.#term?.downloads?.statusOf(key);
  }

  prefetchOf(job: JobId): ReturnType<Prefetching["statusOf"]> {
    return this.#term?.prefetching?.statusOf(job) ?? [];
  }

  /** Undefined while this daemon does not lead. */
  get markStops(): MarkStops | undefined {
    return this.#term?.markStops;
  }

  #follow(leadership: Leadership): void {
    if (this.#term !== null && (!leadership.leads || leadership.term !== this.#term.number)) this.#end();
    if (leadership.leads && this.#term === null) this.#begin(leadership.term);
  }

  #begin(term: number): void {
    const { store, directory, inquire, notifier, maker, peers, now, clock, meshBootstrap, log } =
      this.#options;
    log(`leading in term ${term}`);
    const leases = new Leases({ store, inquire, now, log });
    const onClone = (original: string, address: string): void =>
      peers && reportClone(peers, original, address);
    const sessions = new Sessions({ store, directory, leases, term, now, log, onClone });
    leases.start();
    sessions.start();
    const token = (): string => randomBytes(TOKEN_BYTES).toString("base64url");
    const prefetching = peers && new Prefetching({ store, prefetch: prefetchThrough(peers), now, log });
    const downloads = peers && new HubDownloads({ store, peers, now, log });
    const markStops = peers && new MarkStops({ store, peers, now });
    const stops = [
      () => prefetching?.stop(),
      () => downloads?.stop(),
      () => leases.stop(),
      () => sessions.stop(),
      startMembership(store, directory),
      startScheduling({ store, now, token, log, markStops, isInDoubt: (node) => leases.isInDoubt(node) }),
      ...(clock === undefined
        ? []
        : [startClockJumps({ store, clock, clocks: () => sessions.clocks(), log })]),
      startNodeTimeouts({ store, now, log }),
      startSweeping({ store, now, log }),
      startVoters({ store, now, log }),
      startRemovals({ store, now, log }),
      ...(peers === undefined
        ? []
        : [startCaRotation({ store, peers, now, log }), startExports({ store, peers, now, log })]),
      startBackups({ store, now, log }),
      startEvictions({ store, now, log }),
      startHangs({ store, sessions, now, log }),
      startDiskShortages({ store, sessions, now, log }),
      startPoolLimits({ store, sessions, now, log }),
      ...(notifier === undefined ? [] : [startNotifier({ store, ...notifier, now, log })]),
      ...(maker === undefined ? [] : [startMachines({ store, maker, now, log })]),
      ...(peers === undefined ? [] : [Replication.start({ store, directory, peers, now, log })]),
      startWitnesses({ store, leases, now, log }),
      startBootstrap({ store, commands: meshBootstrap ?? [], log }),
    ];
    this.#term = { number: term, sessions, leases, prefetching, downloads, markStops, stops };
  }

  #end(): void {
    const term = this.#term;
    this.#term = null;
    if (term === null) return;
    this.#options.log(`no longer leading (term ${term.number})`);
    for (const stop of term.stops) stop();
  }
}
