import { leavesJoint } from "./change-entry.ts";
import type { Change, ChangeStep } from "./change-entry.ts";
import { ascending, EMPTY_CONF_STATE, isJoint, NOBODY } from "./membership.ts";
import type { ConfState } from "./membership.ts";

export type ChangeOutcome =
  | {
      readonly ok: true;
      readonly membership: ConfState;
      /** The members that a step has struck off entirely. One that a later step has added again is new. */
      readonly removed: readonly number[];
    }
  | { readonly ok: false; readonly reason: string };

/** Returns the membership after a change, or why it is refused. */
export function changeMembership(before: ConfState, change: Change): ChangeOutcome {
  if (leavesJoint(change)) return leaveJoint(before);
  if (isJoint(before)) return { ok: false, reason: "the previous change is not finished" };
  const { transition, changes } = change;
  if (transition === "ConfChangeTransitionAuto" && changes.length === 1) return takeSteps(before, changes);
  if (before.voters.length === 0) return { ok: false, reason: "a joint change needs a voter to begin with" };
  const autoLeave = transition !== "ConfChangeTransitionJointExplicit";
  return takeSteps({ ...before, votersOutgoing: ascending(before.voters), autoLeave }, changes);
}

function leaveJoint(before: ConfState): ChangeOutcome {
  if (!isJoint(before)) return { ok: false, reason: "there is no joint change to finish" };
  const learners = ascending([...before.learners, ...before.learnersNext]);
  const voters = ascending(before.voters);
  return { ok: true, membership: { ...EMPTY_CONF_STATE, voters, learners }, removed: [] };
}

function takeSteps(before: ConfState, steps: readonly ChangeStep[]): ChangeOutcome {
  const voters = new Set(before.voters);
  // The learners of now and of later.
  const listeners = new Set(before.learners);
  const removed: number[] = [];
  const isOutgoing = (id: number): boolean => before.votersOutgoing.includes(id);
  for (const { type, nodeId } of steps) {
    if (nodeId === NOBODY || type === "ConfChangeUpdateNode") continue;
    voters.delete(nodeId);
    listeners.delete(nodeId);
    if (type === "ConfChangeAddNode") voters.add(nodeId);
    else if (type === "ConfChangeAddLearnerNode") listeners.add(nodeId);
    else if (!isOutgoing(nodeId)) removed.push(nodeId);
  }
  if (voters.size === 0) return { ok: false, reason: "no voter would be left" };
  const learners = ascending(listeners).filter((id) => !isOutgoing(id));
  const learnersNext = ascending(listeners).filter(isOutgoing);
  return { ok: true, membership: { ...before, voters: ascending(voters), learners, learnersNext }, removed };
}
