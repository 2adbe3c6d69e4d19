import { TraceFault } from "./trace-fault.ts";

/** A value in a JSON text that knows its place, so that a fault can name it. */
export class JsonValue {
  readonly #text: string;
  readonly #path: readonly (string | number)[];
  readonly value: unknown;

  private constructor(text: string, path: readonly (string | number)[], value: unknown) {
    this.#text = text;
    this.#path = path;
    this.value = value;
  }

  /** @param expected what the text should be, for the fault where it is no JSON */
  static parse(given: string, expected: string): JsonValue {
    const text = given.replace(/^\uFEFF/, "");
    try {
      return new JsonValue(text, [], JSON.parse(text) as unknown);
    } catch {
      throw faultAt(text, validPartOf(text), `no valid JSON here: expected ${expected}`);
    }
  }

  list(expected: string): readonly JsonValue[] {
    if (!Array.isArray(this.value)) return this.fail(expected);
    return this.value.map((item: unknown, index) => new JsonValue(this.#text, [...this.#path, index], item));
  }

  /** The value of this property; undefined if there is none, or if this is no object. */
  at(name: string): JsonValue | undefined {
    const { value } = this;
    if (typeof value !== "object" || value === null || !(name in value)) return undefined;
    return new JsonValue(this.#text, [...this.#path, name], (value as Record<string, unknown>)[name]);
  }

  needed(name: string): JsonValue {
    return this.at(name) ?? this.fail(`an object with ${name}`);
  }

  string(): string {
    return typeof this.value === "string" ? this.value : this.fail("a text");
  }

  /** A number from 0, or a text with one. */
  number(): number {
    const { value } = this;
    const number = typeof value === "string" && value.trim() !== "" ? Number(value) : value;
    return typeof number === "number" && number >= 0 && Number.isFinite(number)
      ? number
      : this.fail("a number from 0");
  }

  fail(expected: string): never {
    const what = this.#path.length === 0 ? "this" : this.#path.join(".");
    throw faultAt(this.#text, offsetOf(this.#text, this.#path), `${what}: expected ${expected}`);
  }
}

/** The length of the longest beginning of the text that could still become JSON. */
function validPartOf(text: string): number {
  let [good, bad] = [0, 1];
  while (bad < text.length && mayGoOn(text.slice(0, bad))) [good, bad] = [bad, bad * 2];
  bad = Math.min(bad, text.length + 1);
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    if (mayGoOn(text.slice(0, middle))) good = middle;
    else bad = middle;
  }
  return good;
}

function mayGoOn(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch (error) {
    const reason = error instanceof Error ? error.message : "";
    return (
      reason.includes("end of JSON") ||
      reason.includes("Unterminated") ||
      reason.includes(`position ${text.length}`)
    );
  }
}

function faultAt(text: string, offset: number, expected: string): TraceFault {
  const before = text.slice(0, offset).split("\n");
  return new TraceFault(before.length, (before.at(-1)?.length ?? 0) + 1, expected);
}

const SPACE = /\s*/y;
const TOKEN = /"(?:[^"\\]|\\.)*"|[^\s,:[\]{}"]+/y;

/** Where the value with this path begins in a valid JSON text. */
function offsetOf(text: string, path: readonly (string | number)[]): number {
  let at = skip(SPACE, text, 0);
  for (const step of path) {
    at = skip(SPACE, text, at + 1);
    for (let index = 0; ; index++) {
      const key =
        typeof step === "number" ? index : (JSON.parse(text.slice(at, skip(TOKEN, text, at))) as string);
      if (typeof step === "string") at = skip(SPACE, text, skip(SPACE, text, skip(TOKEN, text, at)) + 1);
      if (key === step) break;
      at = skip(SPACE, text, skip(SPACE, text, endOf(text, at)) + 1);
    }
  }
  return at;
}

/** Where the value that begins at `at` ends. */
function endOf(text: string, at: number): number {
  let depth = 0;
  let end = at;
  do {
    end = skip(SPACE, text, end);
    const next = text[end] ?? "";
    if ("[{".includes(next)) depth++;
    if ("]}".includes(next)) depth--;
    end = "[]{},:".includes(next) ? end + 1 : skip(TOKEN, text, end);
  } while (depth > 0 && end < text.length);
  return end;
}

function skip(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : at;
}
