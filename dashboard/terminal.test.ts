import { expect, it } from "vitest";
import { LINE_LENGTH_MAX, LINES_MAX, Terminal, type Line } from "./terminal.ts";

/** `^` stands for the escape character. */
function show(...pieces: readonly string[]): readonly Line[] {
  const terminal = new Terminal();
  for (const piece of pieces) terminal.write(piece.replaceAll("^", "\u001B"));
  return terminal.lines;
}

it.each([
  ["a progress bar", "start\n100%\r20%\r", "start\n20%"],
  ["the line ends of a terminal", "a\r\nb\r\r\nc", "a\nb\nc"],
  ["nested bars", "\router 0\n\rinner 1^[A\n\rinner 2^[A\router 1", "outer 1\ninner 2"],
  ["a bar with backspaces", "1/9\b\b\b\r2/9", "2/9"],
  ["an erased line", "old^[2K^[1Gnew^[K\ngone\r^[K", "new\n"],
  ["a link and a title", "^]8;;javascript:x^\\<b>^]8;;^\\^]0;title\u0007!", "<b>!"],
  ["other sequences", "^[?25l^[2J^[99A^[1ma^(B^[m\tb\0", "a\tb"],
  ["a title without an end", "^]0;a\nb", "0;a\nb"],
])("shows %s, wherever the output is cut", (_, output, shown) => {
  const whole = show(output);
  expect(whole.map(({ text }) => text).join("\n")).toBe(shown);
  for (let at = 0; at < output.length; at++)
    expect(show(output.slice(0, at), output.slice(at))).toEqual(whole);
});

it("keeps a style until it is reset", () => {
  const lines = show("^[1;31ma\nb^[0;38;5;208;104mc^[49;38;2;1;2;3md^[me");
  expect(lines.flatMap(({ spans }) => spans.map(({ style }) => style))).toEqual([
    { isBold: true, colour: "crimson" },
    { isBold: true, colour: "crimson" },
    { colour: "rgb(255 135 0)", background: "royalblue" },
    { colour: "rgb(1 2 3)" },
    {},
  ]);
});

it("keeps the newest lines, and the beginning of a long one", () => {
  const lines = show("a\n".repeat(3 * LINES_MAX), "b".repeat(1_000_000));
  expect(lines).toHaveLength(LINES_MAX);
  expect(lines.at(-1)).toMatchObject({ id: 3 * LINES_MAX, text: `${"b".repeat(LINE_LENGTH_MAX)}…` });
});
