import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { ifExists, ifExistsSync } from "./if-exists.ts";

it.each([
  (path: string) => ifExists(readFile(path, "utf8")),
  async (path: string) => ifExistsSync(() => readFileSync(path, "utf8")),
])("gives null only for a missing file (%#)", async (read) => {
  expect(await read(import.meta.filename)).toContain("ifExists");
  expect(await read(`${import.meta.filename}.missing`)).toBeNull();
  await expect(read(import.meta.dirname)).rejects.toThrow("EISDIR");
});
