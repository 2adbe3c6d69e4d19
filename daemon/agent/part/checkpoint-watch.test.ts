import { mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { PartReport } from "../../../model/job/part-report.ts";
import { CheckpointWatch } from "./checkpoint-watch.ts";

let folder: string;
let seen: PartReport[];
let end: AbortController;
let watch: CheckpointWatch;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gpumesh-mark-"));
  seen = [];
  end = new AbortController();
  watch = new CheckpointWatch(folder, (saved) => seen.push(saved), "lazy", 5);
  watch.begin(end.signal);
});

afterEach(() => {
  end.abort();
  rmSync(folder, { recursive: true });
});

/** The file appears with its time, so that the watch never sees another one. */
function touch(name: string, seconds: number): void {
  const draft = join(folder, "draft");
  writeFileSync(draft, "");
  utimesSync(draft, seconds, seconds);
  renameSync(draft, join(folder, name));
}

async function save(seconds: number): Promise<PartReport | undefined> {
  touch("checkpointed", seconds);
  await expect.poll(() => seen.at(-1)).toMatchObject({ at: seconds * 1_000 });
  return seen.at(-1);
}

it("reports each checkpoint that it sees once, and none after the end", async () => {
  watch.begin(end.signal);
  for (const seconds of [1_000, 2_000]) await save(seconds);
  end.abort();
  touch("checkpointed", 3_000);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(seen).toEqual([1_000_000, 2_000_000].map((at) => ({ kind: "saved", at })));
});

it("times a save from its own beginning, not from that of the one before or after it", async () => {
  touch("checkpointed.begin", 960);
  expect(await save(1_000)).toHaveProperty("tookMs", 40_000);
  expect(await save(2_000)).not.toHaveProperty("tookMs");
  touch("checkpointed.begin", 3_010);
  expect(await save(3_000)).not.toHaveProperty("tookMs");
});

it("reports a mark at once if it is prompt, and takes the marks of several ranks for one save", async () => {
  const reported: number[] = [];
  const prompt = new CheckpointWatch(folder, ({ at }) => reported.push(at), "prompt", 3_600_000);
  prompt.begin(end.signal);
  const first = Math.ceil(Date.now() / 1_000);
  touch("checkpointed", first);
  await expect.poll(() => reported).toEqual([first * 1_000]);
  for (const seconds of [first + 60, first + 60.5]) {
    touch("checkpointed", seconds);
    expect(await prompt.read()).toMatchObject({ markedAt: seconds * 1_000, gapMs: 60_000 });
  }
});
