import type { Readable } from "node:stream";

/** Drops a torn last line. `readline` would pass it on, and would also split at U+2028, which JSON does not escape. */
export function readLines(stream: Readable, onLine: (line: string) => void): void {
  let rest = "";
  stream.setEncoding("utf8").on("data", (text: string) => {
    const [first = "", ...others] = text.split("\n");
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  });
}
