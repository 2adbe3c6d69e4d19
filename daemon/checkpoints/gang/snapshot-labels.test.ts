import { expect, it } from "vitest";
import { labelKeptSave, labelSnapshot, type LabelInput } from "./snapshot-labels.ts";

const MARK = { attempt: 1, at: 1, declaredAt: 1, declaredBy: "mark" };

/** The last snapshot of attempt 2, a guess. */
function guess({ before = [MARK] as object[], node = {}, decision = {} } = {}): LabelInput {
  return {
    entry: { spec: { checkpoint: { automatic: true } }, attempt: { number: 2, from: before.at(-1) } },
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
  expect(labelSnapshot(guess(more), "weights").marking).toBe(marking);
});

it("a snapshot that is passed over names the file that has begun a save, if it has any new file", () => {
  const input = guess({ node: { save: { begunPath: "step.json" } } });
  expect(labelSnapshot(input, "files")).toMatchObject({ begunPath: "step.json", hasNewWeights: true });
  expect(labelSnapshot(input, "logs").hasNewWeights).toBeUndefined();
});

const NAMED = { ...MARK, markPath: "state.json", saveNames: [["model.pt", 1, 9]] };
const BETWEEN = { before: [NAMED], decision: { isBetweenSaves: true } };

it("a snapshot between two saves has the labels of the last one", () => {
  const { attempt: _, at: _at, ...labels } = NAMED;
  expect(labelKeptSave(guess(BETWEEN))).toEqual({ ...labels, marking: "active" });
});

it.each([
  ["a save is begun", { decision: {} }],
  ["the names of the saves are unknown", { before: [MARK] }],
  ["the mark is another job's", { before: [{ ...NAMED, attempt: 0 }] }],
  ["the marks have lapsed", { decision: { isBetweenSaves: true, isLapsed: true } }],
  ["the job has succeeded", { node: { ending: "succeeded" } }],
])("it has none if %s", (_, more) => {
  expect(labelKeptSave(guess({ ...BETWEEN, ...more }))).toBeUndefined();
});
