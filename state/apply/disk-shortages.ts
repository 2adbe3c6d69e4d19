import type { ApplyResult } from "../../model/command.ts";
import type { NodeId } from "../../model/ids.ts";
import {
  findDiskShortage,
  withDiskShortages,
  type DiskShortage,
  type FailForSpace,
  type NoteDiskSpace,
} from "../../model/job/disk-shortage.ts";
import type { JobRecord, Outcome } from "../../model/job/job.ts";
import { BACKOFF, INFRASTRUCTURE_EXIT_CODE, outageOf } from "../interruption.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { listRecords } from "../components.ts";
import { wholeJobOf } from "../capacity.ts";
import { mainId, isSidecar } from "../../model/job/components.ts";

/** Doubled with each refusal by the same node that the job's history still has. */
const RETRY_MS = 5_000;

/** The job that a node has just refused. It forgets the nodes that have left the mesh, unless they count as new machines. */
export function withRefusalForSpace(
  view: StateView,
  job: JobRecord,
  refusal: Pick<DiskShortage, "node" | "bytes"> & { readonly isFinal: boolean },
  at: number,
): JobRecord {
  const { node, bytes } = refusal;
  const neighbours = view.allocationsOf(node).filter((held) => held.job !== job.id);
  const hasStrangers = neighbours.some((held) => wholeJobOf(held) !== mainId(job));
  const repeats = job.history.filter((past) => outageOf(past) !== null && past.nodes.includes(node)).length;
  // No wait frees the space that the job's other components take.
  const isFinal = refusal.isFinal || (neighbours.length > 0 && !hasStrangers && repeats > 0);
  const { isUnused, probation } = view.cloud.machines.get(node) ?? {};
  const isOfNewMachine = isFinal && (isUnused ?? probation) !== undefined;
  const isCrowded = !isFinal && hasStrangers;
  const notBefore = at + RETRY_MS * (2 ** repeats - 1);
  const shortage = {
    node,
    bytes,
    notBefore,
    ...(isCrowded && { isCrowded }),
    ...(isFinal && { isFinal }),
    ...(isOfNewMachine && { isOfNewMachine }),
  };
  const others = (job.diskShortages ?? []).filter(
    (other) => other.node !== node && (other.isOfNewMachine ?? view.nodes.has(other.node)),
  );
  return withDiskShortages(job, [...others, shortage]);
}

/** The job tries the next node at once, and nothing counts against this one. */
export function afterRefusalForSpace({ history }: JobRecord, node: NodeId, reason: string): Outcome {
  const inARow = outageOf(history.at(-1))?.inARow ?? 1;
  return {
    kind: "retry",
    cause: { kind: "outage", of: "storage", inARow, isOfSpace: true },
    reason: `${node}: ${reason}`,
  };
}

function isOver({ bytes, notBefore }: DiskShortage, note: Pick<NoteDiskSpace, "at" | "bytes">): boolean {
  // A time that is further away comes from a clock that was set back.
  return bytes <= note.bytes && (notBefore <= note.at || notBefore > note.at + BACKOFF.maxMs);
}

/** The commands that end a shortage, one for each node. `freeBytesOn` is null for a node that has not reported. */
export function findFreedDisks(
  view: StateView,
  freeBytesOn: (node: NodeId) => number | null,
  at: number,
): readonly NoteDiskSpace[] {
  const freed = new Map<NodeId, NoteDiskSpace>();
  for (const { diskShortages = [] } of view.jobsShortOfSpace())
    for (const shortage of diskShortages) {
      const { node } = shortage;
      const bytes = freeBytesOn(node);
      if (bytes !== null && isOver(shortage, { at, bytes }))
        freed.set(node, { kind: "noteDiskSpace", at, node, bytes });
    }
  return [...freed.values()];
}

export function noteDiskSpace(state: State, { node, bytes, at }: NoteDiskSpace): ApplyResult {
  for (const job of [...state.jobsShortOfSpace()].toSorted((a, b) => a.id - b.id)) {
    const shortage = findDiskShortage(job, node);
    if (shortage === undefined || !isOver(shortage, { at, bytes })) continue;
    moveJob(state, withDiskShortages(job, job.diskShortages?.filter((other) => other !== shortage) ?? []));
  }
  return APPLIED;
}

export function failForSpace(state: State, { job: id, attempt, at }: FailForSpace): ApplyResult {
  const job = state.liveJob(id);
  if (
    job?.state.kind !== "queued" ||
    isSidecar(job) ||
    job.attempts !== attempt ||
    !listRecords(state, job).some(({ diskShortages }) => diskShortages?.some(({ isFinal }) => isFinal))
  )
    return stale(`job ${id} does not wait for disk space after attempt ${attempt}`);
  const reason = `too few nodes have the disk space for it; ${job.state.because}`;
  const failed = { kind: "failed", endedAt: at, exitCode: INFRASTRUCTURE_EXIT_CODE, reason } as const;
  moveJob(state, { ...withDiskShortages(job, []), state: failed });
  return APPLIED;
}
