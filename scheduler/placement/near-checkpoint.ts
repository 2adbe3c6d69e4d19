import { nodeId, type NodeId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { needsSharing } from "../../model/job/volume.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import type { Draft } from "./draft.ts";

/** The nodes on which a shared folder is restored without a fetch, those that are not spot first. Empty for other jobs. */
function checkpointHolders(draft: Draft, { spec, steps }: JobRecord): readonly FreeCapacity[] {
  const names = needsSharing(spec) ? (steps?.at(-1)?.parts[0]?.nodes ?? []) : [];
  return names.flatMap((name) => draft.node(nodeId(name)) ?? []).toSorted(spotLast);
}

/** The nodes of the last attempt of a job with a checkpoint, by their index. They still have its files. */
function lastGang({ steps, history }: JobRecord): readonly NodeId[] {
  return (
    (steps?.at(-1)?.parts.length && history.findLast(({ startedAt }) => startedAt !== null)?.nodes) || []
  );
}

/** The nodes that the next gang should have as far as it can, the most important first. */
export function nodesWithFiles(draft: Draft, job: JobRecord): readonly FreeCapacity[] {
  if (needsSharing(job.spec)) return checkpointHolders(draft, job);
  return lastGang(job).flatMap((name) => draft.node(name) ?? []);
}

/** For a job of one node: the nodes that have all of its newest checkpoint, those that are not spot first. */
export function wholeHolders(draft: Draft, { spec, steps }: JobRecord): readonly FreeCapacity[] {
  const parts = spec.nodeCount === 1 ? (steps?.at(-1)?.parts ?? []) : [];
  const names = parts[0]?.nodes.filter((name) => parts.every(({ nodes }) => nodes.includes(name))) ?? [];
  return names.flatMap((name) => draft.node(nodeId(name)) ?? []).toSorted(spotLast);
}

/** Survivors keep their index. But the first node serves a shared folder: a holder of the checkpoint, or else one that is not spot. */
export function orderGang(
  draft: Draft,
  job: JobRecord,
  gang: readonly FreeCapacity[],
): readonly FreeCapacity[] {
  const last = lastGang(job);
  if (last.length === 0 && !needsSharing(job.spec)) return gang;
  const holders = checkpointHolders(draft, job).map(({ record }) => record.id);
  const lacks = ({ record }: FreeCapacity): number => Number(!holders.includes(record.id));
  const isNew = ({ record }: FreeCapacity): number => Number(record.id !== last[0]);
  const sorted = needsSharing(job.spec)
    ? gang.toSorted((a, b) => lacks(a) - lacks(b) || spotLast(a, b) || isNew(a) - isNew(b))
    : gang;
  const left = new Map(sorted.map((node) => [node.record.id, node]));
  const kept = sorted.map((node, index) => {
    const own = index === 0 && needsSharing(job.spec) ? node : last[index] && left.get(last[index]);
    if (own) left.delete(own.record.id);
    return own;
  });
  const others = left.values();
  return kept.flatMap((node) => node ?? others.next().value ?? []);
}

export function spotLast(a: FreeCapacity, b: FreeCapacity): number {
  return Number(a.traits.kind?.spot === true) - Number(b.traits.kind?.spot === true);
}
