import type { JobRecord } from "../../model/job/job.ts";
import { withChain } from "../files/chains.ts";
import { inheritedCheckpoints, whyNoCheckpoint } from "../source-jobs.ts";
import type { StateView } from "../state-view.ts";

/**
 * A job that has waited for the job that it resumes, as if it had been submitted at `at` (Unix ms); or why it cannot start. This
 * is done at its first placement, because a task of an array has no record before.
 */
export function withAwaitedCheckpoint(
  view: StateView,
  job: JobRecord,
  at: number,
): { readonly job: JobRecord; readonly whyNot?: string } {
  if (!job.spec.resumes?.isAwaited) return { job };
  const { isAwaited: _, ...resumes } = job.spec.resumes;
  const whyNot = whyNoCheckpoint(view, resumes, at);
  if (whyNot !== null) return { job, whyNot: `it cannot resume: ${whyNot}` };
  const spec = { ...job.spec, resumes };
  return { job: withChain(view, { ...job, spec, ...inheritedCheckpoints(view, spec) }) };
}
