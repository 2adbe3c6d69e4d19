import { specBy } from "../../model/job/alternatives.ts";
import { activeAttempt, type JobRecord, type PastAttempt } from "../../model/job/job.ts";
import { isInLastAttempt } from "../../model/job/no-requeue.ts";
import { pausedParts } from "../../model/job/pause.ts";
import { runsUntil } from "../../model/job/time-limits.ts";
import type { Draft } from "../placement/draft.ts";
import { destinationOf } from "../../state/last-preemption.ts";
import { nodeToLeave } from "../../state/nodes/drain.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import { listLiveRecords } from "../../state/components.ts";
import { isSidecar } from "../../model/job/components.ts";

/** A time limit, or the deadline of a drain, counts from this long before. Chosen with `bench prefetch`. */
const SOON_MS = 10 * 60_000;
/** Of each kind, further jobs count as staying. */
const LEAVING_JOBS_MAX = 64;

/** A job whose attempt is about to end. */
export interface LeavingJob {
  readonly job: JobRecord;
  /** The job as it will stand in the queue; null if no attempt follows at once. */
  readonly requeued: JobRecord | null;
}

/** The jobs that are paused and will restart, are ending, or must leave a drained node soon. */
export function findLeavingJobs(view: PlanView, draft: Draft, now: number): readonly LeavingJob[] {
  const soon = now + SOON_MS;
  const drained = Iterator.from(view.drainedNodes()).flatMap(({ id }) => toList(draft.node(id)));
  const kinds = [
    jobsOn(view, busyUnreadyNodes(draft)).filter(restartsAfterPause),
    Iterator.from(view.endingJobs()),
    jobsOn(view, drained).filter((job) => nodeToLeave(view, job, soon) !== null),
  ];
  const jobs = new Set(
    kinds.flatMap((kind) =>
      kind
        .take(LEAVING_JOBS_MAX)
        .flatMap((job) => listLiveRecords(view, job))
        .toArray(),
    ),
  );
  return [...jobs].map((job) => ({ job, requeued: runsAgain(job) ? requeue(job, now) : null }));
}

/** The jobs that reach their time limit soon, the earliest first. One that is requeued then may take its nodes again. */
export function findJobsNearLimit(view: PlanView, now: number): readonly JobRecord[] {
  const jobs: JobRecord[] = [];
  for (const job of Iterator.from(view.limitedJobs()).take(LEAVING_JOBS_MAX)) {
    if ((runsUntil(job) ?? Infinity) > now + SOON_MS) break;
    if (job.spec.onTimeLimit !== "requeue") jobs.push(job);
  }
  return jobs;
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

function restartsAfterPause({ state }: JobRecord): boolean {
  return (
    state.kind === "running" &&
    state.attempt.onNodeLost === "restart" &&
    pausedParts(state.attempt).length > 0
  );
}

function runsAgain(job: JobRecord): boolean {
  if (isInLastAttempt(job) || isSidecar(job)) return false;
  const { state, held } = job;
  return held === undefined && (state.kind !== "terminating" || state.outcome.kind === "retry");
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
