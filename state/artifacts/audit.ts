import { parseLogsKey, type NoteCopies } from "../../model/copies.ts";
import { jobId, type NodeId } from "../../model/ids.ts";
import type { CheckpointLabel } from "../../model/job/checkpoint.ts";
import { activeAttempt, endedAttempts } from "../../model/job/job.ts";
import { parseResultsKey } from "../../model/job/results.ts";
import type { NoteMachine } from "../../model/pool/cloud-command.ts";
import { isPurged } from "../apply/purge.ts";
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
  if (job === undefined || !recoveredAt || job.removed !== undefined) return false;
  const last = activeAttempt(job) ?? job.history.findLast(({ startedAt }) => startedAt !== null);
  return Math.max(job.submittedAt, last?.placedAt ?? 0) <= recoveredAt && isNewest(job, step);
}

const UNKNOWN_NAMED_MAX = 3;

/** Records which of the attempts with results on a machine, such as `12.1`, a restored state does not know there. */
export function auditMachine(
  view: StateView,
  machine: NodeId,
  attempts: readonly string[],
  at: number,
): NoteMachine {
  const isKnown = (name: string): boolean => {
    const [number = 0, attempt] = name.split(".").map(Number);
    const job = view.jobs.get(jobId(number));
    if (job === undefined) return isPurged(view, jobId(number));
    const started = endedAttempts(job).filter(({ startedAt }) => startedAt !== null);
    return (
      job.removed !== undefined || [...started, activeAttempt(job)].some((one) => one?.number === attempt)
    );
  };
  const unknown = attempts.filter((name) => !isKnown(name)).slice(0, UNKNOWN_NAMED_MAX);
  return {
    kind: "noteMachine",
    at,
    machine,
    is: "audited",
    audit: { epoch: view.mesh?.restoreEpoch ?? 0, unknown },
  };
}

/** Records that a node deletes results or logs by its retention policy. Null if nothing counts on those. */
export function noteExpiry(
  view: StateView,
  node: NodeId,
  ids: readonly string[],
  at: number,
): NoteCopies | null {
  const isCounted = (id: string): boolean => {
    const origin = parseLogsKey(id);
    if (origin !== null) return view.files.copies.has(id) && !view.nodes.has(origin);
    const job = jobId(parseResultsKey(id).jobId);
    return view.files.copied.has(job) || view.jobs.get(job)?.steps !== undefined;
  };
  const changes = ids.filter(isCounted).map((id) => ({ id, node, isThere: false }));
  if (changes.length === 0) return null;
  return { kind: "noteCopies", at, changes, isExpiry: true };
}
