import { PassThrough, Readable } from "node:stream";
import { expect, it } from "vitest";
import { readNewPassphrase } from "./read-passphrase.ts";

const PASSPHRASE = "grüne Wiese 7";
const read = (bytes: Buffer) =>
  readNewPassphrase(undefined, { stdin: Readable.from([bytes]), stderr: new PassThrough() });

it.each([
  ["no line end", Buffer.from(PASSPHRASE)],
  ["a byte order mark, CRLF and blank lines", Buffer.from(`\uFEFF${PASSPHRASE} \r\n\r\n`)],
  ["UTF-16", Buffer.from(`\uFEFF${PASSPHRASE}\r\n`, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\uFEFF${PASSPHRASE}`, "utf16le").swap16()],
])("a passphrase saved with %s is the same", async (_, bytes) => {
  expect(await read(bytes)).toBe(PASSPHRASE);
});

it.each([
  ["is empty", Buffer.from("\n")],
  ["too short", Buffer.from("short")],
  ["several lines", Buffer.from(`# note\n${PASSPHRASE}`)],
  ["save it as UTF-8", Buffer.from(PASSPHRASE, "latin1")],
  ["UTF-16 without a byte order mark", Buffer.from(PASSPHRASE, "utf16le")],
  ["more than 4096 bytes", Buffer.alloc(5_000, "a")],
])("a refusal names its cause: %s", async (cause, bytes) => {
  await expect(read(bytes)).rejects.toThrow(cause);
});
