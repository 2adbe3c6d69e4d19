import { status } from "@grpc/grpc-js";
import { jobId } from "../../../model/ids.ts";
import type { JobArray } from "../../../model/job/job-array.ts";
import type { JobState, JobSummary } from "../../../model/job/job.ts";
import type { Store } from "../../state-store/store.ts";
import { CallError } from "../../mesh/call-error.ts";
import { stateOfArray } from "../../../state/array-outcome.ts";
import { isSidecar } from "../../../model/job/components.ts";
import type { StateView } from "../../../state/state-view.ts";

/** After so long the list lets the daemon's other work have a turn. */
export const TURN_MS_MAX = 5;

/** The job or the array with this number. Throws a CallError if there is neither. */
export function findAny(store: Store, id: number): JobSummary | JobArray {
  const view = store.view();
  const found = view.job(jobId(id)) ?? view.array(jobId(id));
  if (found !== undefined) return found;
  if (view.sweeps.has(jobId(id)))
    throw new CallError(status.NOT_FOUND, `${id} is a sweep, not a job: gpumesh sweep show ${id}`);
  const range = view.newestJob === 0 ? "no job was submitted yet" : `the newest is ${view.newestJob}`;
  throw new CallError(status.NOT_FOUND, `there is no job ${id}; ${range}`);
}

export function findArray(view: StateView, id: number): JobArray {
  const array = view.array(jobId(id));
  if (array === undefined) throw new CallError(status.NOT_FOUND, `job ${id} is not a job array`);
  return array;
}

export function stateOf(view: StateView, found: JobSummary | JobArray): JobState["kind"] {
  return "together" in found ? stateOfArray(view, found) : found.state.kind;
}

/** An array stands for its tasks, and a job for its sidecars. */
export function isListedAlone(one: JobSummary | JobArray): boolean {
  return one.spec.member === undefined && !isSidecar(one);
}
