import { rm } from "node:fs/promises";
import { writeDisposable } from "../../runtime/node-files.ts";
import type { DialRequest__Output } from "../../proto/gen/gpumesh/v1/DialRequest.ts";
import { FIRST_SITE } from "../../model/node/node.ts";
import { askToDial, dial } from "../mesh/dial.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { DialReply } from "../../proto/gen/gpumesh/v1/DialReply.ts";
import { setTimeout as sleep } from "node:timers/promises";
import type { Peers } from "../mesh/peers.ts";
import type { DataFolder } from "../setup/data-folder.ts";

const INTERVAL_MS = 10_000;
/** A new daemon measures this often, a second apart, before it reports a site. Load only makes round trips longer. */
const FIRST_ROUNDS = 3;
/** Zones of one cloud region are 2 ms apart. */
export const SITE_ROUND_TRIP_MS_MAX = 10;
const MEASURED_MAX = 8;
const DIALS_MAX = 32;
const CLONE_KEPT_MS = 86_400_000;

export interface Links {
  /** Why other nodes cannot connect to this one; null unless that is proven. */
  readonly whyUnreachable: string | null;
  readonly site: number;
}

interface LinkWatchOptions {
  readonly self: string;
  readonly address: string;
  readonly folder: Pick<DataFolder, "unreachableFile" | "readWhyUnreachable">;
  readonly directory: Directory;
  readonly peers: Peers;
  readonly onChange: (links: Links) => void;
}

/**
 * Finds out whether others can connect to this node, and in which site it is. A site's number is the lowest node number
 * in it: each node begins with its own, and takes a lower one from any node nearby.
 */
export class LinkWatch {
  readonly #options: LinkWatchOptions;
  #whyUnreachable: string | null;
  /** 0 until the node knows its own number. */
  #site = 0;
  #rounds = 0;
  #clone = { address: "", until: 0 };

  constructor(options: LinkWatchOptions) {
    this.#options = options;
    this.#whyUnreachable = options.folder.readWhyUnreachable();
  }

  /** For a new node, this resolves after the first check, so that the mesh never counts on one that it cannot reach. */
  async start(isNew: boolean, signal: AbortSignal): Promise<void> {
    if (this.#options.address.startsWith("127.")) return;
    if (isNew) await this.#checkInbound();
    this.#report();
    this.#watch(signal).catch(() => undefined);
  }

  async answer({ addresses, cloneAddress }: DialRequest__Output): Promise<DialReply> {
    if (cloneAddress !== "")
      this.#clone = { address: cloneAddress, until: performance.now() + CLONE_KEPT_MS };
    const results = await Promise.all(addresses.slice(0, DIALS_MAX).map(dial));
    return {
      faults: results.map(({ fault }) => fault),
      site: this.#site,
      cloneAddress: this.#clone.until > performance.now() ? this.#clone.address : "",
    };
  }

  async #watch(signal: AbortSignal): Promise<void> {
    for (let round = 1; ; round += 1) {
      if (this.#site !== FIRST_SITE) await this.#measure();
      if (round >= FIRST_ROUNDS) await this.#checkInbound();
      signal.throwIfAborted();
      this.#report();
      const isMeasuring = this.#site !== FIRST_SITE && this.#rounds < FIRST_ROUNDS;
      await sleep(round < FIRST_ROUNDS || isMeasuring ? 1_000 : INTERVAL_MS, undefined, { signal });
    }
  }

  #report(): void {
    this.#options.onChange({
      whyUnreachable: this.#whyUnreachable,
      site: this.#rounds < FIRST_ROUNDS ? FIRST_SITE : this.#site,
    });
  }

  /** The node is unreachable if every voter that answers it fails to call back, twice. */
  async #checkInbound(): Promise<void> {
    const { self, address, peers, folder } = this.#options;
    const voters = peers.relays().filter((name) => name !== self);
    const failures: string[] = [];
    let isReached = voters.length === 0;
    for (const voter of [...voters, ...voters]) {
      const fault = (await askToDial(peers, voter, [address]))?.faults[0];
      isReached = fault === "";
      if (isReached) break;
      if (fault !== undefined) failures.push(`${voter} cannot connect to it at ${address} (${fault})`);
    }
    if (!isReached && failures.length < 2) return;
    this.#whyUnreachable = isReached
      ? null
      : (this.#whyUnreachable ?? describeUnreachable(failures[0] ?? ""));
    try {
      if (this.#whyUnreachable === null) await rm(folder.unreachableFile, { force: true });
      else writeDisposable(folder.unreachableFile, `${this.#whyUnreachable}\n`);
    } catch {
      // The disk may be full. The next daemon then finds it out again.
    }
  }

  async #measure(): Promise<void> {
    const { self, directory, peers } = this.#options;
    this.#site ||= directory.byName(self)?.number ?? 0;
    if (this.#site === 0) return;
    const others = directory.members().filter(({ name, address }) => name !== self && address !== "");
    const from = (this.#rounds++ * MEASURED_MAX) % Math.max(1, others.length);
    const sample = [...others.slice(from), ...others.slice(0, from)].slice(0, MEASURED_MAX);
    const results = await Promise.all(sample.map(({ address }) => dial(address)));
    const near = sample.filter((_, nth) => (results[nth]?.roundTripMs ?? Infinity) < SITE_ROUND_TRIP_MS_MAX);
    for (const { name, number } of near) {
      this.#site = Math.min(this.#site, number);
      // Later rounds open no further channels.
      if (this.#site !== FIRST_SITE && this.#rounds <= FIRST_ROUNDS)
        this.#site = Math.min(this.#site, (await askToDial(peers, name, []))?.site || number);
    }
  }
}

function describeUnreachable(failure: string): string {
  return `it is unreachable from other nodes: ${failure}. It gets no jobs, replicas or vote, because its logs and checkpoints could not be fetched. Open that port in the firewall; behind NAT, forward the port and use --advertise, or use a VPN (docs/operating/networks.md)`;
}
