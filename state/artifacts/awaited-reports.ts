/**
 * A backup lacks the checkpoints that were saved after it. The nodes have them, so a job that is released after a restore stays
 * held until each node has reported its checkpoints or is lost.
 */
import type { NodeId } from "../../model/ids.ts";
import { REPORT_HOLD } from "../../model/job/job-change.ts";
import { isLive, type JobRecord, type JobSummary } from "../../model/job/job.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { attemptFloor } from "../numbering.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";

/** The nodes that have not reported their checkpoints since the restore, by name. */
export function listUnreported(view: StateView): {
  readonly awaited: readonly NodeId[];
  readonly lost: readonly NodeId[];
} {
  const owing = [...view.nodes.values()].filter(
    ({ owesReport, leftBehindAt }) => owesReport && leftBehindAt === null,
  );
  const namesIn = (kind: NodeRecord["state"]["kind"]): readonly NodeId[] =>
    owing.flatMap(({ id, state }) => (state.kind === kind ? id : [])).toSorted();
  return { awaited: namesIn("ready"), lost: namesIn("lost") };
}

/** Whether a node may have a checkpoint of the job that the state lacks. */
export function mayLackCheckpoint(view: StateView, job: JobRecord): boolean {
  return job.spec.checkpoint !== undefined && predatesRestore(view, job);
}

/** Whether it is too early to continue this ended job: it may have been requeued after the backup. */
export function awaitsReports(view: StateView, job: JobSummary): boolean {
  return predatesRestore(view, job) && listUnreported(view).awaited.length > 0;
}

function predatesRestore(view: StateView, job: JobSummary): boolean {
  const floor = attemptFloor(view, job);
  return floor > 0 && job.attempts <= floor;
}

/** To be called when a node that owed its report has given it, or is lost. */
export function releaseIfReported(state: State): void {
  if (listUnreported(state).awaited.length > 0) return;
  for (const job of Array.from(state.jobs.values())) {
    if (!isLive(job) || job.held?.by !== REPORT_HOLD.by) continue;
    const { held: _, ...released } = job;
    moveJob(state, released);
  }
}
