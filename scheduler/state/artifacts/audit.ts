import { jobId, type NodeId } from "../../model/ids.ts";
import type { CheckpointLabel } from "../../model/job/checkpoint.ts";
import { activeAttempt, isTerminal } from "../../model/job/job.ts";
import { RETENTION_MS } from "../../model/job/retention.ts";
import { isNewest } from "../checkpoints.ts";
import type { StateView } from "../state-view.ts";
import { catalogue, holdersOf, type Artifact } from "./catalogue.ts";
import { canHold } from "./placement.ts";

/** An artifact that a node should look for on its disk. */
export interface Expected {
  readonly id: string;
  readonly encoding: Artifact["encoding"]["kind"];
  /** The catalogue counts on this node's copy. */
  readonly isCounted: boolean;
}

/**
 * Gives for each node the artifacts that it holds, and the uploads and checkpoints that no ready node holds: any node may have
 * one of those in its cache, or from after a backup. They are in the order of their ids.
 */
export function indexExpected(view: StateView, now: number): (node: NodeId) => readonly Expected[] {
  const held = new Map<NodeId, Expected[]>();
  const wanted: Expected[] = [];
  for (const artifact of catalogue(view, now).values()) {
    const [id, encoding, holders] = [artifact.id, artifact.encoding.kind, holdersOf(view, artifact)];
    for (const node of holders) {
      const own = held.get(node) ?? [];
      held.set(node, own);
      own.push({ id, encoding, isCounted: true });
    }
    if ((encoding === "tree" || encoding === "chunks") && !holders.some((node) => canHold(view, node)))
      wanted.push({ id, encoding, isCounted: false });
  }
  return (node) => {
    const byId = new Map([...wanted, ...(held.get(node) ?? [])].map((one) => [one.id, one]));
    return [...byId.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  };
}

/** Whether a restore or a recovery has lost the record of this checkpoint, and its job has not run since. */
export function isAdoptable({ mesh, jobs }: StateView, { job: id, step }: CheckpointLabel): boolean {
  const [job, recoveredAt] = [jobs.get(jobId(id)), mesh?.recoveredAt];
  if (job === undefined || !recoveredAt || isTerminal(job.state)) return false;
  const last = activeAttempt(job) ?? job.history.findLast(({ startedAt }) => startedAt !== null);
  return Math.max(job.submittedAt, last?.placedAt ?? 0) <= recoveredAt && isNewest(job, step);
}

/** Nodes delete no unknown artifact that is older than this time (Unix ms); undefined if there is no such hold. */
export function collectionHold({ mesh }: Pick<StateView, "mesh">, now: number): number | undefined {
  const recoveredAt = mesh?.recoveredAt;
  return recoveredAt && now < recoveredAt + RETENTION_MS ? recoveredAt : undefined;
}
