import { FoundAddresses } from "./found-addresses.ts";
import { unknownUsers, type PersonOfMesh } from "./users.ts";
import { NOBODY, type Removed } from "./removed.ts";

/** A member's role in raft. Most daemons of a large mesh are clients. */
export const RAFT_ROLES = ["voter", "learner", "client"] as const;
export type RaftRole = (typeof RAFT_ROLES)[number];

/** One daemon of the mesh, as every daemon knows it. */
export interface Member {
  readonly name: string;
  /** Its number in raft; never reused. */
  readonly number: number;
  /** `host:port`; empty until it has registered for the first time. */
  readonly address: string;
  readonly raftRole: RaftRole;
}

export function isSameMember(one: Member, other: Member | undefined): boolean {
  return (
    one.number === other?.number &&
    one.name === other.name &&
    one.address === other.address &&
    one.raftRole === other.raftRole
  );
}

/**
 * The daemons, by name, that a node pings to prove that it can be reached. Each new set has a higher generation; 0 is
 * the empty set before the first.
 */
export interface WitnessSet {
  readonly generation: number;
  readonly members: readonly string[];
  /** How long a rank may run after a ping that more than half of the witnesses have answered. */
  readonly leaseMs: number;
}

export const LARGE_FROM_MEMBERS = 100;
const NO_WITNESSES: WitnessSet = { generation: 0, members: [], leaseMs: 0 };

/**
 * The members of the mesh, as a leader last reported them. Every daemon keeps the directory on disk. After a restart it
 * can thus find the mesh even if all configured addresses are gone.
 */
export class Directory {
  readonly meshId: string;
  #members: readonly Member[];
  /** Made from the members when it is needed. */
  #index: { readonly of: readonly Member[]; readonly byName: ReadonlyMap<string, Member> } | null = null;
  #witnesses: WitnessSet;
  #nextWitnesses: WitnessSet | null = null;
  #removed: Removed;
  #users: readonly PersonOfMesh[];
  readonly #found = new FoundAddresses();
  readonly #listeners = new Set<() => void>();

  constructor(
    meshId: string,
    members: readonly Member[],
    witnesses: WitnessSet = NO_WITNESSES,
    removed: Removed = NOBODY,
    users = unknownUsers,
  ) {
    this.meshId = meshId;
    this.#members = members;
    this.#witnesses = witnesses;
    this.#removed = removed;
    this.#users = users;
  }

  members(): readonly Member[] {
    return this.#members;
  }

  size(): number {
    return this.#members.length;
  }

  /** Whether work that each member causes is worth saving. */
  isLarge(): boolean {
    return this.size() >= LARGE_FROM_MEMBERS;
  }

  removed(): Removed {
    return this.#removed;
  }

  people(): readonly PersonOfMesh[] {
    return this.#users;
  }

  /** The witnesses on which this daemon relies. */
  witnesses(): WitnessSet {
    return this.#witnesses;
  }

  /** A newer set that a leader has announced; null if there is none. */
  nextWitnesses(): WitnessSet | null {
    return this.#nextWitnesses;
  }

  /** From now on this daemon relies on the newest set, and never again on an earlier one. */
  takeNextWitnesses(): void {
    if (this.#nextWitnesses === null) return;
    this.#witnesses = this.#nextWitnesses;
    this.#nextWitnesses = null;
    this.#tell();
  }

  byName(name: string): Member | undefined {
    const members = this.#members;
    if (this.#index?.of !== members)
      this.#index = { of: members, byName: new Map(members.map((member) => [member.name, member])) };
    return this.#index.byName.get(name);
  }

  byNumber(number: number): Member | undefined {
    return this.#members.find((member) => member.number === number);
  }

  /**
   * Replaces the members, those that were removed and the users, and notes a newer set of witnesses. Listeners are called only if
   * something has changed.
   */
  replace(
    members: readonly Member[],
    witnesses: WitnessSet = this.#witnesses,
    removed: Removed = this.#removed,
    users: readonly PersonOfMesh[] = this.#users,
  ): void {
    const sorted = this.#found.applyTo(members).toSorted((a, b) => a.number - b.number);
    const newest = this.#nextWitnesses ?? this.#witnesses;
    const isNewer = witnesses.generation > newest.generation;
    const before = this.#members;
    const areSame =
      sorted.length === before.length && sorted.every((one, at) => isSameMember(one, before[at]));
    const isRestSame = JSON.stringify([removed, users]) === JSON.stringify([this.#removed, this.#users]);
    if (!isNewer && areSame && isRestSame) return;
    if (!areSame) this.#members = sorted;
    this.#removed = removed;
    this.#users = users;
    if (isNewer) this.#nextWitnesses = witnesses;
    this.#tell();
  }

  /**
   * The member has proven to be at this address. That counts until a leader names another one for it. A member that was
   * there before has no address until it is found too, so that nobody calls it in vain.
   */
  found(member: Member, address: string): void {
    this.#members = this.#members.map((each) => {
      if (each.name !== member.name && each.address !== address) return each;
      const present = each.name === member.name ? address : "";
      this.#found.note(each, present);
      return { ...each, address: present };
    });
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
