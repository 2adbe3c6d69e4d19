import type { Member } from "./directory.ts";

/**
 * Addresses at which members have proven to be, although the leader's directory still names other ones. Each counts until
 * the leader names an address for that member which it did not name before.
 */
export class FoundAddresses {
  readonly #found = new Map<string, { readonly address: string; readonly instead: string }>();

  /** @param member as the directory has it now, perhaps with an address that was found earlier */
  note(member: Member, address: string): void {
    const instead = this.#found.get(member.name)?.instead ?? member.address;
    this.#found.set(member.name, { address, instead });
  }

  /** The members of a leader's directory, with the found addresses. */
  applyTo(members: readonly Member[]): readonly Member[] {
    if (this.#found.size === 0) return members;
    return members.map((member) => {
      const found = this.#found.get(member.name);
      if (found?.instead === member.address) return { ...member, address: found.address };
      this.#found.delete(member.name);
      return member;
    });
  }
}
