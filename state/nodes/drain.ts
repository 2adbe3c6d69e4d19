import type { JobRecord } from "../../model/job/job.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { isGone } from "../finish.ts";
import { reservedForOthers } from "../reservation.ts";
import type { PlanView } from "../planning/what-if.ts";

/**
 * The drained or reserved node that the job's gang has to leave at `now` (Unix ms), or null. The plan and the check
 * at commit both use this rule. A gang that has not started leaves a drained node at once; a running gang leaves it
 * at the deadline.
 */
export function nodeToLeave(view: Pick<PlanView, "nodes">, job: JobRecord, now: number): NodeRecord | null {
  const { state } = job;
  if (state.kind !== "starting" && state.kind !== "running") return null;
  for (const part of state.attempt.parts) {
    const node = view.nodes.get(part.node);
    if (node === undefined || isGone(part)) continue;
    if (reservedForOthers(node, job) !== null) return node;
    if (node.drain === null) continue;
    const { deadline } = node.drain;
    if (state.kind === "starting" || (deadline !== null && deadline <= now)) return node;
  }
  return null;
}
