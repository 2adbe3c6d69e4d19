import { gpuPartOf } from "../../model/job/gpu-part.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { gpusNeeded } from "../../model/queueing/need.ts";
import { findPlacement } from "../placement/gang.ts";
import { keepFree } from "../placement/job-reservation.ts";
import type { FreeCapacity } from "../../state/planning/free-capacity.ts";
import { isOnReservation } from "../../state/preemption.ts";
import type { Victim } from "./pending-releases.ts";
import { partsOn, type Planning } from "./planning.ts";

/**
 * The victims, each that moves with its destination; null if one of them has none. A destination is free already, or
 * is the victim's own, so no victim waits for another.
 */
export function findDestinations(
  { view, draft }: Planning,
  job: JobRecord,
  victims: readonly Victim[],
  nodes: readonly FreeCapacity[],
): readonly Victim[] | null {
  const checkpoint = draft.checkpoint();
  const taken = new Set(nodes.map(({ record }) => record.id));
  keepFree(draft, job, partsOn(job, nodes), (id) => victims.some((victim) => victim.job.id === id));
  const move = (victim: Victim): Victim | null => {
    if (victim.rule !== "consolidation") return victim;
    const before = draft.checkpoint();
    const ownNodes = activeAttempt(victim.job)?.parts.map(({ node }) => node) ?? [];
    // Backfill would turn its lender's GPUs into its own.
    const keptNodes = isOnReservation(view, victim.job) ? [] : ownNodes.filter((node) => !taken.has(node));
    for (const node of keptNodes) draft.release(node, victim.job.id);
    const placement = findPlacement(draft, victim.job);
    draft.rollback(before);
    if (placement.kind === "waits") return null;
    // A reservation names no GPU, so a fraction that stays on its node might land on the GPU that it is to free.
    const staysOnNode = placement.parts.some(({ node }) => taken.has(node) && ownNodes.includes(node));
    if (staysOnNode && gpuPartOf(victim.job.spec.shape) !== null) return null;
    const targets = placement.parts.flatMap(({ node }) => draft.node(node) ?? []);
    const destination = partsOn(victim.job, targets);
    keepFree(draft, victim.job, destination);
    return { ...victim, destination };
  };
  const widestFirst = victims.toSorted((a, b) => gpusNeeded(b.job.spec) - gpusNeeded(a.job.spec));
  const moved = widestFirst.map(move).filter((victim) => victim !== null);
  draft.rollback(checkpoint);
  return moved.length === victims.length ? moved : null;
}
