import { decodeChange } from "./consensus/change-entry.ts";
import type { Change } from "./consensus/change-entry.ts";
import type { Entry } from "./consensus/entry.ts";
import type { ConfState } from "./consensus/membership.ts";
import type { ChangeOutcome } from "./consensus/membership-change.ts";
import { DriverError } from "./driver-error.ts";
import type { CommittedEntry } from "./driver-options.ts";
import { PROPOSAL_ID_BYTES } from "./proposals.ts";
import type { Proposals } from "./proposals.ts";
import type { AppliedPoint } from "./log/raft-log.ts";

export interface ApplierOptions {
  readonly proposals: Proposals;
  readonly apply: (entry: CommittedEntry) => unknown;
  /** Makes the core apply the change. */
  readonly applyChange: (change: Change) => ChangeOutcome;
  /** Called after the entry at this index has changed the membership. */
  readonly onConfState: (index: number, confState: ConfState) => void;
  /** Called for the empty entry with which a leader begins its term. */
  readonly onTerm: (index: number, term: number) => void;
  /** What earlier runs have applied and stored. */
  readonly stored: AppliedPoint;
}

/** Applies committed entries in log order and answers the proposals that made them. */
export class Applier {
  readonly #options: ApplierOptions;
  #applied: AppliedPoint;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#applied = options.stored;
  }

  /** The last applied entry, and the membership after it; index 0 before the first. */
  get applied(): AppliedPoint {
    return this.#applied;
  }

  /** The state machine has taken over the state of a snapshot. */
  installed(point: AppliedPoint): void {
    this.#applied = point;
  }

  apply(entry: Entry): void {
    const { index, term, data } = entry;
    if (index !== this.#applied.index + 1) {
      throw new Error(`entry ${index} was committed after entry ${this.#applied.index}`);
    }
    const change = decodeChange(entry);
    if (change !== null) return this.#applyConfChange(index, term, change);
    // The first entry of a term is empty.
    const isCommand = data.length > 0;
    if (!isCommand && term > this.#applied.term) this.#options.onTerm(index, term);
    const command = { index, term, data: data.subarray(PROPOSAL_ID_BYTES) };
    const result = isCommand ? this.#options.apply(command) : undefined;
    this.#applied = { index, term, confState: this.#applied.confState };
    if (!isCommand) return;
    this.#options.proposals.settle(data.subarray(0, PROPOSAL_ID_BYTES), { index, term, result });
  }

  #applyConfChange(index: number, term: number, change: Change): void {
    const { proposals, applyChange, onConfState } = this.#options;
    const outcome = applyChange(change);
    const confState = outcome.ok ? outcome.membership : this.#applied.confState;
    this.#applied = { index, term, confState };
    if (outcome.ok) {
      onConfState(index, confState);
      proposals.settle(change.context, { index, term, result: confState });
    } else {
      // Every member refuses the change alike, because all have the same membership before it.
      const error = new DriverError("impossible", `the membership was not changed: ${outcome.reason}`);
      proposals.refuse(change.context, error);
    }
  }
}
