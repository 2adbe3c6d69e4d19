import { expect, it } from "vitest";
import { compareNodes } from "./compare-nodes.ts";
import type { NodeEntry } from "./merge.ts";

/** `a` is a folder with a written file, `+a` an uploaded one, and `a>b` one that went before an event of `b`. */
function directory(text: string): NodeEntry[] {
  return text.split(" ").flatMap((word): object[] => {
    const [path, successor] = word.replace("+", "").split(">");
    if (successor !== undefined) return [{ kind: "deleted", path, generation: 0, successor }];
    const history = word.startsWith("+") ? { generation: 0, shipped: true } : { generation: 2 };
    return [
      { kind: "folder", path, ...history },
      { kind: "file", path: `${path}/shard`, ...history },
    ];
  }) as NodeEntry[];
}

it.each([
  ["one node's rename splits a save", "tmp>s-1 s-1", "tmp", { from: "tmp", to: "s-1" }, []],
  ["each node may rename its own", "tmp>s-1 s-1", "tmp>s-1 s-1", undefined, []],
  ["a deleted save is left over", "s-9>best best s-10", "s-9 s-10", undefined, ["s-9"]],
  ["the newest save stays", "s-9 s-10>", "s-9 s-10", undefined, []],
  ["a save stays until its node has a later one", "s-1> s-2", "s-1", undefined, []],
  ["a folder that is no save stays", "cache> s-1", "cache s-1", undefined, []],
  ["an uploaded folder stays", "s-1> s-2", "+s-1 s-2", undefined, []],
])("%s", (_, first, second, split, leftovers) => {
  const compared = compareNodes([directory(first), directory(second)]);
  expect([compared.gang.split, compared.leftovers]).toEqual([split, [[], leftovers]]);
});
