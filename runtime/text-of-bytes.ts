import { isUtf8 } from "node:buffer";
import { legacyHookDecode as decode } from "@exodus/bytes/encoding-lite.js";

export type TextOfBytes =
  | { readonly kind: "text"; readonly text: string }
  /** The reason completes a sentence that begins with the file's name. */
  | { readonly kind: "unreadable"; readonly reason: string };

/** What `decodeText` puts in place of bytes that are no character. */
const REPLACEMENT = "\uFFFD";

/** UTF-8, or UTF-16 if a byte order mark says so: encoding.spec.whatwg.org/#decode. The text lacks the mark. */
export function decodeText(bytes: Uint8Array): string {
  return decode(bytes);
}

/**
 * As `decodeText`, but refuses a file in which a character would be replaced, and names the first such line.
 *
 * @param comments match text that may be in any encoding
 */
export function textOfBytes(bytes: Uint8Array, comments?: RegExp): TextOfBytes {
  const text = decodeText(bytes);
  if (text.includes("\0"))
    return {
      kind: "unreadable",
      reason: "is a binary file, or UTF-16 without a byte order mark; save it as UTF-8",
    };
  if (isUtf8(bytes)) return { kind: "text", text };
  const lines = (comments ? text.replace(comments, "") : text).split("\n");
  const index = lines.findIndex((line) => line.includes(REPLACEMENT));
  if (index < 0) return { kind: "text", text };
  const likely = likelyEncoding(lines[index] ?? "");
  return {
    kind: "unreadable",
    reason: `is not UTF-8: line ${index + 1} uses another encoding, ${likely}; save it as UTF-8`,
  };
}

/** Western languages have single letters beyond ASCII, other languages have whole words of them. */
function likelyEncoding(line: string): string {
  return /[\u0080-\uFFFF]{3}/.test(line)
    ? "probably a code page such as GB18030, Shift_JIS or Windows-1251"
    : "probably Windows-1252 (Latin-1)";
}
