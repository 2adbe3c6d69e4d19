import { expect, it } from "vitest";
import { isAfterNotice, showsSave } from "./save-on-notice.ts";
import { holdsSaveOnNotice, type NodeObservation } from "../gang/snapshot-policy.ts";

const idle = { ranks: "exited", markedAt: 0, onNotice: "" } as NodeObservation;
const saved = { ...idle, onNotice: "written" } as const;
const marked = { ...idle, markedAt: 9, onNotice: "marked" } as const;
const savedAgain = { ...marked, onNotice: "written after mark" } as const;

it.each<[string, boolean, NodeObservation[], NodeObservation[]?]>([
  ["one node has saved, and all have exited", true, [saved, idle]],
  ["no node has written since the order", false, [idle, idle]],
  ["another node was killed", false, [saved, { ...idle, ranks: "killed" }]],
  ["the snapshot at the exit has failed", false, [saved], [{ ...idle, ranks: "running" }]],
  ["there is no snapshot", false, [saved], []],
  ["a node has marked and was then killed", true, [{ ...marked, ranks: "killed" }, idle]],
  ["the snapshot is of an earlier mark", false, [marked], [{ ...idle, markedAt: 5 }]],
  ["a job that marks has written without a mark", true, [{ ...idle, markedAt: 5 }, saved]],
  ["all have marked, and one has saved again", true, [savedAgain, marked]],
  ["another node has not reached that mark", false, [savedAgain, { ...saved, markedAt: 5 }]],
])("a save on notice, if %s: %s", (_, holds, nodes, taken = nodes) => {
  expect(holdsSaveOnNotice(nodes, taken)).toBe(holds);
});

it("neither a log nor a file that was open at the order to stop shows a save", () => {
  const paths = ["log.txt", "step-1/half.pt", "lightning_logs/state"];
  expect(paths.filter((path) => showsSave(path, ["half.pt"]))).toEqual(["lightning_logs/state"]);
});

it("a time stamp counts by its resolution", () => {
  const stamps = [4_000, 5_000, 5_400, 5_495, 5_501];
  expect(stamps.filter((at) => isAfterNotice(at, 5_500))).toEqual([5_000, 5_495, 5_501]);
});
