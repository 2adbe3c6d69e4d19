import type * as grpc from "@grpc/grpc-js";
import { loadMesh } from "../../../proto/load.ts";
import type { AcquaintanceHandlers } from "../../../proto/gen/gpumesh/v1/Acquaintance.ts";
import type { Introduction__Output } from "../../../proto/gen/gpumesh/v1/Introduction.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { HANDSHAKE_TIMEOUT_MS, planDiscovery } from "../dial-policy.ts";
import { hostAndPort, peerIdentity, unusedCredentials } from "../tls/channels.ts";
import type { Directory } from "./directory.ts";

const INTERVAL_MS = 2_000;
/** Without a leader for this long, a daemon looks for the others. A change of leader takes less. */
const ALONE_AFTER_MS = 5_000;
/** A daemon with a new address tells the others for this long. */
const ANNOUNCE_MS = 60_000;
const CALLS_AT_ONCE_MAX = 16;
const SUSPECTED_MAX = 256;

export interface PeerDiscoveryOptions {
  readonly self: string;
  /** This daemon's own `host:port`. */
  readonly address: string;
  readonly directory: Directory;
  /** Opens a channel to whichever daemon of the mesh is at this address. */
  readonly openChannel: (address: string) => grpc.Channel;
  readonly hasLeader: () => boolean;
  readonly log: Logger;
}

/**
 * Finds the other daemons after addresses have changed. While this daemon has no leader, it calls every address that it
 * knows or was told of, and learns from the certificate who is there now. So nobody is taken for the daemon that had an
 * address before. Two daemons that meet also tell each other where else to look.
 */
export class PeerDiscovery {
  readonly #options: PeerDiscoveryOptions;
  /** Addresses of which others have told. */
  readonly #suspected = new Set<string>();
  /** The addresses that have not answered yet. */
  readonly #called = new Set<string>();
  readonly #startedAt = performance.now();
  /** The others may know this daemon only by an earlier address. */
  readonly #isNewAddress: boolean;
  #aloneSince: number | null = performance.now();
  #turn = 0;
  #nextAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PeerDiscoveryOptions) {
    this.#options = options;
    const { directory, self, address } = options;
    const own = directory.byName(self);
    this.#isNewAddress = own !== undefined && own.address !== "" && own.address !== address;
    if (own !== undefined && this.#isNewAddress) directory.found(own, address);
  }

  start(): void {
    this.#timer = setInterval(() => this.#look(), INTERVAL_MS).unref();
    if (this.#isNewAddress) this.#look();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  readonly handlers: AcquaintanceHandlers = {
    Meet: (call, callback) => {
      const caller = peerIdentity(call);
      const { address, others } = call.request;
      // A leader tells of a new address once it knows that the caller is no clone.
      if (caller?.role === "daemon" && !this.#options.hasLeader()) this.#found(caller.name, address);
      this.#suspect([...others, address]);
      callback(null, this.#introduction());
      // A user names addresses when the mesh has not come back by itself: look there at once.
      if (caller?.role === "client") this.#call(others.filter((other) => this.#isElsewhere(other)));
    },
  };

  #look(): void {
    const { hasLeader } = this.#options;
    const now = performance.now();
    this.#aloneSince = hasLeader() ? null : (this.#aloneSince ?? now);
    const isAlone = this.#aloneSince !== null && now - this.#aloneSince >= ALONE_AFTER_MS;
    const announces = this.#isNewAddress && now - this.#startedAt < ANNOUNCE_MS;
    if (!isAlone && !announces) this.#turn = 0;
    if (!announces && (!isAlone || now < this.#nextAt)) return;
    const round = planDiscovery(this.#options.directory);
    const dials = announces ? CALLS_AT_ONCE_MAX : round.dials;
    const all = [...this.#known(), ...(isAlone && this.#isNewAddress ? this.#byName() : [])];
    const from = this.#turn % Math.max(1, all.length);
    [this.#turn, this.#nextAt] = [from + dials, now + round.pauseMs];
    this.#call([...all.slice(from), ...all.slice(0, from)].slice(0, dials));
  }

  #call(addresses: readonly string[]): void {
    for (const address of addresses.slice(0, CALLS_AT_ONCE_MAX)) this.#meet(address);
  }

  #meet(address: string): void {
    if (this.#called.has(address)) return;
    this.#called.add(address);
    const channel = this.#options.openChannel(address);
    const client = new (loadMesh().Acquaintance)(address, unusedCredentials, { channelOverride: channel });
    const deadline = Date.now() + HANDSHAKE_TIMEOUT_MS;
    const call = client.meet(this.#introduction(), { deadline }, (_error, reply?: Introduction__Output) => {
      const context = call.getAuthContext();
      const there =
        reply === undefined || context === null ? null : peerIdentity({ getAuthContext: () => context });
      channel.close();
      this.#called.delete(address);
      if (reply === undefined || there === null) return;
      this.#found(there.name, reply.address);
      this.#suspect(reply.others);
    });
  }

  /** The member has proven who it is, and says where. */
  #found(name: string, address: string): void {
    const { directory, log, self } = this.#options;
    const member = directory.byName(name);
    if (name === self || member === undefined || member.address === address || !isAddress(address)) return;
    log(
      `${name} is now at ${address} (previous address: ${member.address === "" ? "none" : member.address})`,
    );
    directory.found(member, address);
  }

  #suspect(addresses: readonly string[]): void {
    for (const address of addresses)
      if (this.#suspected.size < SUSPECTED_MAX && this.#isElsewhere(address)) this.#suspected.add(address);
  }

  #introduction(): { readonly address: string; readonly others: string[] } {
    return { address: this.#options.address, others: [...this.#known()].slice(0, SUSPECTED_MAX) };
  }

  /** All addresses where a daemon may be, the voters' first. */
  #known(): readonly string[] {
    const members = this.#options.directory.members();
    const of = (isVoter: boolean): readonly string[] =>
      members.filter(({ raftRole }) => (raftRole === "voter") === isVoter).map(({ address }) => address);
    const all = new Set([...of(true), ...this.#suspected, ...of(false)]);
    return [...all].filter((address) => this.#isElsewhere(address));
  }

  /** The others may have new addresses too. Nodes are named after their hosts by default, and DNS may know those. */
  #byName(): readonly string[] {
    const { directory, self } = this.#options;
    return directory
      .members()
      .filter(({ name, address }) => name !== self && isAddress(address) && !address.startsWith("127."))
      .map(({ name, address }) => `${name}:${hostAndPort(address).port}`);
  }

  #isElsewhere(address: string): boolean {
    return address !== this.#options.address && isAddress(address);
  }
}

function isAddress(text: string): boolean {
  try {
    hostAndPort(text);
    return true;
  } catch {
    return false;
  }
}
