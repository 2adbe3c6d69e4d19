import { readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { ifExists } from "./if-exists.ts";

const read = (path: string): Promise<string | null> => ifExists(readFile(path, "utf8"));

it("gives null only for a missing file", async () => {
  expect(await read(import.meta.filename)).toContain("ifExists");
  expect(await read(`${import.meta.filename}.missing`)).toBeNull();
  await expect(read(import.meta.dirname)).rejects.toThrow("EISDIR");
});
