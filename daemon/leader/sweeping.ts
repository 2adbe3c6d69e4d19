import { randomUUID } from "node:crypto";
import type { Logger } from "../../runtime/logger.ts";
import { Admission, describeLostAccess, type Verdict } from "../../scheduler/admission/admission.ts";
import { describeFault } from "../../model/fault.ts";
import { hasTrialsLeft, type Sweep } from "../../model/job/sweep.ts";
import { StoreError, type AdmittingStore, type Store } from "../state-store/store.ts";
import { SweepFiles } from "./sweep-files.ts";
import { findSubmitterRights } from "../../model/users/confinement.ts";

export interface SweepingOptions {
  readonly store: AdmittingStore;
  readonly now: () => number;
  readonly log: Logger;
}

/** How many trials of one sweep are submitted before the next sweep has its turn. */
const BURST = 50;
const RETRY_DELAY_MS = 500;

/**
 * Submits further trials of each sweep as earlier ones end. Only one round runs at a time. Returns the stop function.
 */
export function startSweeping({ store, now, log }: SweepingOptions): () => void {
  const files = new SweepFiles();
  let stopped = false;
  let running = false;
  let timer: NodeJS.Timeout | undefined;

  /** A trial gets the rights that its user has now. */
  const admitTrial = (sweep: Sweep, index: number): Verdict => {
    const view = store.view();
    const user = findSubmitterRights(view.mesh, sweep.submittedBy, sweep, now());
    if (user === null) return { kind: "denied", reason: describeLostAccess(sweep.submittedBy) };
    const file = files.of(sweep);
    // A newer version may find faults in a file that an older one accepted.
    return file.kind === "faults" ? file : new Admission(view, user, now()).trial(sweep, file, index);
  };

  /** Returns whether a trial was submitted. */
  const submitNext = async (sweep: Sweep): Promise<boolean> => {
    const index = sweep.again[0]?.first ?? sweep.next;
    const verdict = admitTrial(sweep, index);
    if (verdict.kind !== "admitted") {
      const reasons = verdict.kind === "denied" ? [verdict.reason] : verdict.faults.map(describeFault);
      await halt(
        sweep,
        `trial ${index}: ${reasons[0]}; to go on afterwards: gpumesh sweep resubmit-failed ${sweep.id}`,
      );
      return false;
    }
    const result = await store
      .propose({ kind: "submitTrial", at: now(), spec: verdict.value })
      .catch(async (error: unknown) => {
        if (!(error instanceof StoreError) || error.code !== "too-large") throw error;
        await halt(sweep, `trial ${index} is too large: ${error.message}`);
        return null;
      });
    if (result?.kind === "refused") throw new Error(result.reason);
    return result !== null;
  };

  /** Submits no more trials of the sweep. Its running trials continue. */
  const halt = async (sweep: Sweep, reason: string): Promise<void> => {
    const requestId = `halt-${randomUUID()}`;
    await store.propose({ kind: "stopSweep", at: now(), requestId, sweep: sweep.id, by: "", reason });
  };

  const round = async (): Promise<boolean> => {
    let submitted = false;
    for (const { id } of [...store.view().sweeps.values()].filter((sweep) => hasNext(store, sweep))) {
      for (let count = 0; count < BURST && !stopped; count++) {
        const sweep = store.view().sweeps.get(id);
        if (sweep === undefined || !hasNext(store, sweep) || !(await submitNext(sweep))) break;
        submitted = true;
      }
    }
    return submitted;
  };

  const run = async (): Promise<void> => {
    while (!stopped && (await round()));
    running = false;
    // Another trial may have ended meanwhile.
    wake();
  };

  const wake = (): void => {
    files.tidy(store.view().sweeps);
    if (running || stopped || ![...store.view().sweeps.values()].some((sweep) => hasNext(store, sweep)))
      return;
    running = true;
    run().catch((error: unknown) => {
      if (!stopped) log(`sweeps: ${String(error)}`, "warn");
      timer = setTimeout(() => {
        running = false;
        wake();
      }, RETRY_DELAY_MS);
    });
  };

  const unwatch = store.watch(wake);
  wake();
  return () => {
    stopped = true;
    clearTimeout(timer);
    unwatch();
  };
}

/** Whether another trial of the sweep may be submitted now. */
function hasNext(store: Store, sweep: Sweep): boolean {
  return (
    sweep.held === undefined && hasTrialsLeft(sweep) && store.view().openTrialsOf(sweep.id) < sweep.atOnce
  );
}
