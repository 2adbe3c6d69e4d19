import type { PartReport } from "../../../../scheduler/model/job/part-report.ts";
import type { AssignedEntry } from "../../ledger.ts";

/** What a part reports once this step is done: it is ready for its start, or its node cannot take it. */
export type Readiness = Extract<PartReport, { readonly kind: "prepared" | "refused" }>;

/** One thing that a node does for a part before any rank starts, and undoes after the last one has ended. */
export interface PreparationHook {
  /** Safe to repeat, also by the next daemon. If it throws, it is called again with the next lease. */
  readonly begin: (entry: AssignedEntry, signal: AbortSignal) => Promise<Readiness>;
  /** The current slow activity, such as `is pulling IMAGE`; null for none. */
  readonly activity?: () => string | null;
  /** Runs when the last process of the attempt has ended, before its GPUs are checked. Safe to repeat. */
  readonly release?: (entry: AssignedEntry) => Promise<void>;
  /**
   * Brings to safety what the job has written, before the attempt counts as over. Nothing of it runs then, and its GPUs are
   * free. Safe to repeat. Returns why it cannot, which makes the job fail; null if all is safe.
   */
  readonly save?: (entry: AssignedEntry) => Promise<string | null>;
  /** Removes what nobody needs any more. Nothing of the attempt runs then. Perhaps an earlier daemon has begun the step. */
  readonly end?: (entry: AssignedEntry) => Promise<void>;
}

export const READY: Readiness = { kind: "prepared" };

/** @param reason null if there is none */
export function readyUnless(reason: string | null): Readiness {
  return reason === null ? READY : { kind: "refused", reason };
}

/** Begins the steps of a group side by side, and the next group when all are done. The first refusal in the list counts. */
export async function beginAll(
  groups: readonly (readonly PreparationHook[])[],
  entry: AssignedEntry,
  signal: AbortSignal,
): Promise<Readiness> {
  let all = READY;
  for (const group of groups) {
    const results = await Promise.all(group.map((step) => step.begin(entry, signal)));
    const refusal = results.find(({ kind }) => kind === "refused");
    if (refusal !== undefined) return refusal;
    all = Object.assign({}, all, ...results) as Readiness;
  }
  return all;
}
