import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import {
  findChangeNearby,
  findLastChange,
  findOpenSave,
  listDirectory,
  readStorageClock,
} from "./shared-changes.ts";

const { signal } = new AbortController();
const directory = { folder: "", user: undefined, pids: () => [process.pid] };
const lastChange = async () => findLastChange(await listDirectory(directory, signal), directory.pids());
const inside = (path: string): string => join(directory.folder, path);

beforeEach(() => {
  directory.folder = mkdtempSync(join(tmpdir(), "gpumesh-shared-"));
  mkdirSync(inside("step-1"));
  for (const path of ["step-1/model.pt", "train.log"]) writeFileSync(inside(path), "");
});
afterEach(() => rmSync(directory.folder, { recursive: true, force: true }));

it.each([
  ["step-1/model.pt", () => writeFileSync(inside("step-1/model.pt"), "weights")],
  ["step-1", () => rmSync(inside("step-1/model.pt"))],
])("finds a change of %s, and ignores a later one of a log", async (changedPath, change) => {
  const before = await lastChange();
  await expect.poll(Date.now).toBeGreaterThan(before.changedAt + 20);
  change();
  const after = await lastChange();
  expect(after).toMatchObject({ changedPath });
  expect(after.changedAt).toBeGreaterThan(before.changedAt);
  writeFileSync(inside("train.log"), "loss");
  expect(await lastChange()).toEqual(after);
});

it.each([
  ["w", "modèle"],
  ["a", ""],
])("a file that is opened with %s gives the open save '%s'", async (flags, openPath) => {
  await using _ = await open(inside("modèle"), flags);
  expect(await lastChange()).toMatchObject({ openPath });
});

it.each([
  ["best.pt", true],
  ["slurm-7.out", false],
])("without a directory, the open file %s may be a save: %s", async (name, isSave) => {
  await using file = await open(inside(name), "w");
  const writer = spawn("sleep", ["600"], { stdio: ["ignore", file.fd, "pipe"] });
  onTestFinished(() => void writer.kill());
  expect(await findOpenSave([writer.pid ?? 0], signal)).toBe(isSave ? inside(name) : "");
});

it("without a directory, a deletion in the working directory after the mark may begin a save", async () => {
  const rank = spawn("sleep", ["600"], { cwd: directory.folder });
  onTestFinished(() => void rank.kill());
  const markedAt = Date.now() + 1;
  await expect.poll(Date.now).toBeGreaterThan(markedAt + 20);
  writeFileSync(inside("train.log"), "loss");
  expect(await findChangeNearby([rank.pid ?? 0], markedAt, signal)).toBe("");
  rmSync(inside("step-1/model.pt"));
  expect(await findChangeNearby([rank.pid ?? 0], markedAt, signal)).toBe("./step-1");
});

it("does not take a missing directory for an unchanged one", async () => {
  rmSync(directory.folder, { recursive: true });
  await expect(lastChange()).rejects.toThrow("No such file");
});

it("finds that a local disk has the node's clock, and leaves no file", async () => {
  const { aheadMsMax, errorMs } = await readStorageClock(directory, signal);
  expect(aheadMsMax).toBeGreaterThan(0);
  expect(aheadMsMax).toBeLessThan(errorMs);
  expect(readdirSync(directory.folder)).toEqual(["step-1", "train.log"]);
});
