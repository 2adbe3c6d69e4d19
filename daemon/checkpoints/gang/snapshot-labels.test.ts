import { expect, it } from "vitest";
import { labelSnapshot, mayHoldCutSave, type LabelInput } from "./snapshot-labels.ts";

const MARK = { attempt: 1, at: 1, declaredAt: 1, declaredBy: "mark" };

/** The last snapshot of attempt 2, a guess. */
function guess({ before = [MARK] as object[], node = {}, decision = {} } = {}): LabelInput {
  return {
    entry: { spec: { checkpoint: { automatic: true } }, attempt: { number: 2 } },
    seen: [{ ranks: "killed", markedAt: 0, ...node }],
    decision: { at: ["exit"], ...decision },
    before,
    at: 9,
    noticeAt: null,
  } as unknown as LabelInput;
}

it.each([
  ["has never marked", undefined, { before: [], decision: { isLapsed: true } }],
  ["has marked in an earlier attempt", "active", {}],
  ["has touched its mark, of which there is no snapshot", "active", { before: [], node: { markedAt: 5 } }],
  ["has saved twice since", "lapsed", { decision: { isLapsed: true } }],
  ["did so in an earlier attempt", "lapsed", { before: [MARK, { attempt: 1, at: 2, marking: "lapsed" }] }],
])("a job that %s has the marking %s", (_, marking, more) => {
  expect(labelSnapshot(guess(more), true).marking).toBe(marking);
});

it.each([
  [{ ranks: "running", ending: "" }, false],
  [{ ranks: "running", ending: "stopped" }, true],
  [{ savers: "killed", quietBeforeSigtermMs: -1 }, true],
  [{ savers: "killed", quietBeforeSigtermMs: 9_000 }, false],
  [{ savers: "exited", quietBeforeSigtermMs: -1 }, false],
])("after a lapse, the silence of %j may be that of a save which the stop has cut: %s", (node, may) => {
  expect(mayHoldCutSave(guess({ node, decision: { isLapsed: true } }))).toBe(may);
});
