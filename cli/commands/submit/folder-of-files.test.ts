import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commandLineOf } from "./command-line.ts";
import { namedPaths, textStartingIn } from "./folder-of-files.ts";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "gpumesh-folder-"));
  mkdirSync(join(folder, "src"));
  for (const file of ["t me.py", "it's", "train.py", "a.out", "src/c.yaml", "hostname"])
    writeFileSync(join(folder, file), "");
});
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ["python3 train.py --lr 1", true],
  ["./a.out", true],
  ["LR=1 python3 -u 'train.py' >log", true],
  ["train --config=src/c.yaml", true],
  [`python3 "t me.py"`, true],
  [String.raw`python3 t\ me.py`, true],
  [String.raw`cat 'it'\''s'`, true],
  ["bash -lc 'python3 train.py'", true],
  ["python3 -um train", true],
  ["hostname", false],
  ["A=1 hostname", false],
  ["python3 other.py", false],
  ["python3 /train.py", false],
  ["a.out", false],
  [`echo ${"x".repeat(5_000)}`, false],
  ["", false],
])("knows whether a command must start in the folder of its files: %s", (line, isNeeded) => {
  expect(namedPaths(line, folder)).toHaveLength(isNeeded ? 1 : 0);
});

it("takes several words as they are", () => {
  expect(namedPaths(commandLineOf(["python3", "t me.py", "it's", "-m", "mod"]), folder)).toEqual([
    "t me.py",
    "it's",
  ]);
});

it.each([
  { customToolkitSettings: { commandLine: "pwd" } },
  { launch: { everyNode: { commandLine: "pwd" } } },
])("starts in a folder where the node has it: %j", (job) => {
  const startedIn = (path: string): string => {
    const [, line = ""] = /"commandLine":(".*?[^\\]")/.exec(textStartingIn(path, job)) ?? [];
    const command = JSON.parse(line) as string;
    return execFileSync("/bin/sh", ["-c", command], { cwd: "/", encoding: "utf8" }).trim();
  };
  const odd = join(folder, "it's $HOME; é");
  mkdirSync(odd, { recursive: true });
  expect([startedIn(odd), startedIn(join(folder, "none"))]).toEqual([realpathSync(odd), "/"]);
});
