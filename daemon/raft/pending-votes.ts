import type { HardState } from "./consensus/durable-log.ts";
import type { Write } from "./consensus/effects.ts";
import { NOBODY } from "./consensus/membership.ts";
import type { Message } from "./consensus/message.ts";
import type { CoreStatus } from "./consensus/raft-core.ts";

/** How many election timeouts a candidate gives its voters' disks: a write in progress and the vote, at 3 s each. */
const VOTE_ELECTIONS_MAX = 6;

/**
 * Knows whether an election still waits for a disk. A vote counts only once it is stored, which can take longer than
 * the election timeout. A new election would discard that vote, and would be just as slow.
 */
export class PendingVotes {
  readonly #status: () => CoreStatus;
  readonly #waitTicks: number;
  #stored: HardState;
  /** The term of this member's newest candidacy, and how long it still waits for votes. */
  #candidacy = { term: 0, ticksLeft: 0 };

  constructor(status: () => CoreStatus, stored: HardState, electionTicks: number) {
    this.#status = status;
    this.#stored = stored;
    this.#waitTicks = VOTE_ELECTIONS_MAX * electionTicks;
  }

  /** Whether this member has voted, and the vote is not durable yet. */
  get own(): boolean {
    const { term, vote } = this.#status();
    return vote !== NOBODY && (term !== this.#stored.term || vote !== this.#stored.vote);
  }

  /** Also true for a candidate that nobody has refused: a quorum has granted its pre-votes, so votes are likely to come. */
  get any(): boolean {
    const { role, term } = this.#status();
    const awaitsOthers = role === "candidate" && this.#ticksLeft(term) > 0;
    return awaitsOthers || this.own;
  }

  tick(): void {
    const { role, term } = this.#status();
    if (role === "candidate") this.#candidacy = { term, ticksLeft: this.#ticksLeft(term) - 1 };
  }

  /** After a refusal the votes may be split, and then only a new election helps. */
  received({ type, reject, term }: Message): void {
    const isRefusal = type === "MsgVoteResp" && reject;
    if (isRefusal && term === this.#status().term) this.#candidacy = { term, ticksLeft: 0 };
  }

  written({ hardState }: Write): void {
    this.#stored = hardState ?? this.#stored;
  }

  #ticksLeft(term: number): number {
    return term === this.#candidacy.term ? this.#candidacy.ticksLeft : this.#waitTicks;
  }
}
