import type { JobId } from "../model/ids.ts";
import type { JobSpec } from "../model/job/job.ts";
import { hasTrialsLeft, type Sweep } from "../model/job/sweep.ts";
import type { StateView } from "./state-view.ts";

/** Whether all trials have ended, and no more will be submitted. */
export function isOver(view: StateView, sweep: Sweep): boolean {
  return view.openTrialsOf(sweep.id) === 0 && !hasTrialsLeft(sweep);
}

/** Whether a sweep that is over never began, because of the jobs that it waited for. */
export function isSkipped(view: StateView, { id, next, skipped }: Sweep): boolean {
  if (next === 0) return skipped === true;
  const trials = [...view.trialsOf(id).values()];
  return (
    trials.length > 0 && trials.every(({ state }) => state.kind === "cancelled" && state.skipped === true)
  );
}

/** Why a sweep that is over has not succeeded; null if it has. A search expects some of its trials to fail. */
export function whySweepFailed(view: StateView, { id, stopped }: Sweep): string | null {
  const hasResult = view
    .trialsOf(id)
    .values()
    .some(({ state }) => state.kind === "succeeded");
  return stopped ?? (hasResult ? null : "no trial succeeded");
}

/**
 * The job with the best trial in place of each sweep of `inputsFrom` that is over, or why one has none. All attempts and
 * reruns then have the same inputs, even if the sweep is resubmitted.
 */
export function pinBestTrials(view: StateView, spec: JobSpec): JobSpec | string {
  if (spec.inputsFrom?.some((id) => view.sweeps.has(id)) !== true) return spec;
  const inputsFrom: JobId[] = [];
  for (const id of spec.inputsFrom) {
    const sweep = view.sweeps.get(id);
    const source = sweep !== undefined && isOver(view, sweep) ? view.bestTrialOf(id) : id;
    if (source === undefined)
      return `sweep ${id} has no best trial: none succeeded with a finite value of its metric; see gpumesh sweep show ${id}`;
    inputsFrom.push(source);
  }
  return { ...spec, inputsFrom };
}
