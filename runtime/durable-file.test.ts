import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeDurably, writeDurablySync } from "./durable-file.ts";

it.each([writeDurably, writeDurablySync])(
  "replaces a file by a private one, and leaves no draft (%#)",
  async (write) => {
    const folder = mkdtempSync(join(tmpdir(), "gpumesh-durable-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, "state");
    writeFileSync(path, "the old content");
    await Promise.resolve(write(path, "new"));
    expect(readFileSync(path, "utf8")).toBe("new");
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(folder)).toEqual(["state"]);
  },
);
