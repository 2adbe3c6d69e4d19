export type TextOfBytes =
  | { readonly kind: "text"; readonly text: string }
  /** The reason completes a sentence that begins with the file's name. */
  | { readonly kind: "unreadable"; readonly reason: string };

/**
 * The text of a file in UTF-8 or UTF-16, with or without a byte order mark. Any other file is refused, and the reason
 * names the first line that is no UTF-8. No character is ever replaced.
 */
export function textOfBytes(bytes: Uint8Array): TextOfBytes {
  const encoding = encodingOf(bytes);
  const text = decoded(bytes, encoding);
  // Text contains no NUL, and bytes that are no UTF-16 seldom decode as UTF-16 without one.
  if (text !== null && !text.includes("\0")) return { kind: "text", text };
  const isBinary = encoding !== "utf-8" || bytes.includes(0);
  return { kind: "unreadable", reason: isBinary ? "is a binary file, not text" : whereNoUtf8(bytes) };
}

/** Detects the encoding by the first character, which is an ASCII character: yaml.org/spec/1.2.2, 5.2. */
function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? "utf-16be" : "utf-8";
}

function decoded(bytes: Uint8Array, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

const NEWLINE = 0x0a;

function whereNoUtf8(bytes: Uint8Array): string {
  let line = 1;
  let start = 0;
  for (;;) {
    const end = bytes.indexOf(NEWLINE, start);
    const piece = bytes.subarray(start, end < 0 ? undefined : end);
    if (end < 0 || decoded(piece, "utf-8") === null)
      return `is not UTF-8: line ${line} uses another encoding, ${likelyEncoding(piece)}; save it as UTF-8`;
    line++;
    start = end + 1;
  }
}

/** Western languages have single letters beyond ASCII, other languages have whole words of them. */
function likelyEncoding(line: Uint8Array): string {
  const hasWords = /[\u0080-\uFFFF]{3}/.test(new TextDecoder("latin1").decode(line));
  return hasWords
    ? "probably a code page such as GB18030, Shift_JIS or Windows-1251"
    : "probably Windows-1252 (Latin-1)";
}
