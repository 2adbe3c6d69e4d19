import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { blake3Package } from "../package/node-package.ts";
import { noticesOf } from "../package/notices.ts";

it.each(["LICENSE", "license.md"])("NOTICES has the text of a package's %s", (file) => {
  const folder = packageNamed("tool");
  writeFileSync(join(folder, file), "Its terms.");
  expect(noticesOf([folder])).toContain("tool 1.0.0\n\nIts terms.");
});

it.each(["x64", "arm64"])("NOTICES has the text that BLAKE3's package for %s lacks", (arch) => {
  expect(noticesOf([packageNamed(blake3Package(arch))])).toMatch(/LongYinan.\s+Permission is hereby granted/);
});

it("NOTICES credits etcd-io/raft, which is no package", () => {
  expect(noticesOf([])).toMatch(
    /etcd-io\/raft.*Copyright 2015 The etcd Authors.*Apache License, Version 2\.0/s,
  );
});

it("refuses a package that only names its licence", () => {
  expect(() => noticesOf([packageNamed("tool")])).toThrow("tool has no licence text");
});

function packageNamed(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), "gm-notices-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name, version: "1.0.0", license: "MIT" }));
  return folder;
}
