import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { expandFileParameters } from "./file-parameters.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "gpumesh-files-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const path = (name: string): string => join(folder, name);
function write(...names: readonly string[]): void {
  for (const name of names) writeFileSync(path(name), "");
}
const expand = (parameters: string): Promise<string> =>
  expandFileParameters(`{name: s, parameters: ${parameters}, job: {}}`, folder);

it("names files and links to files, sorted, without hidden ones and folders", async () => {
  write("b.tar", "a.tar", ".hidden.tar", "c.txt");
  mkdirSync(path("folder.tar"));
  symlinkSync("folder.tar", path("link-to-folder.tar"));
  symlinkSync("c.txt", path("link.tar"));
  const files = { values: [path("a.tar"), path("b.tar"), path("link.tar")] };
  expect(
    JSON.parse(await expand(`{X: {files: "*.tar"}, LR: {values: [1]}, Y: {files: ${folder}/*.tar}}`)),
  ).toEqual({
    name: "s",
    parameters: { X: files, LR: { values: [1] }, Y: files },
    job: {},
  });
});

it("leaves the text as it is if it has no pattern, or if the mesh will refuse it", async () => {
  for (const text of [
    "name: [",
    "parameters: 1",
    "parameters: {X: {files: [1]}} # what?",
    "parameters: {X: {values: [1]}}",
  ])
    expect(await expandFileParameters(text, folder)).toBe(text);
});

it("refuses a pattern without matches, a broken link, and more files than the mesh can take", async () => {
  await expect(expand('{X: {files: "*.tar"}}')).rejects.toThrow(
    `parameters.X.files: no file on this machine matches ${path("*.tar")}`,
  );
  symlinkSync("gone", path("dead.tar"));
  await expect(expand('{X: {files: "*.tar"}}')).rejects.toThrow(
    `${path("dead.tar")} is a link that cannot be followed`,
  );

  const deep = `${"d".repeat(250)}/`.repeat(15);
  mkdirSync(path(deep), { recursive: true });
  write(...Array.from({ length: 280 }, (_, nth) => `${deep}${nth}.txt`));
  await expect(expand('{X: {files: "**/*.txt"}}')).rejects.toThrow(
    "the list of 280 file paths is too large for one sweep",
  );
});
