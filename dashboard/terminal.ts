/** The colours are those of CSS, and contain no text of the output. */
interface Style {
  readonly colour?: string | undefined;
  readonly background?: string | undefined;
  readonly isBold?: boolean;
  readonly isItalic?: boolean;
  readonly isUnderlined?: boolean;
}

export interface Span {
  readonly text: string;
  readonly style: Style;
}

export interface Line {
  /** Rises from line to line, and stays when older lines are dropped. */
  readonly id: number;
  text: string;
  spans: Span[];
}

export const LINES_MAX = 50_000;
export const LINE_LENGTH_MAX = 10_000;
const SPANS_MAX = 200;

const ESC = "\u001B";
const BELL = "\u0007";
// ECMA-48: a control sequence (5.4) and an operating system command (8.3.89), each without its end.
const SEQUENCE = String.raw`\[([0-?]{0,64})[ -/]{0,4}`;
const COMMAND = String.raw`\]\P{Cc}{0,2048}`;
const TOKEN = new RegExp(
  String.raw`([\t\P{Cc}]{1,4096})|${ESC}(?:${SEQUENCE}([@-~])|${COMMAND}(?:${BELL}|${ESC}\\)|[ -/]?[0-~])|[\r\n]`,
  "gu",
);
const UNFINISHED = new RegExp(`${ESC}(?:${SEQUENCE}|${COMMAND}${ESC}?|[ -/])?$`, "u");

/**
 * Turns output, however it is cut into pieces, into styled lines. Text after a carriage return replaces its line, so a
 * progress bar shows its newest state. Links, titles and all other sequences are dropped.
 */
export class Terminal {
  readonly lines: Line[] = [{ id: 0, text: "", spans: [] }];
  /** The number of lines below the cursor. */
  #below = 0;
  #isAtStart = true;
  #style: Style = {};
  #unfinished = "";

  write(piece: string): void {
    const output = this.#unfinished + piece;
    const end = UNFINISHED.exec(output)?.index ?? output.length;
    this.#unfinished = output.slice(end);
    for (const [token, text, parameters = "", final] of output.slice(0, end).matchAll(TOKEN)) {
      if (text !== undefined) this.#print(text);
      else if (token === "\n") this.#lineFeed();
      else if (token === "\r") this.#isAtStart = true;
      else if (final !== undefined) this.#control(final, parameters);
    }
    this.#dropOldLines();
  }

  #control(final: string, parameters: string): void {
    const number = Math.max(1, Number(parameters) || 0);
    if (final === "m") this.#style = restyle(this.#style, parameters.split(";").map(Number));
    if (final === "A") this.#below = Math.min(this.#below + number, this.lines.length - 1);
    if ((final === "G" && number === 1) || (final === "K" && number === 2)) this.#isAtStart = true;
    if (final === "K") this.#print("");
  }

  #print(text: string): void {
    const line = this.lines.at(-1 - this.#below);
    if (line === undefined) return;
    if (this.#isAtStart) [line.text, line.spans] = ["", []];
    this.#isAtStart = false;
    const left = LINE_LENGTH_MAX - line.text.length;
    if (left < 0 || text === "") return;
    const shown = text.length > left ? `${text.slice(0, left)}…` : text;
    const continues = line.spans.at(-1)?.style === this.#style || line.spans.length === SPANS_MAX;
    const before = continues ? line.spans.pop()?.text : undefined;
    line.spans.push({ text: (before ?? "") + shown, style: this.#style });
    line.text += shown;
  }

  #lineFeed(): void {
    this.#isAtStart = true;
    if (this.#below > 0) this.#below -= 1;
    else this.lines.push({ id: (this.lines.at(-1)?.id ?? 0) + 1, text: "", spans: [] });
    if (this.lines.length > 2 * LINES_MAX) this.#dropOldLines();
  }

  #dropOldLines(): void {
    this.lines.splice(0, this.lines.length - LINES_MAX);
  }
}

/** The page adapts each colour's lightness to its theme, so the bright ones are the same. */
const COLOURS = ["gray", "crimson", "forestgreen", "goldenrod", "royalblue", "orchid", "teal", "silver"];

/** Select Graphic Rendition, ECMA-48 8.3.117, with the bright colours of xterm. */
const RENDITIONS = new Map<number, Style>([
  [1, { isBold: true }],
  [3, { isItalic: true }],
  [4, { isUnderlined: true }],
  [22, { isBold: false }],
  [23, { isItalic: false }],
  [24, { isUnderlined: false }],
  [39, { colour: undefined }],
  [49, { background: undefined }],
  ...COLOURS.flatMap((colour, nth): [number, Style][] => [
    [30 + nth, { colour }],
    [40 + nth, { background: colour }],
    [90 + nth, { colour }],
    [100 + nth, { background: colour }],
  ]),
]);

function restyle(style: Style, [code, ...rest]: readonly number[]): Style {
  if (code === undefined) return style;
  if (code === 0) return restyle({}, rest);
  if (code !== 38 && code !== 48) return restyle({ ...style, ...RENDITIONS.get(code) }, rest);
  const colour = rest.shift() === 5 ? paletteColour(rest.shift() ?? 0) : rgb(rest.splice(0, 3));
  return restyle({ ...style, [code === 38 ? "colour" : "background"]: colour }, rest);
}

/** The 256 colours of xterm: 16 named ones, a cube of 6 × 6 × 6, and 24 greys. */
function paletteColour(index: number): string | undefined {
  if (index < 16) return COLOURS[index % 8];
  if (index >= 232) return rgb(Array<number>(3).fill(8 + 10 * (index - 232)));
  const levels = [36, 6, 1].map((weight) => Math.floor((index - 16) / weight) % 6);
  return rgb(levels.map((level) => level && 55 + 40 * level));
}

function rgb(channels: readonly number[]): string {
  return `rgb(${channels.join(" ")})`;
}
