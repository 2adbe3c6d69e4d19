import * as grpc from "@grpc/grpc-js";
import type { NodeCertificateClient } from "../../proto/gen/gpumesh/v1/NodeCertificate.ts";
import { loadApi, loadMesh } from "../../proto/load.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { CertificatesClient } from "../../proto/gen/gpumesh/v1/Certificates.ts";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { UserCertificatesClient } from "../../proto/gen/gpumesh/v1/UserCertificates.ts";
import { reachedForMs } from "../../runtime/channel-reach.ts";
import { CONNECT_TIMEOUT_MS, DialPolicy, namedLeaderSlackMs } from "./dial-policy.ts";
import { unusedCredentials } from "./tls/channels.ts";
import { watchConnecting } from "./tls/channels-watch.ts";
import type { Directory } from "./members/directory.ts";
import { openRelay } from "./relay.ts";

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
  readonly #policy: DialPolicy;
  readonly #mesh = loadMesh();
  readonly #api = loadApi();

  constructor(directory: Directory, openChannel: OpenPeerChannel) {
    this.#directory = directory;
    this.#openChannel = openChannel;
    this.#policy = new DialPolicy(directory);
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
    const watch = watchConnecting(channel, CONNECT_TIMEOUT_MS + namedLeaderSlackMs(this.#directory), close);
    return { ...this.#clients(relay.address, channel), close };
  }

  /** Closes the connection to a silent member, so that the next call connects again. False if the policy keeps it. */
  drop(name: string): boolean {
    const connection = this.#connections.get(name);
    if (connection === undefined) return true;
    const nowMs = performance.now();
    const ages = {
      openedForMs: nowMs - connection.openedAtMs,
      reachedForMs: reachedForMs(connection.channel),
    };
    if (!this.#policy.replaces(name, ages, nowMs)) return false;
    connection.close();
    this.#connections.delete(name);
    return true;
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
