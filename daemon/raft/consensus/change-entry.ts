import { EMPTY_BYTES } from "./entry.ts";
import type { Payload } from "./entry.ts";
import { invariant } from "./invariant.ts";

const STEP_TYPES = [
  "ConfChangeAddNode",
  "ConfChangeRemoveNode",
  "ConfChangeUpdateNode",
  "ConfChangeAddLearnerNode",
] as const;

const TRANSITIONS = [
  "ConfChangeTransitionAuto",
  "ConfChangeTransitionJointImplicit",
  "ConfChangeTransitionJointExplicit",
] as const;

export interface ChangeStep {
  readonly type: (typeof STEP_TYPES)[number];
  readonly nodeId: number;
}

/** A change of membership. The core only carries its `context`. */
export interface Change {
  readonly transition: (typeof TRANSITIONS)[number];
  readonly changes: readonly ChangeStep[];
  readonly context: Uint8Array;
}

export const LEAVE_JOINT: Change = {
  transition: "ConfChangeTransitionAuto",
  changes: [],
  context: EMPTY_BYTES,
};

export function leavesJoint({ transition, changes }: Change): boolean {
  return transition === "ConfChangeTransitionAuto" && changes.length === 0;
}

export function encodeChange(change: Change): Payload {
  const { transition, changes, context } = change;
  const isBlank = leavesJoint(change) && context.length === 0;
  const data = isBlank ? EMPTY_BYTES : toJson({ transition, changes }, context);
  return { type: "EntryConfChangeV2", data };
}

/** The old type of entry, with which the log of a new group begins. */
export function encodeSingleStep({ type, nodeId }: ChangeStep): Payload {
  return { type: "EntryConfChange", data: toJson({ type, nodeId }, EMPTY_BYTES) };
}

/** Returns null for an entry that is no change of membership. Throws if its data is damaged. */
export function decodeChange({ type, data }: Payload): Change | null {
  if (type === "EntryNormal") return null;
  if (type === "EntryConfChangeV2" && data.length === 0) return LEAVE_JOINT;
  const fields = JSON.parse(new TextDecoder().decode(data)) as Fields;
  const context = Uint8Array.from(fields.context ?? []);
  if (type === "EntryConfChange") {
    return { transition: "ConfChangeTransitionAuto", changes: [readStep(fields)], context };
  }
  const transition = TRANSITIONS.find((known) => known === fields.transition);
  invariant(transition !== undefined, "a change of membership has an unknown transition");
  invariant(fields.changes !== undefined, "a change of membership has no list of steps");
  return { transition, changes: fields.changes.map(readStep), context };
}

interface Fields {
  readonly type?: unknown;
  readonly nodeId?: unknown;
  readonly transition?: unknown;
  readonly changes?: readonly Fields[];
  readonly context?: readonly number[];
}

function readStep(fields: Fields): ChangeStep {
  const type = STEP_TYPES.find((known) => known === fields.type);
  invariant(type !== undefined, "a change of membership has an unknown step");
  invariant(typeof fields.nodeId === "number", "a step of a change of membership names no member");
  return { type, nodeId: fields.nodeId };
}

function toJson(fields: Fields, context: Uint8Array): Uint8Array {
  const all = context.length === 0 ? fields : { ...fields, context: [...context] };
  return new TextEncoder().encode(JSON.stringify(all));
}
