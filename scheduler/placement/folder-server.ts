import { nodeId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { needsSharing } from "../model/job/volume.ts";
import type { FreeCapacity } from "../state/planning/free-capacity.ts";
import type { Draft } from "./draft.ts";

/** The nodes on which a shared folder is restored without a fetch, those that are not spot first. Empty for other jobs. */
export function checkpointHolders(draft: Draft, { spec, steps }: JobRecord): readonly FreeCapacity[] {
  const names = needsSharing(spec) ? (steps?.at(-1)?.parts[0]?.nodes ?? []) : [];
  return names.flatMap((name) => draft.node(nodeId(name)) ?? []).toSorted(spotLast);
}

/** The first node serves a shared folder. That is a holder of the checkpoint, or else a node that is not spot. */
export function withServerFirst(
  draft: Draft,
  job: JobRecord,
  gang: readonly FreeCapacity[],
): readonly FreeCapacity[] {
  if (!needsSharing(job.spec)) return gang;
  const holders = checkpointHolders(draft, job).map(({ record }) => record.id);
  const lacks = ({ record }: FreeCapacity): number => Number(!holders.includes(record.id));
  return gang.toSorted((a, b) => lacks(a) - lacks(b) || spotLast(a, b));
}

function spotLast(a: FreeCapacity, b: FreeCapacity): number {
  return Number(a.traits.kind?.spot === true) - Number(b.traits.kind?.spot === true);
}
