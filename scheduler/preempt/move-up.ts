import { specBy } from "../../model/job/alternatives.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import type { Draft } from "../placement/draft.ts";
import { findPlacement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { demandOn } from "../../state/capacity.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";

/** The job with an earlier alternative than the one it runs by, and the nodes that it would get. */
interface Ascent {
  readonly by: JobRecord;
  readonly nodes: readonly FreeCapacity[];
}

/** The first earlier alternative that would fit on the draft if the job left its nodes. Null where none would. */
export function ascentOf(draft: Draft, job: JobRecord): Ascent | null {
  const checkpoint = draft.checkpoint();
  for (const { node } of activeAttempt(job)?.parts ?? []) draft.release(node, job.id);
  let ascent: Ascent | null = null;
  for (let number = 0; ascent === null && number < (job.spec.alternative ?? 0); number++) {
    const by = { ...job, spec: specBy(job.spec, number) };
    const placement = findPlacement(draft, by);
    if (placement.kind === "placed")
      ascent = { by, nodes: placement.parts.flatMap(({ node }) => draft.node(node) ?? []) };
  }
  draft.rollback(checkpoint);
  return ascent;
}

/** The gangs that leave their nodes to be queued again. */
export function* movingJobs(view: Pick<PlanView, "endingJobs">): Generator<JobRecord> {
  for (const job of view.endingJobs()) {
    const { state } = job;
    const outcome = state.kind === "terminating" ? state.outcome : null;
    if (outcome?.kind === "retry" && outcome.cause.kind === "move") yield job;
  }
}

/**
 * Takes on the draft what is free of the place that such a gang moves to. Otherwise a job that is served later could
 * get it meanwhile, and the gang would have left for nothing.
 */
export function keepForMoving(draft: Draft, job: JobRecord): void {
  const ascent = ascentOf(draft, job);
  if (ascent === null) return;
  const { by, nodes } = ascent;
  keepFree(
    draft,
    by,
    nodes.map(({ record }) => ({ node: record.id, ...demandOn(by.spec.shape, record) })),
  );
}
