import type { PartReport } from "../../../../model/job/part-report.ts";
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
  /** Does now what `save` could not do once the next job has begun. Returns as `save` does. */
  readonly saveBeforeNextJob?: (entry: AssignedEntry) => Promise<string | null>;
  /** Removes what nobody needs any more. Nothing of the attempt runs then. Perhaps an earlier daemon has begun the step. */
  readonly end?: (entry: AssignedEntry) => Promise<void>;
}

export const READY: Readiness = { kind: "prepared" };

/** @param reason null if there is none */
export function readyUnless(reason: string | null): Readiness {
  return reason === null ? READY : { kind: "refused", reason };
}

/** The refusal of a copy that has met a full disk. `JobStorage.withSpace` adds how much space it needs. */
export function refuseForFullDisk(reason: string): Readiness {
  return { kind: "refused", reason, neededBytes: 0 };
}

export function hasFilledDisk(
  readiness: Readiness,
): readiness is Extract<Readiness, { readonly kind: "refused" }> {
  return readiness.kind === "refused" && readiness.neededBytes === 0;
}

/** A hook, or several of them in an order. */
export type Step =
  | PreparationHook
  | { readonly order: "inTurn" | "together"; readonly steps: readonly Step[] };

/** Each begins when the one before is done. */
export function inTurn(...steps: readonly Step[]): Step {
  return { order: "inTurn", steps };
}

/** They run side by side. The first that fails stops the others. */
export function together(...steps: readonly Step[]): Step {
  return { order: "together", steps };
}

export function listHooks(step: Step): readonly PreparationHook[] {
  return "steps" in step ? step.steps.flatMap(listHooks) : [step];
}

/** Returns the first refusal, or all that the hooks report. None of them runs any more then. */
export async function beginAll(step: Step, entry: AssignedEntry, signal: AbortSignal): Promise<Readiness> {
  if (!("steps" in step)) return step.begin(entry, signal);
  if (step.order === "together") return beginTogether(step.steps, entry, signal);
  let all = READY;
  for (const next of step.steps) {
    const result = await beginAll(next, entry, signal);
    if (result.kind === "refused") return result;
    all = { ...all, ...result };
  }
  return all;
}

/** Saves in the opposite order. A fault skips no other hook. Returns the first, or null. */
export async function saveAll(step: Step, entry: AssignedEntry): Promise<string | null> {
  const faults: (string | null | undefined)[] = [];
  for (const hook of listHooks(step).toReversed()) faults.push(await hook.save?.(entry));
  return faults.find((fault) => typeof fault === "string") ?? null;
}

async function beginTogether(
  steps: readonly Step[],
  entry: AssignedEntry,
  signal: AbortSignal,
): Promise<Readiness> {
  const failed = new AbortController();
  const stopped = AbortSignal.any([signal, failed.signal]);
  const failures: Promise<Readiness>[] = [];
  let all = READY;
  await Promise.all(
    steps.map(async (step) => {
      const outcome = beginAll(step, entry, stopped);
      const result = await outcome.catch(() => null);
      if (result?.kind === "prepared") return void (all = { ...all, ...result });
      failures.push(outcome);
      failed.abort();
    }),
  );
  return failures[0] ?? all;
}
