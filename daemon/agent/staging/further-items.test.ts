import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PassThrough } from "node:stream";
import { afterEach, expect, it } from "vitest";
import { OFFSET_BYTES } from "../../../model/job/items.ts";
import { inputsOf } from "../part/hooks/inputs.ts";
import type { JobStorage } from "../part/job-storage.ts";
import { cleanUp, temporaryFolder } from "../testing/agent.fixture.ts";
import { fullStorage } from "../testing/job-storage.fixture.ts";
import { ItemBatches } from "./item-batches.ts";

afterEach(cleanUp);

/** A node with a map of these items, one in each batch. */
function nodeOf(over: string | undefined, names: readonly string[]) {
  const lists = names.map((name) => Buffer.from(`${name}\0`));
  const table = Buffer.alloc((2 * names.length + 1) * OFFSET_BYTES);
  let end = 0;
  for (const [nth, { length }] of lists.entries()) {
    end += length;
    for (const entry of [1, 2]) table.writeUIntBE(end, (2 * nth + entry) * OFFSET_BYTES, OFFSET_BYTES);
  }
  const stored = Buffer.concat([...lists, table]);
  const counts = { reads: 0 };
  const read = (skipped: number) => {
    counts.reads++;
    return new PassThrough({ objectMode: true }).end({ data: stored.subarray(skipped) });
  };
  const batches = new ItemBatches(async () => [{ start: 0, end: stored.length, read }]);
  const items = { content: { id: "items", bytes: stored.length }, count: names.length, batch: 1, over };

  /** Prepares a task whose chain brings these files. */
  function prepare(brought: readonly string[], index = 0, more = {}, writtenBy: Record<string, number> = {}) {
    const dir = temporaryFolder();
    const storage: JobStorage = {
      ...fullStorage,
      findFurtherItems: (...args) => batches.findFurther(...args),
      async bringInput({ folder, writers }) {
        for (const path of brought) writers?.set(path, writtenBy[path] ?? 1);
        for (const path of brought.map((one) => join(folder, one))) {
          mkdirSync(dirname(path), { recursive: true });
          writeFileSync(path, "new");
        }
        return { kind: "prepared" };
      },
    };
    const spec = {
      items,
      member: { array: 2, index },
      workingDirectory: null,
      code: {},
      follows: [{ job: 1 }],
      ...more,
    };
    const entry = {
      job: 3 + index,
      spec,
      attempt: { inputs: [1, 2].map((job) => ({ job, isInherited: true })) },
    };
    const hook = inputsOf({ storage }, { handle: { id: "3.1", dir }, setup: {} } as never);
    return hook.begin(entry as never, new AbortController().signal);
  }
  return { prepare, counts };
}

const SHARDS = ["shards/1.txt", "shards/2.txt"];

it.each([
  ["new versions of all items", "shards/*.txt", SHARDS, SHARDS],
  ["a model", "shards/*.txt", SHARDS, ["out/model.pt"]],
  ["other files beside the items", "shards/*.txt", SHARDS, ["shards/index.json", "shards/.3.txt"]],
  ["a training's samples", "**/*.jpg", ["images/a.jpg"], ["samples/1.jpg"]],
  [
    "samples below the items' folder",
    "**/*.jpg",
    ["a.jpg", "images/a.jpg"],
    ["samples/1.jpg", "images/out/1.jpg"],
  ],
  ["a plot above the items' folder", "**/*.jpg", ["images/a.jpg"], ["loss.jpg"]],
  ["items with odd names", "*.txt", ["./-a.txt", "ä b\n.txt"], ["-a.txt", "ä b\n.txt"]],
  ["files outside a range", "shards/{1..2}.txt", SHARDS, ["shards/3.txt"]],
  ["anything, for a stored map without its pattern", undefined, SHARDS, ["shards/3.txt"]],
])("a map runs if its chain brings %s", async (_, over, names, brought) => {
  expect(await nodeOf(over, names).prepare(brought)).toEqual({ kind: "prepared" });
});

it("each task fails if the chain brings further items, and its node reads the lists only once", async () => {
  const { prepare, counts } = nodeOf("shards/*.txt", SHARDS);
  const brought = [...SHARDS, "shards/3.txt", "shards/4.txt"];
  const reason = expect.stringMatching(
    /2 more files .* such as shards\/3\.txt.*gpumesh job files get 1.*--order-only --inputs-from 1/,
  );
  expect(await prepare(brought)).toEqual({ kind: "refused", isFinal: true, reason });
  const { reads } = counts;
  expect(await prepare(brought, 1)).toEqual({ kind: "refused", isFinal: true, reason });
  expect(counts.reads).toBe(reads);
});

it("a map with --order-only keeps to its own items among the files of --inputs-from", async () => {
  const { prepare } = nodeOf("shards/*.txt", SHARDS);
  const brought = ["model.pt", "shards/3.txt"];
  expect(await prepare(brought, 0, { inputsFrom: [1] })).toHaveProperty("kind", "refused");
  expect(await prepare(brought, 0, { inputsFrom: [1], orderOnly: true })).toEqual({ kind: "prepared" });
});

it("names the jobs that have written the further items", async () => {
  const { prepare } = nodeOf("shards/*.txt", SHARDS);
  const writers = { "shards/3.txt": 7, "shards/4.txt": 8 };
  expect(await prepare(["model.pt", ...Object.keys(writers)], 0, {}, writers)).toHaveProperty(
    "reason",
    expect.stringMatching(
      /files get 7 shards --to \.\/ --force, and likewise from job 8\..*--inputs-from 1 --inputs-from 2$/,
    ),
  );
});
