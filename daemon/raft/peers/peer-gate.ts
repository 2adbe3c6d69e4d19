import type { LogIdentity } from "../log/log-identity.ts";
import { isBlank, isNewest, validatePeer } from "./peer-identity.ts";
import type { PeerHello, PeerRefusal } from "./peer-identity.ts";
import type { PeerRefusals } from "./peer-refusals.ts";

export interface PeerGateOptions {
  readonly id: number;
  readonly meshId: string;
  readonly identity: LogIdentity;
  /** The end of this member's log, and its term. */
  readonly place: () => Pick<PeerHello, "lastIndex" | "term">;
  readonly refusals: PeerRefusals;
  /** The index up to which this peer's acknowledgements have counted for committed entries; 0 if none have. */
  readonly counted: (member: number) => number;
  /** Whether this member leads. The refusals of a leader are those of the whole mesh. */
  readonly leads: () => boolean;
}

/**
 * Decides which peers' streams this member accepts and to which peers it opens one, and remembers the admitted peers.
 * Every transport asks it at both ends of every stream.
 */
export class PeerGate {
  readonly refusals: PeerRefusals;
  readonly #options: PeerGateOptions;

  constructor(options: PeerGateOptions) {
    this.#options = options;
    this.refusals = options.refusals;
  }

  /** What this member says about itself now. */
  hello(): PeerHello {
    const { meshId, id, identity, place } = this.#options;
    return { ...identity.store, meshId, member: id, ...place() };
  }

  leads(): boolean {
    return this.#options.leads();
  }

  /**
   * Validates a peer at the start of a stream. Resolves with null if the peer is admitted. By then its opening is on disk,
   * so every older process with the same store is refused from now on, also after a restart.
   * @param caller the peer's number according to its certificate
   */
  async admit(caller: number, hello: PeerHello): Promise<PeerRefusal | null> {
    if (hello.member !== caller) {
      return { reason: "member", details: `it says that it is member ${hello.member}` };
    }
    const { meshId, identity, counted, place } = this.#options;
    const { recoveryEpoch } = identity.store;
    const before = identity.peer(caller);
    const validated = validatePeer({ meshId, recoveryEpoch, counted: counted(caller) }, before, hello);
    if (!validated.ok) return validated.refusal;
    if (isBlank(place())) await identity.enterEpoch(hello.recoveryEpoch);
    if (!isNewest(before, hello) || before?.recoveryEpoch !== validated.known.recoveryEpoch)
      await identity.meet(caller, validated.known);
    return null;
  }

  /**
   * Called for everything that arrives on an admitted stream. `batch` is the sender's batch that it depends on. Returns
   * null if it counts.
   */
  hear(caller: number, hello: PeerHello, batch: number): PeerRefusal | null {
    const { identity } = this.#options;
    const known = identity.peer(caller);
    if (known === null || !isNewest(known, hello)) {
      const details = `incarnation ${hello.incarnation} of its store has been superseded`;
      return { reason: "incarnation", details };
    }
    if (batch > known.batch) identity.note(caller, { ...known, batch });
    return null;
  }
}
