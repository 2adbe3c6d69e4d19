import { expect, it } from "vitest";
import type { Listing } from "../../artifacts/trees/scan-folder.ts";
import { BegunSave, UNKNOWN_SAVE } from "./begun-save.ts";
import { compareListings } from "./listing-changes.ts";

/** Each word is PATH@SECOND for a write that a scan sees, or mark@SECOND. Returns the file that has begun a save. */
function findBeginning(script: string): string | undefined {
  const begun = new BegunSave(UNKNOWN_SAVE);
  let listing: Listing = new Map();
  begun.take(compareListings(new Map(), listing));
  for (const word of script.split(" ")) {
    const [path = "", second] = word.split("@");
    const at = Number(second) * 1_000;
    if (path === "mark") {
      begun.noteTouch(at, () => false);
      continue;
    }
    const before = listing;
    const times = { birthtimeMs: before.get(path)?.birthtimeMs ?? at, mtimeMs: at, ctimeMs: at, atimeMs: at };
    const size = path.endsWith(".pt") ? 1e9 : 10;
    const file = { path, kind: "file", mode: 0o644, size, ino: 1, nlink: 1, target: "", ...times } as const;
    listing = new Map([...before, [path, file]]);
    begun.take(compareListings(before, listing));
  }
  return begun.findBeginning(() => false);
}

const FIRST_SAVE = "history.json@1 history.json@9 model.pt@10 mark@11";

it("remembers a file that is written between saves, although later scans see it only at a save", () => {
  expect(findBeginning(`${FIRST_SAVE} history.json@19 model.pt@20 mark@21 history.json@22`)).toBeUndefined();
});

it("takes a file for a part of the save, although it was once written at the start", () => {
  const script = "step.json@1 model.pt@10 mark@11 step.json@19 model.pt@20 mark@21 step.json@29";
  expect(findBeginning(script)).toBe("step.json");
});

it("takes that file for the save of a later phase without weights", () => {
  expect(findBeginning(`${FIRST_SAVE} history.json@20 mark@21 history.json@22`)).toBe("history.json");
});

it("counts a step's file that has the time stamp of the mark", () => {
  const script = "a-1.json@1 model.pt@10 a-2.json@11 mark@11 a-3.json@19 model.pt@20 mark@21 a-4.json@22";
  expect(findBeginning(script)).toBeUndefined();
});
