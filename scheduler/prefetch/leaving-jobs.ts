import { specBy } from "../model/job/alternatives.ts";
import { activeAttempt, type JobRecord, type PastAttempt } from "../model/job/job.ts";
import { pausedParts } from "../model/job/pause.ts";
import { runsUntil } from "../model/job/time-limits.ts";
import type { Draft } from "../placement/draft.ts";
import { destinationOf } from "../state/last-preemption.ts";
import { nodeToLeave } from "../state/nodes/drain.ts";
import type { FreeCapacity } from "../state/planning/free-capacity.ts";
import type { PlanView } from "../state/planning/what-if.ts";

/** A job counts as leaving from this long before its time limit, or before the deadline of a drain. */
export const SOON_MS = 5 * 60_000;
/** Of each kind, further jobs count as staying. */
const LEAVING_JOBS_MAX = 64;

/** A job whose attempt is about to end. */
export interface LeavingJob {
  readonly job: JobRecord;
  /** The job as it will stand in the queue; null if no attempt follows at once. */
  readonly requeued: JobRecord | null;
}

/** The jobs that are paused and will restart, are ending, or must leave their nodes soon. */
export function findLeavingJobs(view: PlanView, draft: Draft, now: number): readonly LeavingJob[] {
  const soon = now + SOON_MS;
  const drained = Iterator.from(view.drainedNodes()).flatMap(({ id }) => toList(draft.node(id)));
  const kinds = [
    jobsOn(view, busyUnreadyNodes(draft)).filter(restartsAfterPause),
    Iterator.from(view.endingJobs()),
    jobsOn(view, drained).filter((job) => nodeToLeave(view, job, soon) !== null),
    jobsAtLimit(view, soon),
  ];
  const jobs = new Set(kinds.flatMap((kind) => kind.take(LEAVING_JOBS_MAX).toArray()));
  return [...jobs].map((job) => ({ job, requeued: runsAgain(view, job, soon) ? requeue(job, now) : null }));
}

function toList(node: FreeCapacity | undefined): readonly FreeCapacity[] {
  return node === undefined ? [] : [node];
}

function* busyUnreadyNodes(draft: Draft): Generator<FreeCapacity> {
  for (const group of draft.groups()) {
    const { isReady, use } = group.traits;
    if (!isReady && use !== "idle") yield* group.nodes();
  }
}

function* jobsOn(view: PlanView, nodes: Iterable<FreeCapacity>): Generator<JobRecord> {
  for (const { holders } of nodes) {
    for (const holder of holders) {
      const job = view.liveJob(holder.job);
      if (job !== undefined) yield job;
    }
  }
}

function* jobsAtLimit(view: PlanView, by: number): Generator<JobRecord> {
  for (const job of view.limitedJobs()) {
    if ((runsUntil(job) ?? Infinity) > by) return;
    yield job;
  }
}

function restartsAfterPause({ state, spec }: JobRecord): boolean {
  return state.kind === "running" && spec.onNodeLost === "restart" && pausedParts(state.attempt).length > 0;
}

function runsAgain(view: PlanView, job: JobRecord, soon: number): boolean {
  const { state, spec, held } = job;
  if (held !== undefined) return false;
  if (state.kind === "terminating") return state.outcome.kind === "retry";
  if ((spec.deadline ?? Infinity) <= soon) return false;
  return restartsAfterPause(job) || nodeToLeave(view, job, soon) !== null || spec.onTimeLimit === "requeue";
}

/** Placement reads the ended attempt: survivors keep their index, and a node that has failed comes last. */
function requeue(job: JobRecord, now: number): JobRecord {
  const { state, spec } = job;
  const past: PastAttempt = {
    number: job.attempts,
    placedAt: now,
    startedAt: "startedAt" in state ? state.startedAt : null,
    endedAt: now,
    nodes: activeAttempt(job)?.parts.map(({ node }) => node) ?? [],
    outcome: "outcome" in state ? state.outcome : { kind: "retry", cause: { kind: "move" }, reason: "" },
  };
  const destination = destinationOf(job);
  const queued = { kind: "queued", since: now, notBefore: null, because: null } as const;
  const history = [...job.history, past];
  if (destination === undefined) return { ...job, history, spec: specBy(spec), state: queued };
  return { ...job, history, state: { ...queued, room: destination } };
}
