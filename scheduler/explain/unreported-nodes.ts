import type { JobId, NodeId } from "../../model/ids.ts";
import { listUnreported, mayLackCheckpoint } from "../../state/artifacts/awaited-reports.ts";
import { findTarget } from "../../state/change-target.ts";
import type { StateView } from "../../state/state-view.ts";

const NAMED_MAX = 8;

/** Why a released job does not start yet, as words that follow "job 12". */
export function describeAwaitedReports(view: StateView): string {
  const nodes = listNodes(listUnreported(view).awaited);
  return `waits until these nodes have reported their checkpoints since the restore, or are lost: ${nodes}. To go on without one, stop its daemon`;
}

/** For the user who releases a job after a restore; undefined if no node can have a newer checkpoint of it. */
export function remarkOnRelease(view: StateView, id: JobId): string | undefined {
  if (!findTarget(view, id)?.jobs.some((job) => job.held && mayLackCheckpoint(view, job))) return undefined;
  const { awaited, lost } = listUnreported(view);
  const remarks = [];
  if (awaited.length > 0) remarks.push(`job ${id} ${describeAwaitedReports(view)}`);
  if (lost.length > 0)
    remarks.push(
      `these nodes are lost, and may have a newer checkpoint of job ${id}: ${listNodes(lost)}. To wait for them: gpumesh job hold ${id}`,
    );
  return remarks.join("\n") || undefined;
}

function listNodes(nodes: readonly NodeId[]): string {
  const more = nodes.length > NAMED_MAX ? ` and ${nodes.length - NAMED_MAX} more` : "";
  return nodes.slice(0, NAMED_MAX).join(", ") + more;
}
