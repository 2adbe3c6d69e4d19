// Follows each number through the lines of one shape. It knows no program.
import { stripVTControlCharacters } from "node:util";

const LINE_LENGTH_MAX = 500;
const LABEL_LENGTH_MAX = 40;
/** Further shapes come from text that never repeats, such as generated samples. */
const SERIES_MAX = 20_000;
/** From here on a number is more likely a Unix time. */
const VALUE_MAX = 1e9;

/** Dates, times of day and the digits inside an ASCII bar. */
const NO_NUMBER =
  /\d+(?:[:.]\d\d){2,}(?:[.,]\d+)?|\d+:\d\d\b|\d{4}[-/]\d\d[-/]\d\d|\d{8}[-_T]?\d{4,6}|(?<=%)\|[ #\d]*\|/g;
const TOKEN = /(\d{1,3}(?:,\d{3})+(?!\d)|\d+(?:\.\d+)?(?:e[-+]?\d+)?|\b(?:nan|inf)\b)|\p{L}+|%/giu;
const BAR = /%\s*\||[\u2500-\u259F]{3}|\[[=>.# -]{5,}\]|\dit \[/;
const TOTAL = /^\s*(?:\/|of )\s*(\d{1,3}(?:,\d{3})+|\d+)/;
const EPOCH = /^(?:epochs?|ep)$/;
const STEP = /^(?:(?:time)?steps?|it|iters?|iterations?|update|batch|batches)$/;
/** A clock or a metric may rise evenly too, and goes on after a start from the weights alone. */
const MEASURE =
  /time(?!steps)|^(?:t|ts|eta|elapsed|took|secs?|seconds|acc|accuracy|correct|loss|score|top|best|reward|mem|memory|pid)$/;
const UNIT = /^(?:%|s|ms|secs?|seconds|mins?|minutes|h|hours|[kmg]i?b)$/;

/** The values of one number, in the lines that begin alike. */
export interface Series {
  /** The words and numbers before it in its line, and what follows it. */
  readonly shape: string;
  /** As the word before it says. */
  readonly name: "epoch" | "step" | null;
  /** The 100 of `3/100`. */
  readonly total: number | null;
  /** A bar is redrawn by the clock, so its steps differ. */
  readonly isOfBar: boolean;
  /** None equals the one before it. */
  readonly values: Value[];
}

export interface Value {
  readonly value: number;
  /** The indexes of the first and the last line that show it. */
  readonly firstLine: number;
  lastLine: number;
}

/** Each drawing of a progress bar counts as a line. */
export function toLines(text: string): readonly string[] {
  const lines = stripVTControlCharacters(text)
    .replaceAll("\b", "\r")
    .split(/[\r\n]/);
  return lines.map((line) => line.trim().slice(0, LINE_LENGTH_MAX)).filter(Boolean);
}

/** By their shapes. */
export function findSeries(lines: readonly string[]): ReadonlyMap<string, Series> {
  const all = new Map<string, Series>();
  for (const [index, line] of lines.entries())
    for (const { value, ...found } of readNumbers(line)) {
      if (!all.has(found.shape) && all.size < SERIES_MAX) all.set(found.shape, { ...found, values: [] });
      const values = all.get(found.shape)?.values;
      const last = values?.at(-1);
      if (last?.value === value) last.lastLine = index;
      else values?.push({ value, firstLine: index, lastLine: index });
    }
  return all;
}

/** The numbers of a line that may be counts. */
function* readNumbers(line: string): Generator<Omit<Series, "values"> & { readonly value: number }, void> {
  const isBar = BAR.test(line);
  const text = line.replaceAll(NO_NUMBER, " ");
  const tokens = [...text.matchAll(TOKEN)];
  const words = tokens.map(([word, digits]) => (digits === undefined ? word.toLowerCase() : "#"));
  for (const [nth, { 1: digits, index }] of tokens.entries()) {
    if (digits === undefined) continue;
    const [before, rest] = [text.slice(0, index), text.slice(index + digits.length)];
    const [label = "", next = ""] = [words[nth - 1], words[nth + 1]];
    const unit = /^ ?[\p{L}%]/u.test(rest) ? next : "";
    const name = nameCount(label);
    // Such as train_acc_epoch, which is no epoch.
    const labels =
      label === "#"
        ? []
        : (/([\p{L}_/]+)\P{L}*$/u.exec(before.slice(-LABEL_LENGTH_MAX))?.[1] ?? "")
            .toLowerCase()
            .split(/[_/]/);
    const isPartOfWord = /\p{L}$/u.test(before) || /^\p{L}/u.test(rest);
    const isTotal = /\d\s*(?:\/|of )\s*$/.test(before);
    const isMeasure =
      labels.some((word) => MEASURE.test(word)) || words[nth - 2] === "best" || UNIT.test(unit);
    const value = Number(digits.replaceAll(",", ""));
    // Some trainers count epochs in fractions.
    const isWhole = /^[\d,]+$/.test(digits) || (name === "epoch" && value >= 0);
    if (
      !isWhole ||
      isTotal ||
      isMeasure ||
      value >= VALUE_MAX ||
      (isPartOfWord && name === null && unit !== "it")
    )
      continue;
    const total = TOTAL.exec(rest)?.[1]?.replaceAll(",", "");
    const isOfBar = isBar && (unit === "it" || (total !== undefined && (label === "%" || nth === 0)));
    // A bar shows 0 also before it jumps to the restored step.
    if (value === 0 && isOfBar && nth > 0) continue;
    const shape = `${words.slice(0, nth).join(" ")} [${total ?? next}]`;
    yield { shape, name, total: total === undefined ? null : Number(total), isOfBar, value };
  }
}

function nameCount(word: string): Series["name"] {
  return EPOCH.test(word) ? "epoch" : STEP.test(word) ? "step" : null;
}
