import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { describeSource } from "./tally.ts";

it("takes each commit and each uncommitted change for another source", () => {
  const cwd = mkdtempSync(join(tmpdir(), "gpumesh-source-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const env = { PATH: process.env["PATH"] };
  const git = (line: string) => execFileSync("git", line.split(" "), { cwd, env });
  const commit = (): string => {
    git("add --all");
    git("-c user.name=Ada -c user.email=ada@example.com commit --allow-empty -m step");
    return describeSource(cwd);
  };
  const write = (text: string): string => {
    writeFileSync(join(cwd, "a.ts"), text);
    return describeSource(cwd);
  };
  git("init --quiet");

  const sources = [commit(), write("1"), write("2"), commit(), write("3"), write("4")];
  expect(new Set(sources).size).toBe(sources.length);
  expect(write("2")).toBe(sources[3]);
});
