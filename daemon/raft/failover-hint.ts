import type { Environment } from "./environment.ts";
import type { RaftRole } from "./member-status.ts";

/** The remaining voter with the lowest number campaigns at once, the one with the highest after this time. */
export const RANK_SPREAD_MS = 50;
const GAP_MS_MIN = 50;
const GAP_MS_MAX = 150;
/** After this many tries only the election timeout begins an election. */
const TRIES_MAX = 10;

export interface FailoverHintOptions {
  readonly id: number;
  readonly environment: Pick<Environment, "after" | "random">;
  /** The present state of this member in the core. */
  readonly look: () => {
    readonly role: RaftRole;
    readonly term: number;
    readonly leader: number | null;
    /** The voters of both halves of a joint membership. */
    readonly voters: readonly number[];
  };
  readonly forgetLeader: () => void;
  /** Asks for pre-votes, and for votes once the pre-votes are granted. Does nothing while votes are pending. */
  readonly campaign: () => void;
}

type Hint =
  | { readonly kind: "none" }
  /** The leader of `term` has ended, and no later leader has been heard. */
  | { readonly kind: "held"; readonly term: number; readonly cancel: () => void };

/**
 * Fast failover. When the leader's process is known to have ended, its followers need not wait for an election timeout.
 *
 * A member takes one hint per term. It forgets its leader, so it grants pre-votes although the leader's lease has not
 * run out. A voter asks for pre-votes after 0 to 50 ms, by its rank among the remaining voters. It asks again after
 * random gaps of 50 to 150 ms while the hint stands. A message from a leader of that term or a newer one ends the hint.
 *
 * A false hint is harmless: voters that still hear the leader refuse the pre-vote, and the leader's next message ends
 * the hint.
 */
export class FailoverHint {
  readonly #options: FailoverHintOptions;
  #hint: Hint = { kind: "none" };
  /** The term of the newest hint that was taken. */
  #takenTerm = 0;
  /** The newest term seen at a try. */
  #triedTerm = 0;
  #triesLeft = 0;
  /** Since the last try this member has granted another one's pre-vote. */
  #gaveWay = false;

  constructor(options: FailoverHintOptions) {
    this.#options = options;
  }

  /**
   * Call this when the process of member `gone` has ended, after handling every message that it sent. Returns whether
   * the member takes the hint.
   */
  take(gone: number): boolean {
    const { id, look, forgetLeader } = this.#options;
    const { role, term, leader, voters } = look();
    if (role !== "follower" || leader !== gone || term <= this.#takenTerm) return false;
    this.end();
    this.#takenTerm = term;
    this.#triedTerm = term;
    this.#gaveWay = false;
    forgetLeader();
    if (!voters.includes(id)) return true;
    this.#triesLeft = TRIES_MAX;
    const left = [...new Set(voters)].filter((voter) => voter !== gone).toSorted((a, b) => a - b);
    this.#tryAfter(term, (RANK_SPREAD_MS * left.indexOf(id)) / Math.max(1, left.length - 1));
    return true;
  }

  /** A message arrived that only the leader of `term` sends. */
  heardLeader(term: number): void {
    if (this.#hint.kind === "held" && term >= this.#hint.term) this.end();
  }

  /** This member has granted another one's pre-vote. */
  gaveWay(): void {
    this.#gaveWay = true;
  }

  end(): void {
    if (this.#hint.kind === "held") this.#hint.cancel();
    this.#hint = { kind: "none" };
  }

  #tryAfter(term: number, ms: number): void {
    const cancel = this.#options.environment.after(ms, () => this.#try(term));
    this.#hint = { kind: "held", term, cancel };
  }

  #try(hintTerm: number): void {
    const { environment, look, campaign } = this.#options;
    const { role, term, leader } = look();
    if (role === "leader" || leader !== null || this.#triesLeft === 0) return this.end();
    // If another member began an election since the last try, or is about to, wait one gap: a second campaign would
    // split the votes.
    const elects = this.#gaveWay || term > this.#triedTerm;
    this.#gaveWay = false;
    this.#triedTerm = term;
    if (!elects) {
      this.#triesLeft--;
      campaign();
    }
    this.#tryAfter(hintTerm, GAP_MS_MIN + (GAP_MS_MAX - GAP_MS_MIN) * environment.random());
  }
}
