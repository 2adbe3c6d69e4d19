import { runInNewContext } from "node:vm";

/** In characters. Only the end of a longer line is searched. */
const LINE_LENGTH_MAX = 16 * 1024 * 1024;
/** A search may also take too long because its process stalls. */
const SEARCH_TRIES = 3;
const NUMBER_LENGTH_MAX = 40;
const NUMBER = /(?:(?<![\w-])-)?(?:\d+(?:\.\d+|\.(?=e[-+]))?|(?<![\w.])\.\d+)(?:e[-+]?\d+)?/gi;
/** A pattern's source up to its first capturing group: escapes, classes, other groups and plain characters. */
const BEFORE_GROUP = /^(?:\\.|\[(?:\\.|[^\\\]])*\]|\(\?(?!<[^=!])|[^\\[(])*(?=\((?!\?(?!<[^=!])))/;

export class SlowPattern extends Error {}

export interface Reading {
  readonly line: string;
  readonly value: number;
}

/** Applies a pattern to each line of a text that comes in pieces. The value is the number in which its first group lies. */
export class PatternReader {
  readonly #pattern: RegExp;
  readonly #onReading: (reading: Reading) => void;
  readonly #searchMsMax: number;
  #hasGivenUp = false;
  #rest: string[] = [];
  #restLength = 0;

  /** @param searchMsMax for the lines of one piece. A pattern with nested repetition may need years for one line. */
  constructor(pattern: RegExp, onReading: (reading: Reading) => void, searchMsMax = 1_000) {
    this.#searchMsMax = searchMsMax;
    this.#pattern = new RegExp(pattern, "dg");
    this.#onReading = onReading;
  }

  /** Throws SlowPattern once, and reads nothing after that. */
  push(text: string): void {
    const [first = "", ...lines] = text.split(/[\r\n]/);
    this.#rest.push(first);
    this.#restLength += first.length;
    const last = lines.pop();
    if (last !== undefined) {
      for (const match of this.#search([this.#rest.join(""), ...lines])) {
        const reading = read(match, this.#pattern);
        if (reading !== null) this.#onReading(reading);
      }
      [this.#rest, this.#restLength] = [[last], last.length];
    }
    while (this.#restLength > LINE_LENGTH_MAX) this.#restLength -= this.#rest.shift()?.length ?? 0;
  }

  end(): void {
    this.push("\n");
  }

  #search(lines: readonly string[]): readonly RegExpExecArray[] {
    if (this.#hasGivenUp) return [];
    const matchAll = (): RegExpExecArray[] =>
      lines.flatMap((line) => [...line.matchAll(this.#pattern)].filter(([text, group]) => group ?? text));
    for (let tries = 0; tries < SEARCH_TRIES; tries++)
      try {
        return runInNewContext(
          "matchAll()",
          { matchAll },
          { timeout: this.#searchMsMax },
        ) as RegExpExecArray[];
      } catch (error) {
        if ((error as { readonly code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      }
    this.#hasGivenUp = true;
    const cure = "write it without a repetition inside a repetition, such as (a+)+";
    throw new SlowPattern(`--metric ${this.#pattern.source} takes too long: ${cure}`);
  }
}

/** Null if the match is no number. A part of a number would rank wrongly: `.*(\d+\.\d+)` matches 2.5 in 12.5. */
function read({ input: line, indices }: RegExpExecArray, { source }: RegExp): Reading | null {
  const matched = indices?.[1] ?? indices?.[0] ?? [0, 0];
  const text = line.slice(...matched).trim();
  const start = line.indexOf(text, matched[0]);
  const end = start + text.length;
  if (/^[-+]?nan$/i.test(text)) return { line, value: NaN };
  // A pattern with a minus right before its group means that as text, as in `loss -(\S+)`.
  const from = line[start - 1] === "-" && BEFORE_GROUP.exec(source)?.[0].endsWith("-") ? start : 0;
  const value = Number(numberAround(line.slice(from), start - from, end - from) ?? text);
  return text === "" || !Number.isFinite(value) ? null : { line, value };
}

/** The number in the line that covers this range. */
function numberAround(line: string, start: number, end: number): string | undefined {
  const from = Math.max(0, start - NUMBER_LENGTH_MAX);
  return line
    .slice(from, end + NUMBER_LENGTH_MAX)
    .matchAll(NUMBER)
    .find(({ index, 0: text }) => from + index <= start && from + index + text.length >= end)?.[0];
}
