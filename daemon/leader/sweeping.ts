import { randomUUID } from "node:crypto";
import type { Logger } from "../../runtime/logger.ts";
import { listForeign, thingsOf } from "../../scheduler/admission/workspaces.ts";
import { missingDataSets } from "../../scheduler/explain/data-sets.ts";
import { missingFileServers } from "../../scheduler/explain/file-servers.ts";
import { deadlineFaults } from "../../scheduler/explain/feasibility.ts";
import { describeFault } from "../../scheduler/model/fault.ts";
import { updatedSpec } from "../../scheduler/model/job/job-change.ts";
import { hasTrialsLeft, type Sweep } from "../../scheduler/model/job/sweep.ts";
import { lookUpDefaults, priorityFaults, timeLimitFaults } from "../../scheduler/model/pool/pool-rules.ts";
import { StoreError, type Store } from "../state-store/store.ts";
import { SweepFiles } from "./sweep-files.ts";
import { rulesOfTrial } from "../../scheduler/jobfile/sweep/sweep-file.ts";
import { withSealed } from "../../scheduler/model/secrets/secret.ts";
import { findSubmitterRights, whyNotAs } from "../../scheduler/model/users/confinement.ts";

export interface SweepingOptions {
  readonly store: Store;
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

  /** Returns whether a trial was submitted. */
  const submitNext = async (sweep: Sweep): Promise<boolean> => {
    const index = sweep.again[0]?.first ?? sweep.next;
    const file = files.of(sweep);
    const { mesh } = store.view();
    // A newer version may find faults in a file that an older one accepted.
    const trial = file.kind === "faults" ? file : file.trial(index, lookUpDefaults(mesh));
    const [fault] =
      trial.kind === "faults"
        ? trial.faults
        : [
            ...deadlineFaults(trial.spec, now()),
            ...timeLimitFaults(mesh, updatedSpec(trial.spec, sweep.update)),
            // An operator may have given the sweep's present priority.
            ...(sweep.confined && sweep.update?.priority === undefined
              ? priorityFaults(mesh, updatedSpec(trial.spec, sweep.update))
              : []),
            ...missingDataSets(store.view(), trial.spec),
            ...missingFileServers(store.view(), trial.spec),
          ];
    if (trial.kind === "faults" || fault !== undefined) {
      await halt(sweep, `trial ${index}: ${fault === undefined ? "a fault" : describeFault(fault)}`);
      return false;
    }
    const { parameters, spec } = trial;
    const final = updatedSpec(withSealed(spec, sweep.secrets), sweep.update);
    const user = findSubmitterRights(mesh, sweep.submittedBy, sweep, now());
    const denial =
      user === null
        ? `${sweep.submittedBy} has no access any more`
        : (whyNotAs(mesh, user, final) ?? listForeign(store.view(), user, thingsOf(store.view(), final))[0]);
    if (denial !== undefined) {
      await halt(sweep, `trial ${index}: ${denial}`);
      return false;
    }
    const numbered = {
      ...spec,
      ...sweep.attached,
      trial: { sweep: sweep.id, index, parameters, ...rulesOfTrial(sweep, parameters) },
    };
    const result = await store
      .propose({ kind: "submitTrial", at: now(), spec: numbered })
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
