import { expect, it } from "vitest";
import type { AssignedEntry } from "../agent/ledger.ts";
import { describeEnd, checkLastSave, type LastMatch, type NodeEnd } from "./last-save.ts";

const idle: NodeEnd = {
  savers: "exited",
  quietBeforeSigtermMs: 9_000,
  onNotice: "",
  markedAt: 0,
  ending: "stopped",
};
const saved: NodeEnd = { ...idle, quietBeforeSigtermMs: -1, onNotice: "written" };
const early: NodeEnd = { ...idle, savers: "none", onNotice: "written" };
const marked: NodeEnd = { ...saved, markedAt: 9, onNotice: "marked" };
const savedAgain: NodeEnd = { ...marked, onNotice: "written after mark" };

it.each<[string, string | null, NodeEnd[]]>([
  ["one node has saved, and all have exited", "exit", [saved, idle]],
  ["the other has no saver, and was quiet", "exit", [saved, { ...idle, savers: "none" }]],
  ["the other has no saver, and was writing", null, [saved, { ...saved, savers: "none" }]],
  ["no node has written since the order", null, [idle, idle]],
  ["the other was killed before it wrote", null, [saved, { ...idle, savers: "killed" }]],
  ["the code is unknown", null, [{ ...saved, savers: "unknown" }]],
  ["the code is 143", null, [{ ...saved, savers: "terminated" }]],
  [
    "so, but all files of the last save are new",
    "exit",
    [{ ...saved, savers: "unknown", hasSavedAgain: true }],
  ],
  ["they are, but a saver has failed", null, [{ ...saved, savers: "failed", hasSavedAgain: true }]],
  ["it has saved during onPreempt", "exit", [early, { ...idle, savers: "unknown" }]],
  ["it has crashed during onPreempt", null, [{ ...early, savers: "failed", ending: "failed" }]],
  ["the mark file has declared an earlier state", null, [marked, saved]],
  ["all have marked, and one has saved again", "exit", [savedAgain, marked]],
  ["another node has not reached that mark", null, [savedAgain, { ...saved, markedAt: 5 }]],
])("a promised save, if %s: %s", (_, verdict, nodes) => expect(checkLastSave(nodes, null)).toBe(verdict));

const MATCH = { isSettled: false, isShort: false };
it.each<[string, string | null, Partial<NodeEnd>, Partial<LastMatch>?]>([
  ["the next line crashes", "mark", { savers: "failed", ending: "failed" }],
  ["a crash has cut it short", null, { savers: "failed", ending: "failed" }, { isShort: true }],
  ["a handler's exit has cut it short", null, { savers: "exited" }, { isShort: true, isSettled: true }],
  ["a trap hides the code", "mark", { savers: "unknown" }],
  ["the saver is killed", null, { savers: "killed" }],
  ["it had settled before that", "mark", { savers: "killed" }, { isSettled: true }],
  ["it was closed before SIGTERM ended the program", "mark", { savers: "none", quietBeforeSigtermMs: 1 }],
  ["SIGTERM may have closed it", null, { savers: "none" }],
])("a named file, if %s: %s", (_, verdict, end, match) => {
  expect(checkLastSave([{ ...saved, onNotice: "", ...end }], { ...MATCH, ...match })).toBe(verdict);
});

it.each([
  ["saves after SIGTERM", "written after mark", 9_100, "exited"],
  ["saves long before SIGTERM", "written after mark", 7_100, "none"],
  ["gets SIGTERM in a save", "marked", 8_900, "exited"],
])("a job that marks during onPreempt and then %s has %s", (_, act, writtenAt, savers) => {
  const notice = { at: 5_500, sigtermAt: 9_001, open: [] };
  const entry = {
    spec: { savesOnNotice: true },
    exits: [],
    savers,
    notice,
  } as unknown as AssignedEntry;
  expect(describeEnd(entry, { anyAt: writtenAt, ofSaveAt: writtenAt }, 6_100).onNotice).toBe(act);
});

it.each([
  ["has ended", "touch save-now", {}, "exit"],
  ["still runs", "touch save-now", { isEarly: true }, null],
  [
    "is that of sbatch, and waits for the script",
    '"$GPUMESH_BIN/slurm/preempt" USR1',
    { isEarly: true },
    "exit",
  ],
])("a directory that is quiet at SIGTERM, if onPreempt %s: %s", (_, onPreempt, more, verdict) => {
  const notice = { at: 5_500, sigtermAt: 9_001, open: [], ...more };
  const entry = { spec: { savesOnNotice: true, onPreempt }, exits: [], savers: "none", notice };
  const end = describeEnd(entry as unknown as AssignedEntry, { anyAt: 6_100, ofSaveAt: 6_100 }, 0);
  expect(checkLastSave([end], null)).toBe(verdict);
});

it("no exit code declares a save for which onPreempt still waits", () => {
  const notice = { at: 5_500, sigtermAt: 9_001, open: [], isEarly: true };
  const entry = { spec: { savesOnNotice: true, onPreempt: "save" }, exits: [], savers: "exited", notice };
  const end = describeEnd(entry as unknown as AssignedEntry, { anyAt: 9_100, ofSaveAt: 9_100 }, 0);
  expect(checkLastSave([end], null)).toBeNull();
});
