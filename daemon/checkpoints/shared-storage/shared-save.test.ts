import { expect, it } from "vitest";
import type { SaversEnd } from "../../../model/job/savers.ts";
import { checkSharedSave, findOwnMatch } from "./shared-save.ts";

/** The attempt began at 1 s, and was stopped at 5 s. Files have their times in seconds. */
function check(
  savers: SaversEnd,
  times: Record<string, number>,
  spec: object,
  markedAt = 0,
  named?: Parameters<typeof checkSharedSave>[3],
) {
  const entry = {
    spec: { checkpoint: { path: "out" }, ...spec },
    attempt: { placedAt: 1_000 },
    exits: [{ code: 143, endedBy: "stopped" }],
    notice: { at: 5_000, sigtermAt: 5_000, open: ["last.pt"] },
    savers,
  } as unknown as Parameters<typeof checkSharedSave>[0];
  const listing = Object.entries(times).map(
    ([path, at]) => ({ kind: "file", path, size: 9, ctimeMs: at * 1_000 + 1 }) as const,
  );
  const { declared, unfinished } = checkSharedSave(entry, listing, markedAt * 1_000, named);
  return declared.declaredBy ?? /wrote (.*) in out after its last mark/.exec(unfinished)?.[1] ?? "";
}

const NAMED = { checkpointMark: "state.json" };
const PROMISE = { ...NAMED, savesOnNotice: true };

it.each<[string, string, SaversEnd, Record<string, number>, object, number?]>([
  ["between two saves", "", "none", { "model.pt": 2, "state.json": 3, "loss.png": 4 }, NAMED],
  ["inside a save", "model.pt", "none", { "state.json": 3, "model.pt": 4 }, NAMED],
  ["inside its named file", "last.pt", "none", { "last.pt": 4 }, { checkpointMark: "last.pt" }],
  ["inside its first save since a restart", "model.pt", "none", { "state.json": 0, "model.pt": 4 }, NAMED],
  ["inside a save after a touch", "model.pt", "none", { "old.pt": 2, "model.pt": 4 }, {}, 3],
  ["inside a save, without any mark", "", "none", { "model.pt": 4 }, {}],
  ["and saves", "exit", "exited", { "state.json": 3, "model.pt": 6 }, PROMISE],
  ["and is killed in its save", "model.pt", "killed", { "state.json": 3, "model.pt": 6 }, PROMISE],
  ["and saves under a trap", "mark", "unknown", { "model.pt": 6, "state.json": 7 }, PROMISE],
  ["and touches its mark before 143", "mark", "terminated", { "model.pt": 6 }, PROMISE, 7],
])("a job on shared storage is stopped %s: %j", (_, verdict, savers, times, spec, markedAt) => {
  expect(check(savers, times, spec, markedAt)).toBe(verdict);
});

it("warns of a named file that a handler's exit has left short", () => {
  const named = { savedAt: 3_000, statusPaths: [], namedBytes: 2e6 };
  expect(check("exited", { "last.pt": 6 }, { checkpointMark: "last.pt" }, 0, named)).toBe("last.pt");
});

/** The save from which a job goes on, if it has written files of these sizes in this order, and then exited. */
function resumeFile(code: number, megabytes: Record<string, number>, settled?: [string, number]) {
  const entry = {
    spec: { checkpointMark: "*/m.pt" },
    attempt: { placedAt: 0 },
    exits: [{ code, endedBy: "itself" }],
  };
  const listing = Object.entries(megabytes).map(([path, size], nth) => ({
    path,
    size: size * 1e6,
    ctimeMs: nth + 1,
  }));
  const named = settled && { path: settled[0], namedBytes: settled[1] * 1e6 };
  return findOwnMatch(entry as never, listing as never, named);
}

it.each([
  ["200", "300"],
  ["model-200", "model-300"],
  ["200k", "300k"],
  ["epoch=1-step=200.ckpt", "epoch=2-step=300.ckpt"],
  ["last", "best"],
])("after a save in %s and a crash inside one in %s, a job resumes from the first", (first, second) => {
  const files = { [`${first}/m.pt`]: 9, [`${second}/m.pt`]: 1 };
  expect(resumeFile(1, files)).toBe(`${first}/m.pt`);
  expect(resumeFile(1, files, [`${first}/m.pt`, 9])).toBe(`${first}/m.pt`);
});

it("takes a smaller model's save for whole once a save of it has settled, or the job has succeeded", () => {
  const files = { "teacher/m.pt": 9, "student/m.pt": 3 };
  expect(resumeFile(1, files, ["student/m.pt", 3])).toBe("student/m.pt");
  expect(resumeFile(1, files, ["student/m.pt", 2.99])).toBe("student/m.pt");
  expect(resumeFile(0, files, ["teacher/m.pt", 9])).toBe("student/m.pt");
});

it("takes an attempt's only save for whole, although it is smaller than the one that it resumed from", () => {
  const entry = {
    spec: { checkpointMark: "*/m.pt" },
    attempt: { placedAt: 5, from: { markPath: "200/m.pt" } },
    exits: [{ code: 75, endedBy: "itself" }],
  };
  const listing = [
    { path: "200/m.pt", size: 9e6, ctimeMs: 1 },
    { path: "300/m.pt", size: 8e6, ctimeMs: 9 },
  ];
  expect(findOwnMatch(entry as never, listing as never)).toBe("300/m.pt");
});

it("keeps a smaller model that has settled, although its folder differs only in a number", () => {
  const files = { "resnet50/m.pt": 9, "resnet18/m.pt": 4 };
  expect(resumeFile(1, files, ["resnet18/m.pt", 4])).toBe("resnet18/m.pt");
});
