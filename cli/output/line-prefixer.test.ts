import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LinePrefixer, LineBudget } from "./line-prefixer.ts";

function prefixed(pieces: readonly Uint8Array[]): string {
  const lines = new LinePrefixer("[t] ");
  return Buffer.concat([...pieces.map((piece) => lines.add(piece)), lines.end()]).toString("latin1");
}

describe("a line prefixer", () => {
  it("puts the name before each line, however the bytes are cut", () => {
    const byte = fc.constantFrom(0x0a, 0x0d, 0x41, 0xff);
    fc.assert(
      fc.property(fc.array(fc.array(byte).map((bytes) => Uint8Array.from(bytes))), (pieces) => {
        const text = Buffer.concat(pieces).toString("latin1");
        const lines = text.split("\n");
        if (lines.at(-1) === "") lines.pop();
        expect(prefixed(pieces)).toBe(lines.map((line) => `[t] ${line}\n`).join(""));
      }),
    );
  });

  it("returns only whole lines until the end", () => {
    const lines = new LinePrefixer("> ");
    expect(lines.add(Buffer.from("a\nb")).toString()).toBe("> a\n");
    expect(lines.add(Buffer.from("c\n")).toString()).toBe("> bc\n");
    expect(lines.end().toString()).toBe("");
  });

  it("keeps long lines whole, however small their pieces", () => {
    const text = `${"x".repeat(200_000)}\n`;
    const line = Buffer.from(text);
    const pieces = Array.from({ length: 2_001 }, (_, nth) => line.subarray(nth * 100, (nth + 1) * 100));
    expect(prefixed([...pieces, line])).toBe(`[t] ${text}[t] ${text}`);
  });

  it("cuts a line that exceeds the shared memory, and frees the memory", () => {
    const budget = new LineBudget(10);
    const [a, b] = [new LinePrefixer("a ", budget), new LinePrefixer("b ", budget)];
    const added = (lines: LinePrefixer, text: string): string => lines.add(Buffer.from(text)).toString();
    expect(added(a, "123456")).toBe("");
    expect(added(b, "12345")).toBe("b 12345\n");
    expect(added(b, "1234")).toBe("");
    expect(added(a, "7")).toBe("a 1234567\n");
    expect(added(b, "56789")).toBe("");
    expect(b.end().toString()).toBe("b 123456789\n");
    expect(budget.take(10)).toBe(true);
  });
});
