import { nodeId, type JobId, type NodeId } from "../../model/ids.ts";
import { isTerminal } from "../../model/job/job.ts";
import { durability, DURABILITY } from "../../state/artifacts/placement.ts";
import { located } from "../../state/artifacts/holders.ts";
import { hasCheckpointToExport, listExporters } from "../../state/files/exports.ts";
import { neededInputs, resultParts } from "../../state/files/results.ts";
import type { PlanView } from "../../state/planning/what-if.ts";
import type { StateView } from "../../state/state-view.ts";
import { findExportTarget, isExportStopped } from "../../model/job/export.ts";

/**
 * The nodes that scale-down must spare, each with a job that needs it: the most durable holder of each input and of
 * the newest checkpoint of every job that has not ended.
 */
export function lastHolders({ committed: view }: PlanView): ReadonlyMap<NodeId, JobId> {
  const spared = new Map<NodeId, JobId>();
  // A machine that is being evacuated can still be kept.
  const rank = (name: NodeId): number => {
    const isThere =
      view.cloud.machines.get(name)?.state.kind === "joined" && view.nodes.get(name)?.state.kind === "ready";
    return Math.max(durability(view, name), isThere ? DURABILITY.spot : DURABILITY.going);
  };
  const spare = (holders: readonly NodeId[], job: JobId): void => {
    const [best] = holders.toSorted((a, b) => rank(b) - rank(a));
    if (best !== undefined) spared.set(best, job);
  };
  for (const { id, steps } of view.files.readers.values())
    for (const part of steps?.at(-1)?.parts ?? []) spare(located(view, part).nodes.map(nodeId), id);
  for (const [source, reader] of neededInputs(view))
    for (const { holders } of resultParts(view, source)) spare(holders, reader);
  // Without a permanent node that can export, one machine stays for it, but not through an outage or until a repair.
  for (const [node, job] of neededExporters(view))
    if (view.files.exports.get(job)?.problem === undefined) spared.set(node, job);
  return spared;
}

/** For each ended or queued job whose export is open and needs no repair, a node that can write it. */
export function* neededExporters(view: StateView): Generator<readonly [NodeId, JobId]> {
  const { exports, exporting } = view.files;
  for (const job of exporting.values()) {
    const target = findExportTarget(exports, job);
    const isPending = isTerminal(job.state)
      ? !isExportStopped(exports, job)
      : hasCheckpointToExport(view, job);
    if (target === undefined || !isPending) continue;
    const [node] = listExporters(view, target.bucket, job.spec.pool);
    if (node !== undefined) yield [node, job.id];
  }
}
