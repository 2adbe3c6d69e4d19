import { visible } from "./visible.ts";

/**
 * Columns under their titles, without lines between them. Cells are made safe for a terminal. If the last column does
 * not fit into `width`, its text continues on the lines below.
 */
export function table(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
  width = Infinity,
): string {
  return layOut([titles, ...rows], width);
}

/** The rows, titles first. A narrow terminal gets them without the columns whose titles are in `dispensable`. */
export function fitted(
  rows: readonly (readonly string[])[],
  dispensable: readonly string[],
  width: number,
): readonly (readonly string[])[] {
  if (width >= WIDE_TERMINAL) return rows;
  const isShown = (_: string, column: number): boolean => !dispensable.includes(rows[0]?.[column] ?? "");
  return rows.map((row) => row.filter(isShown));
}

/** With this width, a row fits except for the end of a long reason. */
const WIDE_TERMINAL = 120;

/** The text with each line cut to `width`. */
export function cutLines(text: string, width: number): string {
  const cut = (line: string): string => (line.length > width ? `${line.slice(0, width - 1)}…` : line);
  return text.split("\n").map(cut).join("\n");
}

/** Facts, one on each line: `name  value`. */
export function facts(pairs: readonly (readonly [name: string, value: string])[], width = Infinity): string {
  return layOut(pairs, width);
}

function layOut(rows: readonly (readonly string[])[], width: number): string {
  const cells = rows.map((row) => row.map((cell) => visible(cell) || "-"));
  const widths: number[] = [];
  for (const row of cells)
    for (const [column, cell] of row.slice(0, -1).entries())
      widths[column] = Math.max(widths[column] ?? 0, columnsOf(cell));
  const indent = widths.reduce((sum, columns) => sum + columns + GAP, 0);
  const lines: string[] = [];
  for (const row of cells) {
    const [first = "", ...more] = folded(row.at(-1) ?? "", width - indent).split("\n");
    const before = widths.map((columns, column) => padded(row[column] ?? "", columns + GAP));
    lines.push(`${before.join("")}${first}`.trimEnd(), ...more.map((line) => " ".repeat(indent) + line));
  }
  return lines.map((line) => `${line}\n`).join("");
}

/** Spaces between columns. */
const GAP = 2;

function padded(cell: string, columns: number): string {
  return cell + " ".repeat(columns - columnsOf(cell));
}

/** The characters that a terminal shows two columns wide. */
const WIDE =
  /[\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\p{Emoji_Presentation}\uff01-\uff60]/u;
/** Made when it is needed, because that takes 30 ms. */
let segmenter: Intl.Segmenter | undefined;

/** The width of the text on a terminal, in columns. */
function columnsOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  segmenter ??= new Intl.Segmenter("en");
  let columns = 0;
  for (const { segment } of segmenter.segment(text)) columns += WIDE.test(segment) ? 2 : 1;
  return columns;
}

/**
 * Replaces spaces by line feeds to keep lines within `width`. Changes nothing if there is only space for a few words.
 */
function folded(text: string, width: number): string {
  if (text.length <= width || width < 24) return text;
  const lines = [""];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.at(-1) === "") lines[lines.length - 1] = word;
    else if (longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines.join("\n");
}
