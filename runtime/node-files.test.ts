import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import {
  appendLines,
  readDisposable,
  readDurable,
  writeDisposable,
  writeDurably,
  writeDurablyInline,
  writeDurablySync,
} from "./node-files.ts";

it.each([writeDurably, writeDurablyInline, writeDurablySync, writeDisposable])(
  "replaces a file by a private one, and leaves no draft (%#)",
  async (write) => {
    const folder = makeFolder();
    const path = join(folder, "state");
    writeFileSync(path, "the old content");
    await Promise.resolve(write(path, "new"));
    expect(readFileSync(path, "utf8")).toBe("new");
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(folder)).toEqual(["state"]);
  },
);

it.each(["", '{"term":', "\0\0\0\0"])(
  "ignores the torn text %j if it is disposable, and names it if it is durable",
  (text) => {
    const path = join(makeFolder(), "state");
    writeFileSync(path, text);
    expect(readDisposable(path, JSON.parse)).toBeUndefined();
    expect((): unknown => readDurable(path, JSON.parse, "Join again")).toThrow(
      new RegExp(`^${path} is damaged.*Join again$`),
    );
  },
);

it("keeps new lines apart from a torn one", async () => {
  const path = join(makeFolder(), "events");
  for (const text of ["one\n", "tw", "three\n"]) await appendLines(path, text);
  expect(readFileSync(path, "utf8")).toBe("one\ntw\nthree\n");
});

it("does not take a failed read for an absent file", () => {
  expect(() => readDisposable(makeFolder(), String)).toThrow("EISDIR");
});

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}
