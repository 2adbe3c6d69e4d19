import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { DataSource } from "./data-sources.ts";
import { fetchData } from "./fetch-data.ts";

const folder = mkdtempSync(join(tmpdir(), "gm-sources-"));
const server = `file://${folder}`;
const repository = "lab/traces";
let source: DataSource;

beforeAll(() => {
  mkdirSync(join(folder, repository, "runs"), { recursive: true });
  git("init");
  git("config", "uploadpack.allowFilter", "true");
  source = { repository, commit: commitFiles("pinned"), copies: [["runs", "*.csv", "traces/lab-"]] };
  commitFiles("newer");
});
afterAll(() => rmSync(folder, { recursive: true }));

it("copies the matching files as they were at the pinned commit", () => {
  const target = newTarget();
  expect(fetchData([source], server, target)).toBe("fetched");
  expect(readdirSync(dirname(target), { recursive: true })).toEqual([
    "data",
    "data/traces",
    "data/traces/lab-jobs.csv",
  ]);
  expect(readFileSync(join(target, "traces/lab-jobs.csv"), "utf8")).toBe("pinned");
});

it("leaves data that exists as it is", () => {
  const target = newTarget();
  mkdirSync(join(target, "traces"), { recursive: true });
  writeFileSync(join(target, "traces/lab-jobs.csv"), "mine");
  expect(fetchData([source], server, target)).toBe("exists");
  expect(readFileSync(join(target, "traces/lab-jobs.csv"), "utf8")).toBe("mine");
});

it.each<[string, Partial<DataSource>, string]>([
  ["repository", { repository: "lab/gone" }, "cannot fetch lab/gone"],
  ["commit", { commit: "1".repeat(40) }, "cannot fetch lab/traces at 1111"],
  ["file", { copies: [["runs", "*.xml", ""]] }, "no file matches runs/*.xml"],
])("names a missing %s, and leaves no part of the data", (_, fault, message) => {
  const target = newTarget();
  expect(() => fetchData([source, { ...source, ...fault }], server, target)).toThrow(message);
  expect(readdirSync(dirname(target))).toEqual([]);
});

function newTarget(): string {
  return join(mkdtempSync(join(folder, "user-")), "shared/data");
}

function commitFiles(content: string): string {
  for (const name of ["jobs.csv", "plot.py"]) writeFileSync(join(folder, repository, "runs", name), content);
  git("add", ".");
  git("-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "--message", content);
  return git("rev-parse", "HEAD").trim();
}

/** Runs without the user's settings, such as hooks and signing. */
function git(...args: readonly string[]): string {
  const env = { PATH: process.env["PATH"] };
  return execFileSync("git", args, { cwd: join(folder, repository), env, encoding: "utf8", stdio: "pipe" });
}
