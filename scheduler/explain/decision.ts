import { choiceOf } from "../../model/job/alternatives.ts";
import type { Command, PlannedPart } from "../../model/command.ts";
import type { ScalingPlan } from "../../model/pool/scaling-plan.ts";
import type { JobId, NodeId, PoolId } from "../../model/ids.ts";
import type { JobRecord, JobSpec } from "../../model/job/job.ts";
import { findWaits } from "../../state/dependencies.ts";
import { newJob, submissionOf } from "../../state/new-job.ts";
import type { StateView } from "../../state/state-view.ts";
import { overlay, type PlanView, type WhatIf } from "../../state/planning/what-if.ts";
import { listAllParts } from "../placement/components.ts";

/**
 * The scheduler's cycle. It is the function that the mesh runs, so its result for a supposed state is what the mesh
 * would do.
 */
export type Decide = (view: PlanView, now: number) => readonly Command[];

/** What the mesh would do for the machines of a pool at `now` if these jobs were queued too. */
export type PlanScaling = (
  view: PlanView,
  pool: PoolId,
  now: number,
  supposed: readonly JobRecord[],
) => ScalingPlan | null;

/** What the next cycle does with a queued job. */
export type Decision =
  | (Chosen & { readonly kind: "starts"; readonly parts: readonly PlannedPart[] })
  /** The job starts on these nodes once other jobs have left them: the victims, and jobs that leave anyway. */
  | (Chosen & {
      readonly kind: "getsRoom";
      readonly victims: readonly JobId[];
      readonly nodes: readonly NodeId[];
    })
  | { readonly kind: "waits" };

type Chosen = Pick<JobSpec, "alternative">;

/** Says what the scheduler would do with a job, in the present state or with one thing changed. */
export class Forecast {
  readonly view: PlanView;
  readonly now: number;
  readonly #decide: Decide;

  /** @param now Unix ms */
  constructor(view: PlanView, now: number, decide: Decide) {
    this.view = view;
    this.now = now;
    this.#decide = decide;
  }

  /** What the scheduler would do with this job if it were queued. */
  ofJob(job: JobRecord): Decision {
    return this.#outcome(overlay(this.view, { kind: "queued", jobs: [job] }), job.id);
  }

  /** The same, with more things supposed. */
  given(whatIf: WhatIf | readonly WhatIf[], job: JobRecord): Decision {
    const queued = overlay(this.view, { kind: "queued", jobs: [job] });
    return this.#outcome([whatIf].flat().reduce(overlay, queued), job.id);
  }

  #outcome(view: PlanView, id: JobId): Decision {
    for (const command of this.#decide(view, this.now)) {
      if (command.kind === "placeGang" && command.job === id)
        return { kind: "starts", ...choiceOf(command), parts: listAllParts(command) };
      if (command.kind !== "makeRoom" || command.job !== id || command.freeAt !== null) continue;
      if (command.room.length === 0) break;
      const victims = command.victims.map(({ job }) => job);
      return {
        kind: "getsRoom",
        ...choiceOf(command),
        victims,
        nodes: [...new Set(command.room.map(({ node }) => node))],
      };
    }
    return { kind: "waits" };
  }
}

/** The job as it would enter the queue if it were submitted now. */
export function asSubmitted(view: StateView, spec: JobSpec, submittedBy: string, now: number): JobRecord {
  const submission = submissionOf(view, { at: now, requestId: "", submittedBy, spec });
  return newJob(submission, findWaits(view, submission));
}

/** The queued job with another spec, without the place that may be kept for it. */
export function respecified(job: JobRecord, spec: JobSpec): JobRecord {
  const { state } = job;
  const since = state.kind === "queued" ? state.since : job.queuedFrom;
  return { ...job, spec, state: { kind: "queued", since, notBefore: null, because: null } };
}
