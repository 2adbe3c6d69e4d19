import type { JobId } from "../model/ids.ts";
import { indexesOf } from "../model/index-set.ts";
import { memberId, type JobArray } from "../model/job/job-array.ts";
import { isByOperator, type ChangeJob, type JobHold } from "../model/job/job-change.ts";
import { isLive, type JobRecord } from "../model/job/job.ts";
import { hasTrialsLeft, type Sweep } from "../model/job/sweep.ts";
import type { StateView } from "./state-view.ts";

/** The unended work that one number names. */
export interface Target {
  readonly submittedBy: string;
  readonly jobs: readonly JobRecord[];
  /** Set if it has waiting tasks without a record of their own. */
  readonly array?: JobArray;
  /** Set if it has trials to submit, or is held. */
  readonly sweep?: Sweep;
}

export function findTarget(view: StateView, id: JobId): Target | null {
  const [job, array, sweep] = [view.job(id), view.array(id), view.sweeps.get(id)];
  if (array !== undefined) {
    const tasks = [...indexesOf(array.indexes)].flatMap((index) => view.jobs.get(memberId(id, index)) ?? []);
    return {
      submittedBy: array.submittedBy,
      jobs: tasks.filter(isLive),
      ...(hasWaitingTasks(array) && { array }),
    };
  }
  if (sweep !== undefined) {
    const jobs = [...view.trialsOf(id).values()].filter(isLive);
    return { submittedBy: sweep.submittedBy, jobs, ...(isOpen(sweep) && { sweep }) };
  }
  return job === undefined ? null : { submittedBy: job.submittedBy, jobs: [job].filter(isLive) };
}

/** The hold that this user puts on the target. */
export function holdBy(
  { mesh }: StateView,
  command: ChangeJob,
  { submittedBy }: Pick<Target, "submittedBy">,
): JobHold {
  const { by } = command;
  const byOperator = by !== submittedBy && isByOperator(mesh, command);
  return { by, ...(byOperator && { byOperator }) };
}

export function hasWaitingTasks({ cancelled, together }: JobArray): boolean {
  return cancelled === null && together.length > 0;
}

export function isOpen(sweep: Sweep): boolean {
  return sweep.held !== undefined || hasTrialsLeft(sweep);
}

/** The user of a job, an array or a sweep; undefined if there is none of this number. */
export function findSubmitter(view: StateView, id: JobId): string | undefined {
  return (view.job(id) ?? view.array(id) ?? view.sweeps.get(id))?.submittedBy;
}
