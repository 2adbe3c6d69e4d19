import { defined } from "../model/defined.ts";
import type { JobRecord, JobState } from "../model/job/job.ts";
import { listLiveRecords } from "./components.ts";
import { findCulprit } from "./outcome.ts";
import { reviewAbsences } from "./pause.ts";
import type { State } from "./state.ts";
import { moveJob } from "./transition.ts";
import { mainId } from "../model/job/components.ts";
import { hasAdvanced } from "./checkpoints.ts";

type Terminating = Extract<JobState, { readonly kind: "terminating" }>;

export type EndingJob = JobRecord & { readonly state: Terminating };

/**
 * Writes the job as terminating, and gives all other components of it the same outcome and grace period. Returns the records of
 * all, the main one first.
 */
export function stopTogether(state: State, job: EndingJob, at: number): readonly [EndingJob, ...EndingJob[]] {
  if (job.spec.component !== undefined)
    return spread(state, withCommonTerms(state.liveJob(job.id)?.state, job, at), at);
  moveJob(state, job);
  return [job];
}

function spread(state: State, origin: EndingJob, at: number): readonly [EndingJob, ...EndingJob[]] {
  const first = withProgressOfMain(state, origin);
  moveJob(state, first);
  for (const other of listLiveRecords(state, first)) {
    if (other.id === first.id) continue;
    const next = reviewAbsences(state, other, follow(other, first), at);
    // The absence of one of its nodes excuses the failure, for all.
    if (next.kind === "terminating" && next.outcome !== first.state.outcome)
      return spread(state, { ...other, state: next }, at);
    moveJob(state, { ...other, state: next });
  }
  return listLiveRecords(state, first) as [EndingJob, ...EndingJob[]];
}

/** The grace period begins only once, and nothing that happens to a server takes back the job's success. */
function withCommonTerms(before: JobState | undefined, job: EndingJob, at: number): EndingJob {
  const earlier = before?.kind === "terminating" ? before : undefined;
  const isDone = job.spec.ready !== undefined && earlier?.outcome.kind === "succeed";
  const outcome = isDone ? earlier.outcome : job.state.outcome;
  return { ...job, state: { ...job.state, outcome, since: job.state.since ?? earlier?.since ?? at } };
}

/** A save begins the count of interruptions anew, and only the main component has the saves. */
function withProgressOfMain(state: State, job: EndingJob): EndingJob {
  const { outcome } = job.state;
  const main = state.liveJob(mainId(job));
  if (outcome.kind !== "retry" || outcome.cause.kind !== "interruption" || !main || !hasAdvanced(main))
    return job;
  return {
    ...job,
    state: { ...job.state, outcome: { ...outcome, cause: { kind: "interruption", inARow: 1 } } },
  };
}

function follow({ id, state }: JobRecord, first: EndingJob): Terminating {
  if (!("attempt" in state))
    throw new Error(`job ${id} has no attempt, unlike job ${first.id} of the same whole`);
  const { outcome, graceMs, since } = first.state;
  const part = findCulprit(first, first.state.attempt, outcome);
  const culprit = part && "reason" in outcome && { culprit: { part, reason: outcome.reason } };
  return {
    kind: "terminating",
    attempt: { ...state.attempt, ...culprit },
    startedAt: state.kind === "starting" ? null : state.startedAt,
    outcome,
    ...defined({ graceMs, since }),
  };
}
