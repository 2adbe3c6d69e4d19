import { runInNewContext } from "node:vm";
import { CliError, EXIT } from "../../exit-code.ts";

/** In characters. Only the end of a longer line is searched. */
const LINE_LENGTH_MAX = 16 * 1024 * 1024;
/** The time limit for the lines of one piece of a log. A pattern with nested repetition may need years for one line. */
const SEARCH_MS_MAX = 1_000;
const NUMBER_LENGTH_MAX = 40;
const NUMBER = /(?:(?<!\w)-)?(?:\d+(?:\.\d+|\.(?=e[-+]))?|(?<![\w.])\.\d+)(?:e[-+]?\d+)?/gi;

export interface Reading {
  readonly value: number;
  /** Present if the pattern matched only a part of a number. */
  readonly warning?: string;
}

/** Applies a pattern to each line of a text that comes in pieces. Its first group is the value. */
export class PatternReader {
  readonly #pattern: RegExp;
  readonly #onReading: (reading: Reading) => void;
  #rest: string[] = [];
  #restLength = 0;

  constructor(pattern: RegExp, onReading: (reading: Reading) => void) {
    this.#pattern = new RegExp(pattern, "dg");
    this.#onReading = onReading;
  }

  /** Throws a CliError for a pattern that takes too long. */
  push(text: string): void {
    const [first = "", ...lines] = text.split(/[\r\n]/);
    this.#rest.push(first);
    this.#restLength += first.length;
    const last = lines.pop();
    if (last !== undefined) {
      for (const match of search([this.#rest.join(""), ...lines], this.#pattern)) {
        const reading = read(match);
        if (reading !== null) this.#onReading(reading);
      }
      [this.#rest, this.#restLength] = [[last], last.length];
    }
    while (this.#restLength > LINE_LENGTH_MAX) this.#restLength -= this.#rest.shift()?.length ?? 0;
  }

  end(): void {
    this.push("\n");
  }
}

function search(lines: readonly string[], pattern: RegExp): readonly RegExpExecArray[] {
  const matchAll = (): RegExpExecArray[] =>
    lines.flatMap((line) => [...line.matchAll(pattern)].filter(([text, group]) => group ?? text));
  try {
    return runInNewContext("matchAll()", { matchAll }, { timeout: SEARCH_MS_MAX }) as RegExpExecArray[];
  } catch (error) {
    if ((error as { readonly code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    const cure = "write it without a repetition inside a repetition, such as (a+)+";
    throw new CliError(`--metric ${pattern.source} takes too long: ${cure}`, EXIT.usage);
  }
}

/** Null if the match is no number. A part of a number may be meant, but never a part of one with an exponent. */
function read({ input: line, indices }: RegExpExecArray): Reading | null {
  const [start, end] = indices?.[1] ?? indices?.[0] ?? [0, 0];
  const text = line.slice(start, end).trim();
  if (/^[-+]?nan$/i.test(text)) return { value: NaN };
  const whole = numberAround(line, start, end) ?? text;
  const value = Number(/e/i.test(whole) ? whole : text);
  if (text === "" || !Number.isFinite(value)) return null;
  if (whole === text) return { value };
  const cure = "give the metric's name, or use ([-+.0-9eE]+)";
  return {
    value,
    warning: `--metric matches only ${text}, a part of the number ${whole}, which counts as ${value}; ${cure}`,
  };
}

/** The number in the line that covers this range. */
function numberAround(line: string, start: number, end: number): string | undefined {
  const from = Math.max(0, start - NUMBER_LENGTH_MAX);
  return line
    .slice(from, end + NUMBER_LENGTH_MAX)
    .matchAll(NUMBER)
    .find(({ index, 0: text }) => from + index <= start && from + index + text.length >= end)?.[0];
}
