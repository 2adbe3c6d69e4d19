import { connect as connectTcp } from "node:net";
import { connect as connectTls, type SecureContext, type TLSSocket } from "node:tls";
import { hostAndPort } from "../../../daemon/mesh/tls/channels.ts";
import { daemonServerName } from "../../../daemon/security/identity.ts";

const HANDSHAKES_MAX = 64;
const PROBE_EVERY_MS = 200;

/**
 * Opens the connections of all simulated nodes. Real nodes have a processor each, and these share one thread. So only some
 * shake hands at the same time, and one of them finds out for all when a dead daemon is back.
 */
export class Dialer {
  /** Of the real daemons, by their names. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Once false, only the product's own policy restrains the nodes. */
  isPaced = true;
  readonly #dead = new Set<string>();
  readonly #handshakes = new Set<TLSSocket>();

  constructor(addresses: ReadonlyMap<string, string>) {
    this.addresses = addresses;
  }

  /** Null if the node has to try again later. */
  dial(name: string, secureContext: SecureContext, onReached: () => void): TLSSocket | null {
    const address = this.addresses.get(name);
    if (
      address === undefined ||
      (this.isPaced && (this.#dead.has(address) || this.#handshakes.size >= HANDSHAKES_MAX))
    )
      return null;
    const options = { secureContext, servername: daemonServerName(name), ALPNProtocols: ["h2"] };
    const socket = connectTls({ ...hostAndPort(address), ...options })
      .setNoDelay()
      .once("connect", onReached);
    this.#handshakes.add(socket);
    for (const event of ["secureConnect", "close"]) socket.once(event, () => this.#handshakes.delete(socket));
    socket.once("error", ({ code }: NodeJS.ErrnoException) => {
      if (code !== "ECONNREFUSED" || this.#dead.has(address)) return;
      this.#dead.add(address);
      this.#probe(address);
    });
    return socket;
  }

  #probe(address: string): void {
    const socket = connectTcp(hostAndPort(address), () => {
      this.#dead.delete(address);
      socket.destroy();
    });
    socket.once("error", () => setTimeout(() => this.#probe(address), PROBE_EVERY_MS).unref());
  }
}
