import { expect, it } from "vitest";
import { apply, isFileOperation, type Entry, type Folder, type Operation } from "./journal.ts";
import { findFault, TIME_TO_STORE_MS, type Run } from "./oracle.ts";

const write = (path: string, mode: "truncate" | "append" = "truncate"): readonly Operation[] => [
  { kind: "open", rank: 0, path, mode },
  { kind: "write", rank: 0, path, bytes: 64, isText: true },
  { kind: "close", rank: 0, path },
];
const HALF_SAVE: readonly Operation[] = [{ kind: "save begins" }, ...write("model")];
const WHOLE_SAVE: readonly Operation[] = [...HALF_SAVE, ...write("optimizer"), { kind: "save whole" }];
const SAVE: readonly Operation[] = [...WHOLE_SAVE, { kind: "save declared" }];
const TRAINING: readonly Operation[] = [{ kind: "wait", ms: TIME_TO_STORE_MS }];
const FINISH_ITEM: readonly Operation[] = [...write("done"), { kind: "remove", rank: 0, path: "todo" }];

/** A run of these parts. `after(n)` is the folder after the first n of them. */
function play(parts: readonly (readonly Operation[])[], found: Folder = {}, attempt = 1) {
  let atMs = 100;
  const entries = parts.flat().map((operation, index): Entry => {
    if (operation.kind === "wait") atMs += operation.ms ?? 0;
    return { ...operation, stamp: `${attempt}.${index}`, atMs };
  });
  const after = (count: number): Folder =>
    entries
      .slice(0, parts.slice(0, count).flat().length)
      .filter(isFileOperation)
      .reduce((folder, entry) => apply(folder, entry, entry.stamp), found);
  const run: Run = { found: [found], entries, hasLostNode: false, replicatedAtMs: 0 };
  return { run, after };
}

function check(runs: readonly Run[], found: readonly Folder[], marks = true): string {
  const last: Run = { found, entries: [], hasLostNode: false, replicatedAtMs: 0 };
  return findFault({ runs: [...runs, last], marks, concerns: () => true })?.kind ?? "right";
}

it("a stop keeps all that was written after the last save", () => {
  const { run, after } = play([SAVE, write("best.pt"), TRAINING]);
  expect(check([run], [after(2)])).toBe("right");
  expect(check([run], [after(1)])).toBe("work lost");
  expect(check([run], [after(0)])).toBe("save lost");
});

it("a folder that mixes two instants is a fault, which names the difference", () => {
  const { run, after } = play([write("todo"), SAVE, FINISH_ITEM, TRAINING, HALF_SAVE]);
  const { todo: _, ...mixed } = after(2);
  expect([2, 3].map((count) => check([run], [after(count)]))).toEqual(["right", "right"]);
  const fault = findFault({ runs: [run, { ...run, found: [mixed] }], marks: true, concerns: () => true });
  expect(fault).toMatchObject({ kind: "no instant", detail: expect.stringContaining("found done: absent") });
});

it("all ranks get the same instant", () => {
  const { run, after } = play([SAVE, FINISH_ITEM, TRAINING, HALF_SAVE]);
  expect(check([run], [after(1), after(2)])).toBe("no instant");
});

it("a draft is no half save", () => {
  const { run, after } = play([SAVE, TRAINING, [{ kind: "save begins" }, ...write("model.tmp")]]);
  expect(check([run], [after(3)])).toBe("right");
});

it("half a save is a fault only once the program has marked", () => {
  const { run, after } = play([SAVE, TRAINING, HALF_SAVE]);
  expect(check([run], [after(3)])).toBe("half a save");
  expect(check([run], [after(3)], false)).toBe("right");
  const first = play([HALF_SAVE]);
  expect(check([first.run], [first.after(1)])).toBe("right");
});

it("a whole save that is not declared may be restored, or dropped", () => {
  const { run, after } = play([SAVE, TRAINING, WHOLE_SAVE]);
  expect([0, 1, 3].map((count) => check([run], [after(count)]))).toEqual(["save lost", "right", "right"]);
});

it("a save that the next one follows at once is due only if it was reported", () => {
  const { run, after } = play([SAVE, TRAINING, SAVE, HALF_SAVE]);
  expect(check([run], [after(1)])).toBe("right");
  expect(check([{ ...run, replicatedAtMs: 2 * TIME_TO_STORE_MS }], [after(1)])).toBe("save lost");
});

it("after a lost node, only replicated saves are due", () => {
  const { run, after } = play([SAVE, TRAINING, SAVE, write("best.pt"), TRAINING]);
  const lost = { ...run, hasLostNode: true, replicatedAtMs: 100 };
  expect([0, 1, 3].map((count) => check([lost], [after(count)]))).toEqual(["save lost", "right", "right"]);
});

it("the last operation may be undone, or half done", () => {
  const { run, after } = play([SAVE, write("answer").slice(0, 2)]);
  const stamp = run.entries.at(-1)?.stamp ?? "";
  expect(check([run], [{ ...after(1), answer: [] }])).toBe("right");
  expect(check([run], [{ ...after(1), answer: [[stamp, 16]] }])).toBe("right");
  expect(check([run], [after(1)])).toBe("work lost");
});

it("only a file that is appended to may be newer than the rest, and none may be older", () => {
  const mix = (mode: "truncate" | "append", count: number) => {
    const { run, after } = play([
      write("rows", mode),
      write("rows", mode),
      SAVE,
      TRAINING,
      HALF_SAVE,
      write("rows", mode),
    ]);
    return check([run], [{ ...after(3), rows: after(count)["rows"] ?? [] }]);
  };
  expect([mix("append", 6), mix("append", 1), mix("truncate", 6)]).toEqual([
    "right",
    "no instant",
    "no instant",
  ]);
});

it("a run that cuts its first save may go back to the save of the run before", () => {
  const first = play([SAVE, write("answer"), TRAINING]);
  const second = play([TRAINING, TRAINING, HALF_SAVE], first.after(2), 2);
  const folders = [first.after(0), first.after(1), second.after(3)];
  expect(folders.map((folder) => check([first.run, second.run], [folder]))).toEqual([
    "save lost",
    "right",
    "half a save",
  ]);
});

it("a preparation starts anew until the checkpoint directory has a file, and then stays", () => {
  const check = (parts: readonly (readonly Operation[])[], count: number) => {
    const { run, after } = play([...parts, TRAINING]);
    const runs = [run, { ...run, found: [after(count)], entries: [] }];
    return findFault({ runs, marks: false, directory: "out", concerns: () => true })?.kind ?? "right";
  };
  const unpack = [write("data/1"), write("data/2")];
  expect([0, 1, 2].map((count) => check(unpack, count))).toEqual([
    "right",
    "preparation kept",
    "preparation kept",
  ]);
  expect([0, 2, 3].map((count) => check([...unpack, write("out/cursor")], count))).toEqual([
    "work lost",
    "preparation kept",
    "right",
  ]);
});

it("a program must not outlive its server", () => {
  const { run, after } = play([SAVE, [{ kind: "ask" }, { kind: "no answer" }]]);
  expect(check([run], [after(2)])).toBe("server gone");
});
