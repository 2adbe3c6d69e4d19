import { lchownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { removeShortPaths, shortPathTo } from "./short-path.ts";

let parent: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), "gm-short-"));
});
afterEach(() => rmSync(parent, { recursive: true }));

it("is the same for a folder at each start, and another one for each folder", () => {
  const paths = ["/a b/n1", "/a b/n2", "/a b/n1"].map((folder) => shortPathTo(folder, parent, "gm"));
  expect(paths).toEqual(["gm", "gm-2", "gm"].map((name) => join(parent, name)));
});

it("is the folder's own path where no link can be made", () => {
  expect(shortPathTo("/data", join(parent, "none"), "gm")).toBe("/data");
});

it("is removed without the links to other folders", () => {
  for (const folder of ["/n1", "/n2"]) shortPathTo(folder, parent, "gm");
  removeShortPaths("/n1", parent);
  expect(readdirSync(parent)).toEqual(["gm-2"]);
});

it("leaves alone what others have put under the name", () => {
  mkdirSync(join(parent, "gm"));
  writeFileSync(join(parent, "gm-2"), "");
  symlinkSync("/elsewhere", join(parent, "gm-3"));
  expect(shortPathTo("/data", parent, "gm")).toBe(join(parent, "gm-4"));
});

it.skipIf(process.getuid?.() !== 0)("takes no link of another user (as root)", () => {
  symlinkSync("/data", join(parent, "gm"));
  lchownSync(join(parent, "gm"), 4321, 4321);
  expect(shortPathTo("/data", parent, "gm")).toBe(join(parent, "gm-2"));
});
