import { expect, it } from "vitest";
import { SaveCount } from "./save-count.ts";

const SIZES: Record<string, number> = {
  "losses.npy": 100,
  "args.pkl": 100,
  "base.pt": 9e9,
  "large-best.pt": 9e9,
};

/** Each word is a file that is written, and is followed by a pause. */
function count(writes: string, open: readonly string[] = []): number {
  const saves = new SaveCount();
  const listing = new Map();
  for (const path of writes.split(" ")) {
    const entry = { kind: "file", path, size: SIZES[path] ?? 2e6 } as const;
    if (path === "match") saves.noteMatch(listing);
    else saves.noteWrite(entry);
    saves.notePause(path === "match" ? listing : listing.set(path, entry), () => new Set(open));
  }
  return saves.count;
}

it.each([
  ["model.pt optimizer.pt", 1],
  ["rank0.pt rank1.pt part1.pt part2.pt", 1],
  ["last.pt last.pt", 2],
  ["step-1/model.pt step-1/optimizer.pt step-2/model.pt", 2],
  ["model.pt match model.pt", 1],
  ["model.pt match 1.webp 2.webp", 0],
  ["base.pt lora.pt match lora.pt match lora.pt lora.pt", 2],
  ["losses.npy best.pt match losses.npy losses.npy", 0],
  ["args.pkl last.msgpack match last.msgpack last.msgpack", 2],
  ["last.tar best.pt match last.tar last.tar", 2],
  ["preds.npy large-best.pt match preds.npy preds.npy", 0],
  ["best.pt best.pt 1.png 2.png", 0],
  ["model.pt match losses.npy losses.npy model.pt", 1],
])("%s are %i saves", (writes, saves) => expect(count(writes)).toBe(saves));

it("a file that is still open is no save", () => {
  expect(count("model.pt model.pt", ["model.pt"])).toBe(0);
});
