/**
 * Identifies a raft member beyond its number: by the store that holds its promises (its votes and acknowledgements),
 * and by the process that has the store open.
 *
 * Raft is safe only if no member loses a promise. A cloned disk, or one that is put back to an older image, breaks this
 * without an error. The member then votes twice in one term, or counts for entries that it no longer has. A member
 * therefore names its store and its process to each peer. Each peer remembers how far the store must have come, from
 * the promises that reached that peer.
 *
 * A store numbers its synced batches, and a message leaves a member only after the batch that it depends on is synced.
 * Every message carries that number, so a peer that has a promise has also seen its batch. (The index of the last entry
 * would not do: a log that is behind a new leader's rightfully loses its end, and votes are in no entry.)
 *
 * A store counts its openings. It gives each one a random name and notes the newest batch that the opening found. A
 * later process presents the openings before its own. A peer believes it if they include the opening that the peer
 * knows, under the same name, and if the next one found every batch that the peer knows of. An older image fails this
 * test: it was opened under another name, or found less.
 *
 * This cannot detect:
 * - An old image of a group's only voter, which asks nobody before it leads.
 * - A lost promise that no reachable peer knows of. The only peer that had it may be away, may have lost it with its
 *   own disk, or may be a new member that never heard of the store. The image is then admitted.
 * - Batch numbers that arrived after a peer's own last synced batch, if that peer's machine loses power.
 * - If a peer has missed `OPENINGS_KEPT_MAX` openings or more, it can only compare the batches.
 */

/** One opening of a store. */
export interface StoreOpening {
  /** 16 random hexadecimal digits. */
  readonly name: string;
  /** The newest batch that this opening found. No batch synced before has a higher number. */
  readonly foundBatch: number;
}

export interface StoreIdentity {
  /** 32 random hexadecimal digits, made with the store. */
  readonly storeId: string;
  /** How often the store was opened, including this time. */
  readonly incarnation: number;
  /** The newest openings; this one is the last. */
  readonly openings: readonly StoreOpening[];
  /** How often the mesh was recovered after the loss of a majority, as far as this store knows. */
  readonly recoveryEpoch: number;
}

/** What a member says about itself at the start of a stream. */
export interface PeerHello extends StoreIdentity {
  readonly meshId: string;
  readonly member: number;
  /** The index of its last synced entry. */
  readonly lastIndex: number;
  readonly term: number;
}

/** What a member remembers about a peer. */
export interface KnownPeer {
  readonly storeId: string;
  readonly incarnation: number;
  /** The name of the peer's newest known opening. */
  readonly opening: string;
  /** The newest synced batch of the peer that this member has heard of. */
  readonly batch: number;
  /** The recovery epoch in which they last met; absent for 0. */
  readonly recoveryEpoch?: number;
}

export const OPENINGS_KEPT_MAX = 64;

/** Why a peer or its message is refused. Each reason is counted separately. */
export const REFUSAL_REASONS = [
  /** The peer belongs to another mesh. */
  "mesh",
  /** The peer is no member, or uses another member's number. */
  "member",
  /** The peer's store is from before a recovery of the mesh. */
  "epoch",
  /** The peer's store is not the one that this member had before. */
  "store",
  /** A newer process uses the same store, or a copy of it. */
  "incarnation",
  /** The peer's store has lost votes or acknowledgements. */
  "regressed",
  "malformed",
  "oversized",
] as const;
export type RefusalReason = (typeof REFUSAL_REASONS)[number];

export interface PeerRefusal {
  readonly reason: RefusalReason;
  /** Completes "refused: ...", and contains the values found. */
  readonly details: string;
}

/** These faults of a store are permanent: its member must leave the mesh and join again. */
export const STORE_FAULTS: readonly RefusalReason[] = ["epoch", "store", "incarnation", "regressed"];

/** The facts about the member that validates a peer. */
export interface LocalMember {
  readonly meshId: string;
  readonly recoveryEpoch: number;
  /** The index up to which this peer's acknowledgements have counted for committed entries; 0 if none have. */
  readonly counted: number;
}

/**
 * Decides whether to admit a peer. `remembered` is from their last meeting; null if they never met. Returns what to
 * remember from now on.
 */
export function validatePeer(
  local: LocalMember,
  remembered: KnownPeer | null,
  hello: PeerHello,
): { readonly ok: true; readonly known: KnownPeer } | Refused {
  const { storeId, incarnation, recoveryEpoch, lastIndex } = hello;
  if (hello.meshId !== local.meshId) return refused("mesh", `it belongs to mesh ${hello.meshId}`);
  if (recoveryEpoch < local.recoveryEpoch && !isBlank(hello)) {
    const text = `the mesh was recovered without it: its epoch is ${recoveryEpoch}, not ${local.recoveryEpoch}`;
    return refused("epoch", text);
  }
  const own = hello.openings.at(-1);
  if (own === undefined) return refused("malformed", "it reports no incarnation of its store");
  const epoch = Math.max(recoveryEpoch, local.recoveryEpoch);
  // A recovery voids all earlier promises, so a former member may begin again with a new store.
  const beginsAgain = remembered?.storeId !== storeId && (remembered?.recoveryEpoch ?? 0) < epoch;
  const known = beginsAgain ? null : remembered;
  if (known !== null) {
    const wrong = contradiction(known, hello, own);
    if (wrong !== null) return wrong;
  }
  if (lastIndex < local.counted) {
    const text = `its log ends at entry ${lastIndex}, but it has acknowledged entry ${local.counted}`;
    return refused("regressed", text);
  }
  const batch = Math.max(own.foundBatch, known?.batch ?? 0);
  return {
    ok: true,
    known: { storeId, incarnation, opening: own.name, batch, ...(epoch > 0 && { recoveryEpoch: epoch }) },
  };
}

/** A store without entries and terms belongs to the epoch that first admits it. */
export function isBlank({ lastIndex, term }: Pick<PeerHello, "lastIndex" | "term">): boolean {
  return lastIndex === 0 && term === 0;
}

interface Refused {
  readonly ok: false;
  readonly refusal: PeerRefusal;
}

/** Whether the hello comes from the newest known process of its store. */
export function isNewest(known: KnownPeer | null, { incarnation, openings }: PeerHello): boolean {
  return known?.incarnation === incarnation && known.opening === openings.at(-1)?.name;
}

function contradiction(known: KnownPeer, hello: PeerHello, own: StoreOpening): Refused | null {
  const { storeId, incarnation, openings } = hello;
  if (storeId !== known.storeId) {
    return refused("store", `its store is ${storeId}, but this member had store ${known.storeId}`);
  }
  if (incarnation < known.incarnation) {
    const text = `its store is at incarnation ${incarnation}, but incarnation ${known.incarnation} was already seen`;
    return refused("incarnation", text);
  }
  if (incarnation === known.incarnation) {
    if (own.name === known.opening) return null;
    return refused(
      "incarnation",
      `two processes claim incarnation ${incarnation} of the same store, or of copies of it`,
    );
  }
  // The openings after the known one. If there were too many, the known one is missing from the list and `seen` is
  // undefined.
  const since = openings.slice(-(incarnation - known.incarnation));
  const seen = openings.at(-(incarnation - known.incarnation) - 1);
  if (seen !== undefined && seen.name !== known.opening) {
    const text = `incarnation ${known.incarnation} of its store differs from what this member saw earlier`;
    return refused("regressed", text);
  }
  const found = since[0]?.foundBatch ?? 0;
  if (found >= known.batch) return null;
  const text = `its store held batch ${found} when it was opened, but batch ${known.batch} was already seen`;
  return refused("regressed", text);
}

function refused(reason: RefusalReason, details: string): Refused {
  return { ok: false, refusal: { reason, details } };
}
