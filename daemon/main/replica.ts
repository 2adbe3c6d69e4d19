import { join } from "node:path";
import type { Logger, LogLevel } from "../../runtime/logger.ts";
import type { AddJoinToken, InitialiseMesh } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import { eventOfLead } from "../../model/events/mesh-event.ts";
import { leaderCalls, type LeaderCalls } from "../api/leader-calls.ts";
import type { InquiryOptions } from "../leader/inquiry.ts";
import { inquire } from "../leader/inquiry.ts";
import { Leader } from "../leader/leader.ts";
import type { MachineMaker } from "../leader/machines.ts";
import { decide, planScaling } from "../leader/scheduling.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { MeshClock } from "../mesh/mesh-clock.ts";
import type { Message } from "../raft/consensus/message.ts";
import { GrpcTransport } from "../raft/transport/grpc-transport.ts";
import type { PeerGate } from "../raft/peers/peer-gate.ts";
import type { OpenChannel } from "../raft/transport/peer-link.ts";
import type { SnapshotTransfer } from "../raft/transport/transport.ts";
import { EventTrail } from "../state-store/event-trail.ts";
import { RaftStore } from "../state-store/raft-store.ts";
import type { Store } from "../state-store/store.ts";
import { deliver } from "../notify/deliver.ts";
import { collectRarely, optimize } from "./optimizer.ts";

export interface ReplicaOptions {
  readonly number: number;
  readonly meshId: string;
  readonly folder: string;
  readonly directory: Directory;
  readonly openChannel: OpenChannel;
  readonly inquiry: InquiryOptions;
  /** The first commands of a mesh that this daemon founds; null if it joined an existing mesh. */
  readonly meshBootstrap: readonly (InitialiseMesh | AddJoinToken)[] | null;
  readonly maker: MachineMaker;
  readonly now: () => number;
  readonly clock?: MeshClock;
  readonly log: Logger;
  readonly onFatal: (error: Error) => void;
}

/** This daemon's copy of the replicated state, with the loops that run while it leads. Only raft members have one. */
export class Replica {
  /** The users' calls that only a leader carries out. */
  readonly calls: LeaderCalls;
  readonly store: Store;
  readonly leader: Leader;
  readonly #transport: GrpcTransport;
  readonly #raftStore: RaftStore;
  readonly #directory: Directory;
  readonly #unsubscribe: () => void;

  readonly #events: EventTrail;

  private constructor(
    options: ReplicaOptions,
    transport: GrpcTransport,
    store: RaftStore,
    events: EventTrail,
  ) {
    const { directory, inquiry, maker, now, meshBootstrap, log } = options;
    this.calls = leaderCalls(decide, planScaling, events);
    this.#events = events;
    this.store = store;
    this.#raftStore = store;
    this.#transport = transport;
    this.#directory = directory;
    const unfollowLead = followLead(store, directory, events, now);
    const followDirectory = (): void => {
      transport.setPeers(raftPeers(directory, options.number));
      if (directory.isLarge()) collectRarely();
    };
    // Subscribe before the leader starts, because it may change the directory at once. The first call covers changes
    // since the log was opened.
    const unfollowDirectory = directory.onChange(followDirectory);
    this.#unsubscribe = () => {
      unfollowDirectory();
      unfollowLead();
    };
    followDirectory();
    this.leader = new Leader({
      store,
      directory,
      inquire: (witnesses, nodes) => inquire(inquiry, witnesses, nodes),
      notifier: { events, deliver },
      maker,
      peers: inquiry.peers,
      now,
      clock: options.clock,
      meshBootstrap,
      log,
    });
  }

  /** Opens the log and replays it. The replica then takes part in elections. */
  static async start(options: ReplicaOptions): Promise<Replica> {
    optimize();
    const transport = new GrpcTransport({ openChannel: options.openChannel });
    transport.setPeers(raftPeers(options.directory, options.number));
    const events = await EventTrail.open(join(options.folder, "..", "events"), options.log);
    const raft = {
      id: options.number,
      meshId: options.meshId,
      folder: options.folder,
      transport,
      bootstrap: options.meshBootstrap === null ? null : { voters: [options.number] },
      onFatal: options.onFatal,
      report: (level: LogLevel, line: string) => options.log(`raft: ${line}`, level),
      nodeName: (number: number) => options.directory.byNumber(number)?.name,
    };
    const store = await RaftStore.start(raft, events.note).catch(async (error: unknown) => {
      await transport.stop();
      throw error;
    });
    return new Replica(options, transport, store, events);
  }

  /** Decides which peers may send raft messages to this daemon; null while the replica does not run. */
  get gate(): PeerGate | null {
    return this.#transport.gate;
  }

  /** Takes a raft message from the network. The sender must be verified. */
  deliver(message: Message): void {
    this.#transport.deliver(message);
  }

  /** Takes note that a member has broken off its stream of raft messages. */
  brokenOff(number: number): void {
    this.#transport.brokenOff(number);
  }

  /** Takes a snapshot from the network. The sender must be verified. */
  deliverSnapshot(transfer: SnapshotTransfer): Promise<void> {
    return this.#transport.deliverSnapshot(transfer);
  }

  /**
   * Whether this is a member now, by this replica's log or by the directory, which may know a newly added member first.
   */
  isMember(number: number): boolean {
    if (this.#raftStore.isMember(number)) return true;
    const role = this.#directory.byNumber(number)?.raftRole;
    return role === "voter" || role === "learner";
  }

  async stop(): Promise<void> {
    this.#unsubscribe();
    await this.#raftStore.transferLeader();
    this.leader.stop();
    await this.#raftStore.stop();
    await this.#transport.stop();
    await this.#events.flush();
  }
}

/** Notes each new leader. */
function followLead(
  store: RaftStore,
  directory: Directory,
  events: EventTrail,
  now: () => number,
): () => void {
  return store.onNewLeader(({ leader, term, index }) => {
    const name = directory.byNumber(leader)?.name;
    if (name !== undefined) events.note([eventOfLead(nodeId(name), term, index, now())]);
  });
}

function raftPeers(directory: Directory, self: number): Map<number, { name: string; address: string }> {
  const peers = new Map<number, { name: string; address: string }>();
  for (const { number, name, address, raftRole } of directory.members()) {
    if (number !== self && address !== "" && raftRole !== "client") peers.set(number, { name, address });
  }
  return peers;
}
