import * as grpc from "@grpc/grpc-js";
import { loadApi, loadMesh } from "../../proto/load.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { CertificatesClient } from "../../proto/gen/gpumesh/v1/Certificates.ts";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { UserCertificatesClient } from "../../proto/gen/gpumesh/v1/UserCertificates.ts";
import { unusedCredentials } from "./channels.ts";
import { watchConnecting } from "./channels-watch.ts";
import type { Directory } from "./directory.ts";
import { openRelay } from "./relay.ts";

/** A connection attempt that takes longer is replaced by a new one. */
const CONNECT_TIMEOUT_MS = 2_000;

/** Opens a mutual TLS channel to the daemon with this name at this address. */
export type OpenPeerChannel = (peer: { readonly name: string; readonly address: string }) => grpc.Channel;

/** The clients for one daemon, over one channel. */
export interface PeerLine {
  readonly peer: PeerClient;
  readonly api: ApiClient;
  readonly certificates: CertificatesClient;
  readonly userCertificates: UserCertificatesClient;
}

/** A separate connection that the caller must close. */
export interface OwnLine extends PeerLine {
  readonly close: () => void;
}

interface OpenLine extends OwnLine {
  readonly address: string;
  readonly channel: grpc.Channel;
  /** Its channel would present a certificate that has been replaced when it connects again. */
  isOutdated: boolean;
}

/**
 * Keeps one open channel to each daemon that this one talks to. It opens a channel on first use, and replaces it when
 * the address changes.
 */
export class Peers {
  readonly #directory: Directory;
  readonly #openChannel: OpenPeerChannel;
  readonly #lines = new Map<string, OpenLine>();
  readonly #mesh = loadMesh();
  readonly #api = loadApi();

  constructor(directory: Directory, openChannel: OpenPeerChannel) {
    this.#directory = directory;
    this.#openChannel = openChannel;
  }

  /** The connection to a member; null while its address is not known. */
  line(name: string): PeerLine | null {
    const address = this.#directory.byName(name)?.address ?? "";
    const known = this.#lines.get(name);
    if (known !== undefined && known.address === address && !isSpent(known)) return known;
    known?.close();
    this.#lines.delete(name);
    if (address === "") return null;
    const line = this.#open(name, address);
    this.#lines.set(name, line);
    return line;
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
  async lineThrough(through: string, name: string): Promise<OwnLine | null> {
    if (this.line(through) === null) return null;
    const relay = await openRelay(() => this.line(through)?.peer, name);
    const channel = this.#openChannel({ name, address: relay.address });
    const close = (): void => {
      watch.stop();
      channel.close();
      relay.close();
    };
    const watch = watchConnecting(channel, CONNECT_TIMEOUT_MS, close);
    return { ...this.#clients(relay.address, channel), close };
  }

  /** Closes the connection to a silent member; the next call connects again. Calls in progress on it fail. */
  drop(name: string): void {
    this.#lines.get(name)?.close();
    this.#lines.delete(name);
  }

  /**
   * This daemon has a new certificate. Connections that are open now stay, with all their streams. A line that loses its
   * connection is replaced by one with the new certificate.
   */
  credentialsChanged(): void {
    for (const line of this.#lines.values()) line.isOutdated = true;
  }

  stop(): void {
    for (const line of this.#lines.values()) line.close();
    this.#lines.clear();
  }

  #open(name: string, address: string): OpenLine {
    const channel = this.#openChannel({ name, address });
    const close = (): void => {
      watch.stop();
      channel.close();
    };
    const watch = watchConnecting(channel, CONNECT_TIMEOUT_MS, () => {
      close();
      if (this.#lines.get(name)?.close === close) this.#lines.delete(name);
    });
    return { address, channel, isOutdated: false, close, ...this.#clients(address, channel) };
  }

  #clients(address: string, channel: grpc.Channel): PeerLine {
    const options: grpc.ClientOptions = { channelOverride: channel };
    return {
      peer: new this.#mesh.Peer(address, unusedCredentials, options),
      api: new this.#api.Api(address, unusedCredentials, options),
      certificates: new this.#mesh.Certificates(address, unusedCredentials, options),
      userCertificates: new this.#mesh.UserCertificates(address, unusedCredentials, options),
    };
  }
}

function isSpent({ isOutdated, channel }: OpenLine): boolean {
  return isOutdated && channel.getConnectivityState(false) !== grpc.connectivityState.READY;
}
