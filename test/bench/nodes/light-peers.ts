import type { SecureContext } from "node:tls";
import type { PeerConnection, Peers } from "../../../daemon/mesh/peers.ts";
import type { FromLeader__Output } from "../../../proto/gen/gpumesh/v1/FromLeader.ts";
import { loadMesh } from "../../../proto/load.ts";
import type { Dialer } from "./dialer.ts";
import { LightConnection } from "./light-connection.ts";

const { Session, Hold } = loadMesh().Peer.service;
/** The same directory comes to all nodes, and is decoded once. */
let lastDirectory: { readonly bytes: Buffer; readonly message: FromLeader__Output } | null = null;

/** One node's connections to the real daemons, for sessions and pings. */
export class LightPeers implements Pick<Peers, "connection" | "connectionThrough" | "drop"> {
  readonly #dialer: Dialer;
  readonly #secureContext: SecureContext;
  readonly #connections = new Map<string, LightConnection>();

  constructor(dialer: Dialer, secureContext: SecureContext) {
    this.#dialer = dialer;
    this.#secureContext = secureContext;
  }

  connection(name: string): PeerConnection | null {
    const connection = this.#connect(name);
    if (connection === null) return null;
    const session = { ...Session, responseDeserialize: (bytes: Buffer) => this.#withoutPlayed(bytes) };
    const peer = { session: () => connection.call(session), hold: () => connection.call(Hold) };
    // Links and holds use nothing else.
    return { peer } as unknown as PeerConnection;
  }

  connectionThrough(): Promise<null> {
    return Promise.resolve(null);
  }

  /**
   * Keeps the connection. It seems silent when this process is late, and thousands of new handshakes in one thread would
   * make it later for ever. The connections of a killed daemon end by themselves.
   */
  drop(): void {}

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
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

  #connect(name: string): LightConnection | null {
    const known = this.#connections.get(name);
    if (known?.isOpen === true) return known;
    const socket = this.#dialer.dial(name, this.#secureContext);
    if (socket === null) return null;
    const connection = new LightConnection(socket);
    this.#connections.set(name, connection);
    return connection;
  }
}
