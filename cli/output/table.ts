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
  return text
    .split("\n")
    .map((line) => cutLine(line, width))
    .join("\n");
}

function cutLine(line: string, width: number): string {
  if (columnsOf(line) <= width) return line;
  let kept = "";
  let columns = 0;
  for (const character of charactersOf(line)) {
    columns += columnsOfCharacter(character);
    if (columns >= width) break;
    kept += character;
  }
  return `${kept}…`;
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
  /[\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\p{Emoji_Presentation}\u3000-\u303e\u30a0-\u30ff\uff01-\uff60\uffe0-\uffe6]/u;
const HALF_WIDTH = /[\uff61-\uffdc]/;
const PLAIN = /^[ -~…]*$/;
/** Made when it is needed, because that takes 30 ms. */
let segmenter: Intl.Segmenter | undefined;

/** The width of the text on a terminal, in columns. */
function columnsOf(text: string): number {
  if (PLAIN.test(text)) return text.length;
  return charactersOf(text).reduce((sum, character) => sum + columnsOfCharacter(character), 0);
}

function columnsOfCharacter(character: string): number {
  return WIDE.test(character) && !HALF_WIDTH.test(character) ? 2 : 1;
}

/** A letter with its accents is one character. */
function charactersOf(text: string): readonly string[] {
  if (PLAIN.test(text)) return text.split("");
  segmenter ??= new Intl.Segmenter("en");
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/**
 * Replaces spaces by line feeds to keep lines within `width`. Changes nothing if there is only space for a few words. A
 * command at the end stays one line, so that it can be pasted.
 */
function folded(text: string, width: number): string {
  if (columnsOf(text) <= width || width < 24) return text;
  const lines = [""];
  const [command] = /(?<=: )gpumesh (?!.*[.;,] ).*$/.exec(text) ?? [];
  const words = command ? [...text.slice(0, -command.length - 1).split(" "), command] : text.split(" ");
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.at(-1) === "") lines[lines.length - 1] = word;
    else if (columnsOf(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines.join("\n");
}
