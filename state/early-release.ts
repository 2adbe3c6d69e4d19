import type { NodeId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { isResumeTest } from "../model/job/preemption.ts";
import { hasNotice } from "../model/node/node.ts";
import { representatives } from "./indexes/order-index.ts";
import type { StateView } from "./state-view.ts";

/**
 * Whether the job's part on this node may give up its GPUs while its last checkpoint is still being replicated. The job
 * ends only after that, so nobody who would then come first must lose the node meanwhile: neither the job's own next
 * attempt, nor a job that depends on it.
 */
export function mayReleaseEarly(view: StateView, job: JobRecord, node: NodeId): boolean {
  const { state, spec } = job;
  if (state.kind !== "terminating" || spec.checkpoint === undefined) return false;
  // The next job could change output directories before they are copied.
  if ((spec.outputs?.keep ?? 1) > 1) return false;
  if (isAboutToGo(view, node)) return false;
  const { outcome } = state;
  if (isResumeTest(outcome)) return false;
  if (outcome.kind === "retry") return outcome.cause.kind === "preemption" && isReserved(view, node);
  const hasDependents = [job.id, spec.member?.array ?? job.id].some((id) => isAwaited(view, id));
  return outcome.kind !== "fail" && !hasDependents;
}

/** The last checkpoint of such a node shares its link and its disk with no other job. */
export function isAboutToGo({ nodes }: Pick<StateView, "nodes">, name: NodeId): boolean {
  const node = nodes.get(name);
  if (node === undefined) return true;
  return node.facts?.spot === true || node.drain !== null || node.leaving !== undefined || hasNotice(node);
}

function isReserved(view: StateView, name: NodeId): boolean {
  return representatives(view.indexedQueue()).some(
    ({ state }) => state.kind === "queued" && state.room?.some(({ node }) => node === name) === true,
  );
}

function isAwaited(view: StateView, id: JobRecord["id"]): boolean {
  return Iterator.from(view.dependentsOf(id)).some((other) => {
    const state = view.jobs.get(other)?.state;
    // Otherwise it is an array or a sweep.
    return state === undefined || (state.kind === "queued" && state.waitsFor !== undefined);
  });
}
