import { describe, expect, it } from "vitest";
import { decodeChange, encodeChange, encodeSingleStep, LEAVE_JOINT } from "./change-entry.ts";
import type { Change } from "./change-entry.ts";
import type { Payload } from "./entry.ts";

const STEP = { type: "ConfChangeAddNode", nodeId: 4 } as const;

function entry(type: Payload["type"], text: string): Payload {
  return { type, data: new TextEncoder().encode(text) };
}

describe("the entry of a change of membership", () => {
  it.each<[Change, string]>([
    [LEAVE_JOINT, ""],
    [
      { ...LEAVE_JOINT, context: Uint8Array.of(1, 255) },
      '{"transition":"ConfChangeTransitionAuto","changes":[],"context":[1,255]}',
    ],
    [
      { transition: "ConfChangeTransitionJointExplicit", changes: [STEP], context: new Uint8Array() },
      '{"transition":"ConfChangeTransitionJointExplicit","changes":[{"type":"ConfChangeAddNode","nodeId":4}]}',
    ],
  ])("has the bytes that all releases read: %#", (change, text) => {
    expect(encodeChange(change)).toEqual(entry("EntryConfChangeV2", text));
    expect(decodeChange(entry("EntryConfChangeV2", text))).toEqual(change);
  });

  it("reads the old type as one step", () => {
    const old = entry("EntryConfChange", '{"type":"ConfChangeAddNode","nodeId":4}');
    expect(encodeSingleStep(STEP)).toEqual(old);
    expect(decodeChange(old)).toEqual({ ...LEAVE_JOINT, changes: [STEP] });
  });

  it("is no command", () => {
    expect(decodeChange(entry("EntryNormal", '{"type":"ConfChangeAddNode","nodeId":4}'))).toBeNull();
  });

  it.each([
    ['{"transition":"Later","changes":[]}', "unknown transition"],
    ['{"transition":"ConfChangeTransitionAuto"}', "no list of steps"],
    ['{"transition":"ConfChangeTransitionAuto","changes":[{"type":"Later","nodeId":1}]}', "unknown step"],
    ['{"transition":"ConfChangeTransitionAuto","changes":[{"type":"ConfChangeAddNode"}]}', "names no member"],
  ])("is not guessed at: %s", (text, fault) => {
    expect(() => decodeChange(entry("EntryConfChangeV2", text))).toThrow(fault);
  });
});
