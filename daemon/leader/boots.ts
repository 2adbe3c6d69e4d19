import type { NodeId } from "../../model/ids.ts";
import { whyCloneIsRefused } from "../../model/node/clone.ts";
import type { NodeFacts, NodeRecord } from "../../model/node/node.ts";
import type { Leases } from "./leases.ts";
import { KILL_MS, SILENCE_MS } from "./timing.ts";

/** The mesh will never take this daemon again. */
export class LeftBehind extends Error {}

/** Called when a machine at this address is refused as a clone of the node. */
export type OnClone = (original: NodeId, cloneAddress: string) => void;

/** A renewal that arrives this long after the first hello of another boot was sent after that boot began. */
const IN_FLIGHT_MS_MAX = 3_000;
/** Two renewals are missing. */
const QUIET_MS = 2_500;

/**
 * Tells a reboot from a clone. A new boot id counts as proof that the node's ranks have ended, so it is accepted only
 * when the earlier boot is no longer heard.
 */
export class Boots {
  readonly #leases: Pick<Leases, "heardAtMs" | "silentMs">;
  readonly #isConnected: (node: NodeId) => boolean;
  readonly #onClone: OnClone | undefined;
  /** When (`performance.now`) each boot that waits has first said hello. */
  readonly #sinceMs = new Map<string, number>();

  constructor(
    leases: Pick<Leases, "heardAtMs" | "silentMs">,
    isConnected: (node: NodeId) => boolean,
    onClone?: OnClone,
  ) {
    this.#onClone = onClone;
    this.#leases = leases;
    this.#isConnected = isConnected;
  }

  /** Throws LeftBehind for a clone, and another error while it is too early to tell. The daemon then calls again. */
  check({ id, bootId, address }: NodeFacts, known: NodeRecord | undefined): void {
    if (known?.state.kind !== "ready" || known.facts === null || known.facts.bootId === bootId) return;
    const key = `${known.session} ${bootId}`;
    const sinceMs = this.#sinceMs.get(key) ?? performance.now();
    this.#sinceMs.delete(key);
    if (this.#leases.heardAtMs(id) >= sinceMs + IN_FLIGHT_MS_MAX) {
      this.#onClone?.(id, address);
      throw new LeftBehind(whyCloneIsRefused(id, known.facts.address));
    }
    // A machine that comes back at its own address has nearly always rebooted.
    const quietMs = this.#isConnected(id) ? QUIET_MS : 0;
    if (this.#leases.silentMs(id) >= (address === known.facts.address ? quietMs : SILENCE_MS + KILL_MS))
      return;
    this.#sinceMs.set(key, sinceMs);
    throw new Error("the node has a new boot id, but sent a heartbeat with its old boot id a moment ago");
  }
}
