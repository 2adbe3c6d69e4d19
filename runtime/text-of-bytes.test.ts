import { expect, it } from "vitest";
import { textOfBytes } from "./text-of-bytes.ts";

const text = 'name: a\nCITY: "Zürich, 東京, \u{1F600}"\n';
const utf16 = (marked: string): Buffer => Buffer.from(marked, "utf16le");

it.each([
  ["UTF-8", Buffer.from(text), text],
  ["UTF-8 with its mark", Buffer.from(`\uFEFF${text}`), text],
  ["UTF-16 with its mark", utf16(`\uFEFF${text}`), text],
  ["UTF-16 of the other byte order", utf16(`\uFEFF${text}`).swap16(), text],
  ["a replacement character that the file has", Buffer.from("a\uFFFD"), "a\uFFFD"],
  ["nothing", Buffer.of(), ""],
])("reads %s", (_, bytes, expected) => {
  expect(textOfBytes(bytes)).toEqual({ kind: "text", text: expected });
});

const latin = Buffer.from("a: b\r\nCITY: Zürich, Größe\r\n", "latin1");
it.each([
  [latin, "is not UTF-8: line 2 uses another encoding, probably Windows-1252 (Latin-1); save it as UTF-8"],
  [Buffer.concat([Buffer.from(text), latin]), "is not UTF-8: line 4 uses another encoding,"],
  // 名称 in GB18030, and Город in Windows-1251.
  [
    Buffer.from("a: \xC3\xFB\xB3\xC6", "latin1"),
    "is not UTF-8: line 1 uses another encoding, probably a code page",
  ],
  [
    Buffer.from("a: \xC3\xEE\xF0\xEE\xE4", "latin1"),
    "is not UTF-8: line 1 uses another encoding, probably a code page",
  ],
  [Buffer.from("\x7fELF\x02\x01\x01\0\0", "latin1"), "is a binary file"],
  [Buffer.from("PK\x03\x04\x14\0\x08\0", "latin1"), "is a binary file"],
  [Buffer.from("\xFF\xFE\0\0a\0\0\0", "latin1"), "is a binary file"],
  [utf16("\uFEFFa\uD800b"), "is not UTF-8: line 1"],
  [utf16(text), "UTF-16 without a byte order mark"],
  [utf16(text).swap16(), "UTF-16 without a byte order mark"],
])("refuses bytes that are no text, and names the cause: %#", (bytes, reason) => {
  expect(textOfBytes(bytes)).toEqual({
    kind: "unreadable",
    reason: expect.stringContaining(reason) as string,
  });
});
