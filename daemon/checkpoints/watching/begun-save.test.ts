import { expect, it } from "vitest";
import type { Listing } from "../../artifacts/trees/scan-folder.ts";
import { BegunSave, UNKNOWN_SAVE } from "./begun-save.ts";
import { compareListings } from "./listing-changes.ts";

const SIZES: Record<string, number> = {
  "optimizer.pt": 12e9,
  "prompts.json": 5e4,
  "model.joblib": 2e5,
  "prompts.npy": 5e4,
};

/** Each word is PATH@SECOND for a write that a scan sees, mark@SECOND, or `stop` for a save at a stop. Returns the file that has begun a save. */
function findBeginning(script: string): string | undefined {
  const begun = new BegunSave(UNKNOWN_SAVE);
  let listing: Listing = new Map();
  begun.take(compareListings(new Map(), listing));
  for (const word of script.split(" ")) {
    const [path = "", second] = word.split("@");
    const at = Number(second) * 1_000;
    if (path === "mark") begun.noteTouch(at, () => false);
    if (path === "stop") begun.noteDeclared(Infinity, () => false);
    if (path === "mark" || path === "stop") continue;
    const before = listing;
    const times = { birthtimeMs: before.get(path)?.birthtimeMs ?? at, mtimeMs: at, ctimeMs: at, atimeMs: at };
    const size = SIZES[path] ?? (path.endsWith(".pt") ? 1e9 : 10);
    const file = { path, kind: "file", mode: 0o644, size, ino: 1, nlink: 1, target: "", ...times } as const;
    listing = new Map([...before, [path, file]]);
    begun.take(compareListings(before, listing));
  }
  return begun.findBeginning((path) => path.endsWith(".csv"));
}

const FIRST_SAVE = "history.json@1 history.json@9 model.pt@10 mark@11 model.pt@12 mark@13";

it("remembers a file that is written between saves, although later scans see it only at a save", () => {
  expect(findBeginning(`${FIRST_SAVE} history.json@19 model.pt@20 mark@21 history.json@22`)).toBeUndefined();
});

it("takes a file for a part of the save, although it was once written at the start", () => {
  const script = "step.json@1 model.pt@10 mark@11 step.json@19 model.pt@20 mark@21 step.json@29";
  expect(findBeginning(script)).toBe("step.json");
});

it("takes it for a part of the save once two marks in a row agree", () => {
  const saves = [1, 2, 3].map((nth) => `step.json@${nth}0 model.pt@${nth}1 mark@${nth}2`);
  expect(findBeginning(`step.json@1 ${saves.join(" ")} step.json@40`)).toBe("step.json");
});

it("keeps the names of a save through one mark of something else", () => {
  expect(findBeginning("step.json@9 model.pt@10 mark@11 ema.pt@15 mark@16 step.json@29")).toBe("step.json");
});

it.each([
  ["prompts.json@1 rows.csv@2 rows.csv@9 cursor@10 mark@11", "rows.csv"],
  ["rows.csv@9 model.joblib@10 mark@11", undefined],
])("after %s, an appended row begins a save: %s", (script, path) => {
  expect(findBeginning(`${script} rows.csv@12`)).toBe(path);
});

it("learns the names of a job that saves only its best weights, beside others that it has written once", () => {
  for (const first of ["embeddings.pt@1", "embeddings.pt@8"])
    expect(findBeginning(`${first} best.pt@10 mark@11 best.pt@20 mark@21 best.pt@30`)).toBe("best.pt");
});

it.each([
  ["best.pt@10 mark@11 best.pt@20", "best.pt"],
  ["final.pt@10 mark@11 final.pt@20", "final.pt"],
  ["best.pt@10 step.json@10.5 mark@11 best.pt@20", "best.pt"],
  ["best.pt@10 state.pkl@10.5 mark@11 best.pt@20", "best.pt"],
  ["best.pt@10 state.pkl@10.5 mark@11 state.pkl@15 mark@16 best.pt@20", "best.pt"],
  ["step.json@9.5 best.pt@10 mark@11 step.json@20", "step.json"],
  ["vocab.pkl@1 best.pt@10 mark@11 best.pt@20", "best.pt"],
  ["state.pkl@9.5 best.pt@10 mark@11 state.pkl@20", "state.pkl"],
])("a job that saves only its best weights has begun a save after %s", (script, path) => {
  expect(findBeginning(script)).toBe(path);
});

it.each([
  "adapter.bin@10 mark@11 best.pt@15 adapter.bin@15.1 mark@15.2 best.pt@19",
  "adapter.bin@5 mark@6 best.pt@9 adapter.bin@9.1 mark@9.2 best.pt@15 adapter.bin@15.1 mark@15.2 best.pt@19",
  "best.pt@1 adapter.bin@10 mark@11 best.pt@15",
  "adapter.bin@5 mark@6 adapter.bin@10 final.pt@10.5 mark@11 final.pt@15",
])("large best or final weights begin no save beside a tiny one: %s", (script) => {
  expect(findBeginning(script)).toBeUndefined();
  expect(findBeginning(`${script} adapter.bin@20`)).toBe("adapter.bin");
});

it.each([
  ["mark@14", "best.pt"],
  ["mark@17", undefined],
  ["stop", undefined],
  ["prompts.npy@13.2 stop", undefined],
])("after best.pt@13 %s, best.pt begins a save: %s", (end, path) => {
  expect(findBeginning(`last.pt@10 mark@11 best.pt@13 ${end} last.pt@20 mark@21 best.pt@23`)).toBe(path);
});

it("learns no other name from marks after best.pt", () => {
  const epoch = "last.pt@10 mark@11 history.json@12 best.pt@13 mark@14 history.json@15 best.pt@16 mark@17";
  expect(findBeginning(`${epoch} last.pt@20 mark@21 history.json@22`)).toBeUndefined();
  expect(findBeginning(`${epoch} last.pt@20`)).toBe("last.pt");
});

it("keeps the name of smaller weights, although a second save at once makes them seem to follow the mark", () => {
  const saves = "model.pt@60 optimizer.pt@66 mark@67 model.pt@68 optimizer.pt@74 mark@75";
  expect(findBeginning(`${saves} model.pt@130`)).toBe("model.pt");
});

it("takes a step's file for the save of a later phase without weights", () => {
  expect(findBeginning(`${FIRST_SAVE} history.json@20 mark@21 history.json@22`)).toBe("history.json");
});

it("takes a file for no part of the save that is opened in the mark's tick, and written after it", () => {
  expect(findBeginning("model.pt@10 answer.json@11 answer.json@12 mark@11")).toBeUndefined();
});

it("counts a step's file that has the time stamp of the mark", () => {
  const script = "a-1.json@1 model.pt@10 a-2.json@11 mark@11 a-3.json@19 model.pt@20 mark@21 a-4.json@22";
  expect(findBeginning(script)).toBeUndefined();
});
