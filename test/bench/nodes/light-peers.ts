import type { SecureContext } from "node:tls";
import type { DialPolicy } from "../../../daemon/mesh/dial-policy.ts";
import type { PeerConnection, Peers } from "../../../daemon/mesh/peers.ts";
import type { FromLeader__Output } from "../../../proto/gen/gpumesh/v1/FromLeader.ts";
import { loadMesh } from "../../../proto/load.ts";
import type { Dialer } from "./dialer.ts";
import { LightConnection } from "./light-connection.ts";

const { Session, Hold } = loadMesh().Peer.service;
/** The same directory comes to all nodes, and is decoded once. */
let lastDirectory: { readonly bytes: Buffer; readonly message: FromLeader__Output } | null = null;

interface Open {
  readonly connection: LightConnection;
  readonly clients: PeerConnection;
  readonly openedAtMs: number;
  reachedAtMs: number | null;
}

/** One node's connections to the real daemons, for sessions and pings. */
export class LightPeers implements Pick<Peers, "connection" | "connectionThrough" | "drop"> {
  readonly #dialer: Dialer;
  readonly #secureContext: SecureContext;
  readonly #connections = new Map<string, Open>();
  readonly #policy: DialPolicy;

  constructor(dialer: Dialer, secureContext: SecureContext, policy: DialPolicy) {
    this.#policy = policy;
    this.#dialer = dialer;
    this.#secureContext = secureContext;
  }

  connection(name: string): PeerConnection | null {
    const known = this.#connections.get(name);
    if (known?.connection.isOpen === true) return known.clients;
    const socket = this.#dialer.dial(name, this.#secureContext, () => (open.reachedAtMs = performance.now()));
    if (socket === null) return null;
    const connection = new LightConnection(socket);
    const session = { ...Session, responseDeserialize: (bytes: Buffer) => this.#withoutPlayed(bytes) };
    const peer = { session: () => connection.call(session), hold: () => connection.call(Hold) };
    // Links and holds use nothing else.
    const clients = { peer } as unknown as PeerConnection;
    const open: Open = { connection, clients, openedAtMs: performance.now(), reachedAtMs: null };
    this.#connections.set(name, open);
    return clients;
  }

  connectionThrough(): Promise<null> {
    return Promise.resolve(null);
  }

  /**
   * While dials are paced, keeps the connection. It seems silent when this process is late, and thousands of new handshakes in one thread would
   * make it later for ever. The connections of a killed daemon end by themselves.
   */
  drop(name: string): boolean {
    const [open, nowMs] = [this.#connections.get(name), performance.now()];
    if (open === undefined || this.#dialer.isPaced) return true;
    const ages = {
      openedForMs: nowMs - open.openedAtMs,
      reachedForMs: open.reachedAtMs && nowMs - open.reachedAtMs,
    };
    if (!this.#policy.replaces(name, ages, nowMs)) return false;
    open.connection.close();
    return true;
  }

  close(): void {
    for (const { connection } of this.#connections.values()) connection.close();
  }

  /** Each simulated node would otherwise keep all others, in this one process. */
  #withoutPlayed(bytes: Buffer): FromLeader__Output {
    if (lastDirectory?.bytes.equals(bytes) === true) return lastDirectory.message;
    const message = Session.responseDeserialize(bytes);
    if (!message.directory) return message;
    const { addresses } = this.#dialer;
    message.directory.nodes = message.directory.nodes.filter(({ name }) => addresses.has(name));
    lastDirectory = { bytes: Buffer.from(bytes), message };
    return message;
  }
}
