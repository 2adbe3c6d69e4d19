import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { files } from "../../guarded-fs/files.ts";
import { readVersion } from "./read-version.ts";

const BYTES = 1_000_000;
const fill = (letter: string, bytes = BYTES): Buffer => Buffer.alloc(bytes, letter);

/** Reads a file that is changed after its first piece. */
async function read(change: (path: string) => void, mayGrow: boolean) {
  const folder = fs.mkdtempSync(join(tmpdir(), "gm-version-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const path = join(folder, "model");
  fs.writeFileSync(path, fill("a"));
  fs.utimesSync(path, 1, 1);
  const file = (await files.open(path, fs.constants.O_RDONLY)) ?? expect.unreachable();
  onTestFinished(() => file.close());
  // The file system's clock may not have moved since the file was made.
  const before = { ...(await file.facts()), ctimeMs: 0 };
  const pieces: Uint8Array[] = [];
  try {
    const request = { jobId: 1, path: "code/model", offset: 0, version: "" };
    for await (const { data } of readVersion(file, before, request, mayGrow))
      if (pieces.push(data as Uint8Array) === 1) change(path);
    return { bytes: Buffer.concat(pieces) };
  } catch (error) {
    return { bytes: Buffer.concat(pieces), error };
  }
}

it.each<[string, boolean, (path: string) => void]>([
  ["is cut", true, (path) => fs.truncateSync(path, BYTES * 0.9)],
  ["is written anew", true, (path) => fs.writeFileSync(path, fill("b"))],
  ["is written anew and longer", true, (path) => fs.writeFileSync(path, fill("b", 2 * BYTES))],
  ["keeps its time", true, (path) => (fs.writeFileSync(path, fill("b")), fs.utimesSync(path, 1, 1))],
  ["is a save and grows", false, (path) => fs.appendFileSync(path, "a")],
])("fails before the last byte of a file that %s", async (_, mayGrow, change) => {
  const { bytes, error } = await read(change, mayGrow);
  expect(String(error)).toContain("job 1 changed code/model during the download");
  expect(bytes.length).toBeLessThan(BYTES * 0.9);
});

it.each<[string, boolean, (path: string) => void]>([
  ["is a log and grows", true, (path) => fs.appendFileSync(path, "b")],
  [
    "is replaced",
    false,
    (path) => (fs.writeFileSync(`${path}.tmp`, "b"), fs.renameSync(`${path}.tmp`, path)),
  ],
])("gives the opened version of a file that %s", async (_, mayGrow, change) => {
  const { bytes, error } = await read(change, mayGrow);
  expect([error, bytes.equals(fill("a"))]).toEqual([undefined, true]);
});
