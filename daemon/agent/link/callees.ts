import type { Directory } from "../../mesh/members/directory.ts";

/** A member that this daemon calls as the possible leader. */
export interface Callee {
  readonly name: string;
  /** The member that relays the call if the direct way is broken; null for the direct way. */
  readonly through: string | null;
  /** Another member has named this one as the leader. */
  readonly isHinted: boolean;
}

/**
 * Chooses the next member to call: the leader that the last one named, else the voters in turn, or all members if no
 * voter is known. If a leader does not answer directly, the next call to it goes through another member that still
 * names it.
 */
export class Callees {
  readonly #self: string;
  readonly #directory: Directory;
  #hint: { readonly leader: string; readonly by: string } | null = null;
  #silent: string | null = null;
  #turn = 0;

  constructor(self: string, directory: Directory) {
    this.#self = self;
    this.#directory = directory;
  }

  get hasHint(): boolean {
    return this.#hint !== null;
  }

  next(): Callee | null {
    const hint = this.#hint;
    this.#hint = null;
    if (hint !== null) {
      const through = hint.leader === this.#silent && hint.by !== this.#self ? hint.by : null;
      this.#silent = null;
      return { name: hint.leader, through, isHinted: true };
    }
    const members = this.#directory.members().filter((member) => member.address !== "");
    const voters = members.filter((member) => member.raftRole === "voter");
    const candidates = voters.length > 0 ? voters : members;
    const member = candidates[this.#turn % Math.max(1, candidates.length)];
    this.#turn += 1;
    return member === undefined ? null : { name: member.name, through: null, isHinted: false };
  }

  /** Notes the leader that a member has named; empty if it knows none. */
  sentTo(leader: string, by: string): void {
    this.#hint = leader === "" || leader === by ? null : { leader, by };
  }

  /** Notes that a member accepted the call, or led, and then stopped answering. */
  isSilent({ name, through }: Callee): void {
    if (through === null) this.#silent = name;
  }
}
