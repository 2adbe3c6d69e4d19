import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { files } from "../../guarded-fs/files.ts";
import { awaitWholeSave, classifyFile, findWriters } from "./saves.ts";

function makeSave(text: string, name = "last.pt"): string {
  const folder = fs.mkdtempSync(join(tmpdir(), "gm-save-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** @param steps are done one at a time, each at a look at the file */
async function download(path: string, waitMs: number, ...steps: (() => void)[]): Promise<string | null> {
  const saved = {
    mayBeReopened: path.endsWith(".pt"),
    open: async () => (await files.open(path, fs.constants.O_RDONLY)) ?? expect.unreachable(),
    look: () => (steps.shift()?.(), files.look(path)),
    isOpenForWriting: () => findWriters([process.pid])(basename(path)).length > 0,
    check: () => undefined,
  };
  await using save = await awaitWholeSave(saved, new AbortController().signal, waitMs);
  return save && String(await save.file.read(0, save.facts.size));
}

it("the wait for a file that stays open for writing ends", async () => {
  const path = makeSave("half");
  fs.utimesSync(path, 1, 1);
  const writer = fs.openSync(path, "a");
  expect(await download(path, 200)).toBeNull();
  fs.closeSync(writer);
  expect(await download(path, 10_000)).toBe("half");
});

it("a closed file is not whole while its save may reopen it", async () => {
  const path = makeSave("half");
  expect(await download(path, 200)).toBeNull();
  const finish = (): void => (fs.appendFileSync(path, " and half"), fs.utimesSync(path, 1, 1));
  expect(await download(path, 10_000, finish)).toBe("half and half");
});

it("a save is whole once the next one replaces it", async () => {
  const path = makeSave("first");
  expect(await download(path, 10_000, () => fs.renameSync(makeSave("next"), path))).toBe("first");
});

it("an open file does not hold up its namesake of an earlier save", () => {
  const writer = fs.openSync(makeSave(""), "a");
  onTestFinished(() => fs.closeSync(writer));
  expect(["last.pt", "step-1/last.pt"].map(findWriters([process.pid]))).toMatchObject([
    [{ appends: true }],
    [],
  ]);
});

it("a plain file comes as soon as it is closed", async () => {
  const path = makeSave("half", "model.onnx");
  const writer = fs.openSync(path, "r+");
  expect(await download(path, 200)).toBeNull();
  fs.closeSync(writer);
  expect(await download(path, 2_000)).toBe("half");
});

it.each([
  ["last.pt", "save", "save"],
  ["last.pt.tmp", "save", "save"],
  ["state", "save", "plain"],
  ["model.onnx", "save", "plain"],
  ["metrics.json", "plain", "plain"],
  ["train.log", "log", "log"],
  ["history.csv", "log", "log"],
  ["events.out.tfevents.1", "log", "log"],
])("%s is a %s file in the checkpoint directory, and a %s file elsewhere", (name, ...kinds) => {
  expect([classifyFile(name, true), classifyFile(name, false)]).toEqual(kinds);
});
