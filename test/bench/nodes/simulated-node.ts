import { Lease } from "../../../daemon/agent/link/lease.ts";
import { Link } from "../../../daemon/agent/link/link.ts";
import type { Directory } from "../../../daemon/mesh/members/directory.ts";
import { Holds } from "../../../daemon/mesh/witness/holds.ts";
import { FORMAT } from "../../../model/format.ts";
import { testFacts } from "../../../state/testing/cluster.fixture.ts";
import type { LightPeers } from "./light-peers.ts";

/** A spot machine with 8 GPUs that runs nothing. It has the daemon's own link to the leader, pings and lease. */
export class SimulatedNode {
  /** Resolves when it has its first lease. */
  readonly leased: Promise<void>;
  /** The term of the leader that has last extended its lease; 0 before the first. */
  term = 0;
  #leasesBegun = 0;
  readonly #lease = new Lease();
  readonly #link: Link;
  readonly #holds: Holds;
  readonly #peers: LightPeers;

  constructor(self: string, directory: Directory, peers: LightPeers) {
    this.#peers = peers;
    const first = Promise.withResolvers<void>();
    this.leased = first.promise;
    // Nobody listens there, and nobody calls a node without work.
    const facts = { ...testFacts(self, { spot: true, format: FORMAT }), address: "127.0.0.1:1" };
    const common = { self, peers, directory, bootClockMs: (): number => performance.now() };
    this.#link = new Link({
      ...common,
      lease: this.#lease,
      witnessGeneration: () => directory.witnesses().generation,
      facts: () => facts,
      statuses: () => [],
      activities: () => ({}),
      absentMs: () => 0,
      onOrder: () => undefined,
      onLeftBehind: (reason) => first.reject(new Error(`${self} is refused: ${reason}`)),
      onWelcome: () => undefined,
      onLeaderClock: () => (this.term = this.#link.leader()?.term ?? 0),
      onLease: () => {
        this.#leasesBegun = this.#lease.number;
        first.resolve();
      },
      log: () => undefined,
    });
    this.#holds = new Holds({
      ...common,
      deadlineMs: () => this.#lease.deadlineMs(),
      onHeld: (sinceMs) => this.#lease.hold(sinceMs, directory.witnesses().leaseMs, performance.now()),
    });
    this.#link.start();
    this.#holds.start();
  }

  /** Whether its lease has run out at any time. */
  get hasLostLease(): boolean {
    return this.#leasesBegun > 1 || this.#lease.deadlineMs() < performance.now();
  }

  /** Whether it has a leader and a lease. */
  get isBack(): boolean {
    return this.#link.leader() !== null && this.#lease.deadlineMs() > performance.now();
  }

  stop(): void {
    this.#link.stop();
    this.#holds.stop();
    this.#peers.close();
  }
}
