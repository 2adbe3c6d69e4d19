import * as grpc from "@grpc/grpc-js";
import type { NodeCertificateClient } from "../../proto/gen/gpumesh/v1/NodeCertificate.ts";
import { loadApi, loadMesh } from "../../proto/load.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { CertificatesClient } from "../../proto/gen/gpumesh/v1/Certificates.ts";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { UserCertificatesClient } from "../../proto/gen/gpumesh/v1/UserCertificates.ts";
import { unusedCredentials } from "./tls/channels.ts";
import { reachedForMs, watchConnecting } from "./tls/channels-watch.ts";
import type { Directory } from "./members/directory.ts";
import { openRelay } from "./relay.ts";
import { backoffMs } from "../../runtime/backoff.ts";

/** A connection attempt that takes longer is replaced by a new one. */
const CONNECT_TIMEOUT_MS = 2_000;
/** How long a connection to a machine that accepts it is kept at least, by the number of those dropped before it. */
const DROP_BACKOFF = { firstMs: CONNECT_TIMEOUT_MS, maxMs: 16_000 };
/** Even an overloaded machine's kernel accepts a connection sooner. */
const UNREACHABLE_AFTER_MS = 500;

/** Opens a mutual TLS channel to the daemon with this name at this address. */
export type OpenPeerChannel = (peer: { readonly name: string; readonly address: string }) => grpc.Channel;

/** The clients for one daemon, over one channel. */
export interface PeerConnection {
  readonly peer: PeerClient;
  readonly api: ApiClient;
  readonly certificates: CertificatesClient;
  readonly nodeCertificate: NodeCertificateClient;
  readonly userCertificates: UserCertificatesClient;
}

/** A separate connection that the caller must close. */
export interface OwnedConnection extends PeerConnection {
  readonly close: () => void;
}

interface OpenConnection extends OwnedConnection {
  readonly address: string;
  readonly channel: grpc.Channel;
  readonly openedAtMs: number;
  /** Its channel would connect again with a certificate that has been replaced. */
  isSpent: boolean;
}

/**
 * Keeps one open channel to each daemon that this one talks to. It opens a channel on first use, and replaces it when
 * the address changes.
 */
export class Peers {
  readonly #directory: Directory;
  readonly #openChannel: OpenPeerChannel;
  readonly #connections = new Map<string, OpenConnection>();
  /** How many young connections to each member were dropped in a row. */
  readonly #drops = new Map<string, number>();
  readonly #mesh = loadMesh();
  readonly #api = loadApi();

  constructor(directory: Directory, openChannel: OpenPeerChannel) {
    this.#directory = directory;
    this.#openChannel = openChannel;
  }

  /** The connection to a member; null while its address is not known. */
  connection(name: string): PeerConnection | null {
    const address = this.#directory.byName(name)?.address ?? "";
    const known = this.#connections.get(name);
    if (known !== undefined && known.address === address && !known.isSpent) return known;
    known?.close();
    this.#connections.delete(name);
    if (address === "") return null;
    const connection = this.#open(name, address);
    this.#connections.set(name, connection);
    return connection;
  }

  /**
   * The members that may forward calls to a member that this daemon cannot reach. These are the voters, because the
   * mesh needs them to be reachable.
   */
  relays(): readonly string[] {
    return this.#directory.members().flatMap(({ name, raftRole }) => (raftRole === "voter" ? name : []));
  }

  /**
   * Connects to a member that this daemon cannot reach itself, through the member `through`. Null while the address of
   * `through` is not known.
   */
  async connectionThrough(through: string, name: string): Promise<OwnedConnection | null> {
    if (this.connection(through) === null) return null;
    const relay = await openRelay(() => this.connection(through)?.peer, name);
    const channel = this.#openChannel({ name, address: relay.address });
    const close = (): void => {
      watch.stop();
      channel.close();
      relay.close();
    };
    const watch = watchConnecting(channel, CONNECT_TIMEOUT_MS, close);
    return { ...this.#clients(relay.address, channel), close };
  }

  /**
   * Closes the connection to a silent member; the next call connects again. Calls in progress on it fail.
   *
   * A machine that accepts connections and does not answer is overloaded, and each new handshake adds to its load. So
   * this backs off. It does not for a machine that cannot be reached, which must be found soon after its return.
   */
  drop(name: string): void {
    const connection = this.#connections.get(name);
    if (connection === undefined) return;
    const ageMs = reachedForMs(connection.channel);
    // So the earlier connections were silent for lack of a network.
    if (ageMs === null && performance.now() - connection.openedAtMs > UNREACHABLE_AFTER_MS)
      this.#drops.delete(name);
    if (ageMs !== null) {
      const drops = ageMs > 2 * DROP_BACKOFF.maxMs ? 1 : (this.#drops.get(name) ?? 0) + 1;
      if (ageMs < backoffMs(DROP_BACKOFF, drops)) return;
      this.#drops.set(name, drops);
    }
    connection.close();
    this.#connections.delete(name);
  }

  /**
   * This daemon has a new certificate. Connections that are open now stay, with all their streams. One that breaks
   * is replaced by one with the new certificate.
   */
  credentialsChanged(): void {
    for (const connection of this.#connections.values()) spendOnBreak(connection);
  }

  stop(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #open(name: string, address: string): OpenConnection {
    const channel = this.#openChannel({ name, address });
    const close = (): void => {
      watch.stop();
      channel.close();
    };
    const watch = watchConnecting(channel, CONNECT_TIMEOUT_MS, () => this.drop(name));
    return {
      address,
      channel,
      openedAtMs: performance.now(),
      isSpent: false,
      close,
      ...this.#clients(address, channel),
    };
  }

  #clients(address: string, channel: grpc.Channel): PeerConnection {
    const options: grpc.ClientOptions = { channelOverride: channel };
    return {
      peer: new this.#mesh.Peer(address, unusedCredentials, options),
      api: new this.#api.Api(address, unusedCredentials, options),
      certificates: new this.#mesh.Certificates(address, unusedCredentials, options),
      nodeCertificate: new this.#mesh.NodeCertificate(address, unusedCredentials, options),
      userCertificates: new this.#mesh.UserCertificates(address, unusedCredentials, options),
    };
  }
}

function spendOnBreak(connection: OpenConnection): void {
  const { READY, CONNECTING } = grpc.connectivityState;
  const state = connection.channel.getConnectivityState(false);
  if (state !== READY && state !== CONNECTING) connection.isSpent = true;
  else connection.channel.watchConnectivityState(state, Infinity, () => spendOnBreak(connection));
}
