import { mkdtempSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { isShort, NamedMarks, type Listed } from "./named-marks.ts";
import { checkNamedMark } from "../shared-storage/shared-marks.ts";

const LOOK_MS = 250;

/** A directory in virtual time. */
class Directory {
  readonly marks: NamedMarks;
  readonly entries = new Map<string, Listed>();
  /** For each mark, the file that was written last before it took effect. */
  readonly marked = new Map<number, string>();
  pids: readonly number[] = [];
  logs: readonly string[] = [];
  now = 1e6;
  #last = "";

  constructor(pattern: string, restored: readonly string[] = []) {
    this.marks = new NamedMarks(pattern);
    for (const path of restored) this.write(path);
    this.play("1");
  }

  write(path: string, size = 100): void {
    this.now += 1;
    const kind = path.endsWith("/") ? "folder" : "file";
    this.#last = path.replace(/\/$/, "");
    this.entries.set(this.#last, { path: this.#last, kind, size, mtimeMs: this.now, ctimeMs: this.now });
  }

  /** A number lets so many seconds pass, `-PATH` deletes, and any other word is written. Returns the values of `marked`. */
  play(script: string): string {
    for (const word of script.trim().split(" "))
      if (word.startsWith("-")) this.entries.delete(word.slice(1));
      else if (Number.isNaN(Number(word))) this.write(word);
      else for (let ms = 0; ms < Number(word) * 1_000; ms += LOOK_MS) this.#look();
    return [...this.marked.values()].join(" ");
  }

  #look(): void {
    this.now += LOOK_MS;
    this.marks.take(new Map(this.entries), this.now, this.pids, (path) => this.logs.includes(path));
    const { matchedAt, followedAt, isPassed, quietMs, quietMsNeeded } = this.marks.observe();
    const isAtMark = matchedAt > 0 && !isPassed && quietMs >= quietMsNeeded;
    const stamp = Math.max(matchedAt, followedAt);
    if (isAtMark && !this.marked.has(stamp)) this.marked.set(stamp, this.#last);
  }
}

it.each([
  ["a pause inside a save is no mark", "model.pt 9 last.pt 4 model.pt 9", "last.pt"],
  ["the best model may follow", "last.pt 2 best.pt 4 last.pt 2 best.pt 4", "best.pt best.pt"],
  [
    "ranks may finish in any order",
    "rng.pt last.pt 9 last.pt 1 rng.pt 9 rng.pt last.pt 9",
    "last.pt rng.pt last.pt",
  ],
  ["the next save may follow sooner than its own end", "model.pt 4 last.pt 1 ".repeat(4), ""],
  ["it may begin with a deletion", "model.pt last.pt 1 -model.pt 9", ""],
  ["it may begin with a new folder", "s1/ s1/model.pt s1/last.pt 1 s2/ 9", ""],
  ["another rank writes into the same folder", "s1/ s1/rng0.pt s1/last.pt 1 s1/rng1.pt 4", "s1/rng1.pt"],
  [
    "an old save is deleted",
    "s1/a.pt s1/last.pt 9 s2/a.pt s2/last.pt 1 -s1/a.pt -s1/last.pt 4",
    "s1/last.pt s2/last.pt",
  ],
  ["a status file delays nothing", `${"eta 1 ".repeat(3)}last.pt ${"eta 1 ".repeat(4)}`, "eta"],
  ["nor does a file of each step", "a1 2 a2 2 a3 2 last.pt 1 a4 1 a5 1 a6 1 a7 1", "a6"],
  ["an early file leads no save", "rows 5 last.pt 1 rows 4", "rows"],
  ["a later one does", "9 step 5 last.pt 4 step 9", "last.pt"],
  ["nor do logs and samples", `last.pt ${"log.txt a.png 1 ".repeat(4)}`, "a.png"],
  ["a job that saves nonstop needs a shorter pause", "last.pt 2 ".repeat(7), "last.pt"],
  ["a late file renews the mark", "last.pt 7 best.pt 4", "last.pt best.pt"],
  ["the next mark waits for it", "last.pt 7 best.pt 20 last.pt 9 best.pt 4", "last.pt best.pt best.pt"],
  ["but not for ever", "last.pt 7 best.pt 20 last.pt 11", "last.pt best.pt last.pt"],
  ["nor until the next save", "last.pt 20 best.pt 4 last.pt 23", "last.pt best.pt last.pt"],
  ["nor for a file that has led a match", "last.pt 20 best.pt 1 last.pt 4", "last.pt last.pt"],
  ["a file inside the next save renews nothing", "model.pt last.pt 9 model.pt best.pt 9", "last.pt"],
  ["nor do weights that the first save seemed to lack", "last.pt 9 model.pt 9", "last.pt"],
  ["nor do new rows", "last.pt 9 rows.csv 9", "last.pt"],
  ["a folder is no match", "last.pt/ last.pt/shard 9", ""],
])("%s", (_, script, marked) => {
  expect(new Directory("**/last.pt").play(script)).toBe(marked);
});

it("a restored file marks only when it is written again", () => {
  const directory = new Directory("./last.pt", ["last.pt"]);
  expect(directory.play("9")).toBe("");
  expect(directory.play("last.pt 4")).toBe("last.pt");
});

it.each([
  ["s2/last.pt", true],
  ["last.pt", false],
])("after a restored s1/last.pt, an attempt's first and smaller %s is short: %s", (path, isCut) => {
  const directory = new Directory("**/last.pt");
  directory.write("s1/last.pt", 1e6);
  const marks = new NamedMarks("**/last.pt");
  marks.take(new Map(directory.entries), directory.now, []);
  directory.write(path, 1e5);
  marks.take(new Map(directory.entries), directory.now, []);
  expect(marks.observe().isShort).toBe(isCut);
});

it("a mark whose pause nobody saw does not take effect inside the next save", () => {
  const directory = new Directory("last.pt");
  directory.play("model.pt last.pt");
  directory.now += 60_000;
  expect(directory.play("model.pt 9")).toBe("");
  expect(directory.play("last.pt 9 model.pt 9")).toBe("last.pt");
});

it.each([
  ["closes it", [process.pid], 2],
  ["dies", [], 1],
])("a named file is open for long, and then its writer %s", async (_, pids, count) => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-named-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const directory = new Directory("open.pt");
  directory.play("open.pt 4");
  directory.pids = [process.pid];
  const file = await open(join(folder, "open.pt"), "w");
  directory.write("open.pt", 50);
  expect(directory.play("20")).toBe("open.pt");
  await file.close();
  directory.pids = pids;
  directory.play("4");
  expect(directory.marked.size).toBe(count);
});

it("first saves that end with their writers are no marks, until two have one size", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-named-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const directory = new Directory("open.pt");
  const marked: string[] = [];
  for (const size of [50, 100, 100]) {
    directory.pids = [process.pid];
    const file = await open(join(folder, "open.pt"), "w");
    directory.write("open.pt", size);
    directory.play("1");
    await file.close();
    directory.pids = [];
    marked.push(directory.play("9"));
  }
  expect(marked).toEqual(["", "", "open.pt"]);
});

it("a folder is not open because the pipe of the job's output has its name", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-named-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await using _ = await open(join(folder, "out"), "w");
  const directory = new Directory("out/last.pt");
  directory.pids = [process.pid];
  expect(directory.play("out/ out/last.pt 9")).toBe("out/last.pt");
});

it("rows that are appended after the mark are no status", () => {
  const directory = new Directory("last.pt");
  for (const size of [1, 2, 3, 4]) {
    directory.write("rows.csv", size);
    directory.play(size === 3 ? "eta last.pt 1" : "eta 1");
  }
  expect(directory.marks).toMatchObject({ grownPath: "rows.csv", statusPaths: ["eta"] });
});

it.each([
  ["last.pt", 1],
  ["cursor", 0],
])("rows that lead %s begin the next save only if that has no weights: %i marks", (name, count) => {
  const directory = new Directory(name);
  directory.play(`9 rows.csv 1 ${name} 1`);
  directory.write("rows.csv", 200);
  directory.logs = ["rows.csv"];
  directory.play("9");
  expect(directory.marked.size).toBe(count);
});

it("a log of any name and size does not hold up a mark", () => {
  const directory = new Directory("last.pt");
  directory.logs = ["metrics.json"];
  for (const second of [1, 2, 3, 4, 5, 6, 7, 8]) {
    directory.write("metrics.json", 2e6 + second);
    directory.play(second === 4 ? "last.pt 1" : "1");
  }
  expect(directory.marked.size).toBe(1);
});

it("warns of a pattern without a match once the job has saved, and names likely files", () => {
  const directory = new Directory("state.json");
  directory.play("config.json 99");
  expect(directory.marks.observe().warning).toBe("");
  directory.play("step-7/model.pt step-7/state.json train.log 21");
  expect(directory.marks.observe().warning).toContain("'step-*/state.json', 'step-*/model.pt'");
});

it("warns of matches that never take effect", () => {
  const directory = new Directory("last.pt");
  directory.play("model.pt 4 last.pt 1 ".repeat(14));
  expect(directory.marks.observe().warning).toContain("were no marks");
});

it.each([
  ["train.log", ""],
  ["-model.pt", "model.pt"],
  ["step-2/", "step-2"],
])("before a stop on shared storage, %s gives the changed entry '%s'", (script, changedPath) => {
  const directory = new Directory("last.pt", ["model.pt", "last.pt"]);
  const mark = {
    at: 1,
    unsavedFrom: 1,
    savedAt: 1,
    paths: new Set(directory.entries.keys()),
    statusPaths: [],
  };
  directory.play(script);
  expect(checkNamedMark([...directory.entries.values()], "last.pt", mark, [])).toMatchObject({ changedPath });
});

// The patterns that the manual gives for common programs. N is the step.
it.each([
  [
    "checkpoint-*/trainer_state.json",
    "checkpoint-N/ checkpoint-N/optimizer.pt 4 checkpoint-N/trainer_state.json",
  ],
  [
    "run/last.pth.tar",
    "run/tmp.pth.tar 4 -run/tmp.pth.tar run/last.pth.tar run/checkpoint-N.pth.tar 1 run/model_best.pth.tar",
  ],
  ["latest_checkpointed_iteration.txt", "iter_N/ iter_N/common.pt 4 latest_checkpointed_iteration.txt"],
  ["latest", "global_stepN/ global_stepN/rank_0.pt 4 latest 1 global_stepN/rank_1.pt"],
  ["checkpoint/step-*/.metadata", "checkpoint/step-N/__0_0.distcp 4 checkpoint/step-N/.metadata"],
  [
    "step-*/random_states_*.pkl",
    "step-N/optimizer.bin 4 step-N/random_states_0.pkl 1 step-N/random_states_1.pkl",
  ],
  ["backup/training_metadata.json", "backup/latest.weights.h5 4 backup/training_metadata.json"],
  [
    "*[0-9]/_CHECKPOINT_METADATA",
    "N.tmp/_CHECKPOINT_METADATA 4 -N.tmp/_CHECKPOINT_METADATA N/_CHECKPOINT_METADATA",
  ],
])("%s marks each save once, after its last file", (pattern, save) => {
  const saves = ["5", "10", "15"].map((step) => save.replaceAll(/N\b/g, step));
  const lastFiles = saves.map((words) => words.split(" ").at(-1));
  expect(new Directory(pattern).play(`${saves.join(" 9 ")} 9`)).toBe(lastFiles.join(" "));
});

it.each([
  [20, 24, false],
  [0, 24, true],
  [0, 0, false],
  [400_000, 800_000, true],
  [1e9 - 1e6, 1e9, false],
])("a named file of %i bytes after one of %i is short: %s", (bytes, before, expected) => {
  expect(isShort(bytes, before)).toBe(expected);
});

it("compares the first named file with its version from before the save", async () => {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-marks-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const directory = new Directory("last.pt", ["last.pt"]);
  directory.pids = [process.pid];
  const file = await open(join(folder, "last.pt"), "w");
  directory.write("last.pt", 0);
  directory.play("1");
  await file.close();
  directory.play("1");
  expect(directory.marks.observe()).toMatchObject({ path: "last.pt", isShort: true });
});
