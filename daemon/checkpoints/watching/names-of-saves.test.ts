import { expect, it } from "vitest";
import { findSave } from "./names-of-saves.ts";

/** Each word is PATH@SECOND, or PATH@FIRST-LAST, since the mark before. `*.pt` files are large, `*.json` files tiny. */
function listSave(script: string): string {
  const writes = script.split(" ").map((word) => {
    const [, path = "", first = "", last = first] = /^(.*)@(\d+)(?:-(\d+))?$/.exec(word) ?? [];
    const entry = {
      kind: "file",
      path,
      size: path.endsWith(".pt") ? 1e9 : path.endsWith(".json") ? 10 : 2e6,
    } as const;
    return { entry, firstAt: Number(first) * 1_000, lastAt: Number(last) * 1_000 };
  });
  return findSave(writes, 0)
    .save.map(({ entry }) => entry.path)
    .join(" ");
}

it.each([
  ["the weights take long to gather", "state.json@570 model.pt@600", "state.json model.pt"],
  ["a validation follows each mark", "scores.json@30 best.pt@31 model.pt@600", "model.pt"],
  ["a loss curve does", "losses.npy@0 model.pt@600 rng.npy@601", "model.pt rng.npy"],
  ["small shards come first", "a-1.bin@580 a-2.bin@590 optimizer.pt@600", "a-1.bin a-2.bin optimizer.pt"],
  ["a history is written all the time", "history.json@300-599 model.pt@600", "model.pt"],
  ["so are answers", "a/1.json@300 a/2.json@599 model.pt@600", "model.pt"],
  ["some saves have no mark", "step.json@199-599 model.pt@200-600", "step.json model.pt"],
  ["a larger best model follows each mark", "best.pt@5 adapter.bin@600", "adapter.bin"],
  ["only the best is saved", "vocab.pkl@1 best.pt@600", "best.pt"],
  ["there are no weights", "a/1.json@1 done.json@600", "a/1.json done.json"],
])("if %s, the save among %s is %s", (_, script, save) => expect(listSave(script)).toBe(save));
