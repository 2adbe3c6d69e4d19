import type { RaftPosition } from "../../../daemon/raft/driver-status.ts";
import type { Verdict } from "../verdict.ts";
import type { DurableLogs } from "./durable-logs.ts";

/** How many entries a new voter may lack: those that the mesh's policy allows, and those added during the change. */
const ENTRIES_BEHIND_MAX = 64 + 32;

/**
 * Checks that the mesh makes a member a voter only when it has the log, except for its newest entries. Otherwise a
 * group that could lose one more member could lose none until the new voter has caught up.
 */
export class Promotions {
  readonly #verdict: Verdict;
  readonly #logs: DurableLogs;
  #applied = 0;
  #voters: readonly number[];

  constructor(verdict: Verdict, logs: DurableLogs, initialVoters: readonly number[]) {
    this.#verdict = verdict;
    this.#logs = logs;
    this.#voters = initialVoters;
  }

  /** Call this after each event of a replica. */
  observe({ applied, confState: { voters } }: RaftPosition): void {
    if (applied <= this.#applied) return;
    const added = voters.filter((voter) => !this.#voters.includes(voter));
    // The change is one of the entries that no replica had applied before.
    const change = this.#applied + 1;
    this.#applied = applied;
    this.#voters = voters;
    for (const voter of added) {
      const last = this.#logs.lastIndex(voter);
      if (last + ENTRIES_BEHIND_MAX >= change) continue;
      const detail = `${voter} has entries up to ${last}, but became a voter at entry ${change} or later`;
      this.#verdict.fail("a new voter holds the log", detail);
    }
  }
}
